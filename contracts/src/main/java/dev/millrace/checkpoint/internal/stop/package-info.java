/** The rules for a stop on request in a checkpoint store. */
package dev.millrace.checkpoint.internal.stop;
