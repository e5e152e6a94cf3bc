/**
 * Sends a transaction's statements in few round trips, and budgets its locks and additional
 * connections.
 */
package dev.millrace.targets.postgres.transaction;
