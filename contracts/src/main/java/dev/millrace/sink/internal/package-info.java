/**
 * The rules that sinks share for reacting to a target's errors.
 *
 * <p>Start at {@code Escalation}, which chooses between repeating a request, reconnecting, and
 * blaming a document or a table. {@code Suspensions} tracks the collections whose changes are
 * skipped because their tables reject writes.
 */
package dev.millrace.sink.internal;
