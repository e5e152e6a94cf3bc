/**
 * The rules and formats that the checkpoint stores of several targets share.
 *
 * <p>Start at {@code Continuity}, which detects a target that has lost its last commits, and at
 * {@code CheckpointDelta}, which lets a store write only what has changed.
 */
package dev.millrace.checkpoint.internal;
