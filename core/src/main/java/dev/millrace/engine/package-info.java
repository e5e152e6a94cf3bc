/**
 * Runs pipelines. To read it for the first time, take this order:
 *
 * <ul>
 *   <li>A change: {@code ReadStage} puts events into the {@code EventQueue}; {@code Sequencer}
 *       gives everything its order; {@code DeliverStage} makes batches and waits until the target
 *       has stored each; {@code SaveStage} saves the position behind them. There are three threads:
 *       read, deliver, save.
 *   <li>A pipeline: {@code Supervisor} starts one {@code Pipeline} after another, and {@code
 *       RestartPolicy} decides after each. {@code PipelineStart} opens source, target and stores in
 *       the order that keeps two writers apart, within a {@code LeadershipTerm}; {@code
 *       PipelineParts} puts the stages together.
 *   <li>A snapshot, between two batches of the stream and on the same thread: {@code
 *       SnapshotCoordinator}. {@code SnapshotRules} explains why a snapshot is exact, {@code
 *       Watermarks} has the times that it needs. {@code Snapshotter} applies them to {@code
 *       ChunkWindow}s, {@code Prefetch} has chunks read by {@code SnapshotReadStage}s through
 *       {@code ReadRequests}, {@code SnapshotCatalog} knows the collections, {@code
 *       SnapshotProgress} what each checkpoint stores, {@code CommitPoints} when the target is
 *       consistent.
 * </ul>
 *
 * <p>Other packages use {@code Supervisor}, its input ({@code PipelinePlan}, {@code CopyPlan},
 * {@code CopyRequest}) and what it shows ({@code PipelineState}, {@code PipelineMetrics}, {@code
 * CopyView}).
 */
package dev.millrace.engine;
