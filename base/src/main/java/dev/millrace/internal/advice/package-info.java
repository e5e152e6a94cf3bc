/**
 * The commands, settings and pipelines of messages as values, from which the command line renders
 * advice that works as printed. Start at {@link dev.millrace.internal.advice.Messages}.
 */
package dev.millrace.internal.advice;
