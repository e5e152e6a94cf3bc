/** The columns, rows, data files and snapshots of one loaded table. */
package dev.millrace.targets.iceberg.table;
