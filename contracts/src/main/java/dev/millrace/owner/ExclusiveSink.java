package dev.millrace.owner;

import dev.millrace.checkpoint.CheckpointStore;

/**
 * A sink whose target holds the resume position of one pipeline, as a NATS stream and Kafka's state
 * topic do. A second pipeline would resume from the position of the first, and skip changes.
 */
public interface ExclusiveSink {
  /** Tells the sink which pipeline it writes for. Called before the other methods. */
  void identify(PipelineIdentity pipeline);

  /**
   * Throws if the target is another pipeline's. Changes nothing. The engine calls it before it
   * acquires a term, because a new term can stop that other pipeline.
   */
  void refuseOtherPipeline(CheckpointStore store);
}
