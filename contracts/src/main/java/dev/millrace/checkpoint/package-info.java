/**
 * The interfaces for storing a pipeline's checkpoint, from which it resumes after a restart.
 *
 * <p>Start at {@code CheckpointStore}. {@code AuditStore} adds the progress of the background
 * comparison of source and target.
 */
package dev.millrace.checkpoint;
