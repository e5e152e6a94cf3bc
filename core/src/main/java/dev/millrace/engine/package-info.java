/**
 * Runs pipelines. A {@link Supervisor} takes a {@link PipelinePlan} and {@link CopyRequest}s, and
 * reports {@link PipelineState}, {@link PipelineMetrics} and {@link CopyView}.
 *
 * <p>To read the implementation, begin with {@code internal.pipeline}, then {@code
 * internal.snapshot}.
 */
package dev.millrace.engine;
