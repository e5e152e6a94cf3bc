/**
 * Checks a sweep against the source before a target deletes rows. A target calls {@link
 * dev.millrace.sink.internal.sweep.SweepCheck}; the rule is in {@link
 * dev.millrace.sink.internal.sweep.SecondOpinion}.
 */
package dev.millrace.sink.internal.sweep;
