/**
 * Checks a sweep against the source before a target deletes rows. Start at {@link SecondOpinion}.
 */
package dev.millrace.engine.sweep;
