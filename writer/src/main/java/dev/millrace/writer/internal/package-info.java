/** The owners of tables in a storage without transactions. */
package dev.millrace.writer.internal;
