/**
 * The values that the source, the engine and the targets exchange.
 *
 * <p>Start at {@code Change}, which is one item for a target, and at {@code Checkpoint}, from which
 * a pipeline resumes. {@code Failure} describes an error. In names such as {@code CopyState},
 * "copy" means snapshot.
 */
package dev.millrace.model;
