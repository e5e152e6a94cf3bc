/**
 * Records which table stores which collection. Also drops and renames these tables without a
 * transaction, in steps that a restart can complete.
 */
package dev.millrace.writer.catalog;
