/**
 * Keeps one pipeline running: it waits for the leadership, starts the pipeline again after an
 * error, and takes the requests of other threads.
 *
 * <p>Start at {@link Supervisor}. {@code SupervisorLoop} is its thread, and {@link PipelineMetrics}
 * has its figures.
 */
package dev.millrace.engine.supervisor;
