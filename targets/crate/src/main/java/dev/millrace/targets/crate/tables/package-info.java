/** The table of one collection: its name, columns, statements and rows. */
package dev.millrace.targets.crate.tables;
