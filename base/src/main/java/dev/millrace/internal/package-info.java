/**
 * Small, independent helpers that several packages or modules share. They know at most the model,
 * and are not part of the API.
 *
 * <p>Start at {@code Refusal} and {@code Throttling} for the handling of servers' errors.
 */
package dev.millrace.internal;
