/** How a checkpoint store keeps a stop on request: see {@code StoredStop}. */
package dev.millrace.checkpoint.internal.stop;
