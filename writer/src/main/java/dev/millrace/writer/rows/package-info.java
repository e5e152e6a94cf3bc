/** Writes rows to a table. Rows that the table rejects are stored as dead letters. */
package dev.millrace.writer.rows;
