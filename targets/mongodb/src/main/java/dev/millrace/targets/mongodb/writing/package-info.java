/** Writes batches in transactions, and drops and renames collections between them. */
package dev.millrace.targets.mongodb.writing;
