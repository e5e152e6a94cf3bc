/**
 * What a target supplies so that {@code millrace remove} can delete its records of a pipeline.
 * Start at {@link TargetRecords}.
 */
package dev.millrace.removal.internal;
