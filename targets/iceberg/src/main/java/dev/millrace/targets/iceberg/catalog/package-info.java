/** The connection to the catalog, and what its errors mean. */
package dev.millrace.targets.iceberg.catalog;
