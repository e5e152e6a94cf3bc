/**
 * Starts a pipeline and moves its changes.
 *
 * <p>{@code PipelineStart} opens the connections, {@code PipelineParts} connects the stages, and
 * {@code Pipeline} gives each a thread. {@code ReadStage} fills the {@code EventQueue}, {@code
 * DeliverStage} sends batches to the target, and {@code SaveStage} saves the position. After an
 * error, {@code Attempts} asks {@code RestartPolicy} what follows.
 */
package dev.millrace.engine.pipeline;
