/**
 * The code that targets share to store dead letters.
 *
 * <p>Start at {@code DeadLetterRules}, which decides when they are stored and deleted. {@code
 * DeadLetterTable} reads them from a table, and {@code LoggedDeadLetters} serves message logs.
 */
package dev.millrace.deadletters.internal;
