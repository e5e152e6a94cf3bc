/** The benchmark of the Iceberg target, with its peers. */
package dev.millrace.bench.iceberg;
