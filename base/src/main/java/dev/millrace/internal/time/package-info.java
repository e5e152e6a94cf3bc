/**
 * Measures where a pipeline spends its time, so that the status can say why it lags.
 *
 * <p>Start at {@code ActivityClock}.
 */
package dev.millrace.internal.time;
