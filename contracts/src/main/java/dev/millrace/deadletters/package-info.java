/**
 * Describes and lists dead letters: the records of documents that a target has rejected.
 *
 * <p>Start at {@code DeadLetter}. {@code DeadLetterStore} lists and discards them.
 */
package dev.millrace.deadletters;
