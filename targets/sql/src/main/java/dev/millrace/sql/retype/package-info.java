/**
 * Changes the types of columns in short transactions, while changes keep flowing. Start at {@link
 * dev.millrace.sql.retype.RetypeWork}.
 */
package dev.millrace.sql.retype;
