/** Maintains the rows and columns of one collection's table, its child tables and its history. */
package dev.millrace.sql.table;
