/** Benchmarks and soak tests. They are not part of the shipped program. */
package dev.millrace.bench;
