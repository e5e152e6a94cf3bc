/**
 * The values with which a pipeline is described and observed: its {@link PipelinePlan}, the {@link
 * CopyRequest}s of operators, and its {@link PipelineState} and {@link CopyView}.
 *
 * <p>To read the engine, begin with the package {@code supervisor}, then {@code pipeline}, then
 * {@code snapshot}. Each uses only those after it.
 */
package dev.millrace.engine;
