/** Writes a batch in one transaction, and finds the rows and tables that cause its errors. */
package dev.millrace.sql.batch;
