/**
 * Warnings as values, and the fields of the log. Start at {@link
 * dev.millrace.internal.log.Warning}.
 *
 * <p>A Kafka Connect worker supplies SLF4J 1.7, which has no key-value pairs. So the fields travel
 * in SLF4J's mapped diagnostic context (MDC).
 */
package dev.millrace.internal.log;
