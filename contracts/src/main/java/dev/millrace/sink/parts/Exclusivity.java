package dev.millrace.sink.parts;

import dev.millrace.checkpoint.CheckpointStore;

/**
 * The part of a sink whose target holds the resume position of one pipeline, as a NATS stream and
 * Kafka's state topic do. A second pipeline would resume from the position of the first, and skip
 * changes. Such a sink changes nothing when it is opened.
 */
@FunctionalInterface
public interface Exclusivity {
  /**
   * Throws if the target is not of the pipeline that the sink's context identifies. Changes
   * nothing. The engine calls it before it acquires a term, because a new term can stop that other
   * pipeline.
   */
  void refuseOtherPipeline(CheckpointStore store);
}
