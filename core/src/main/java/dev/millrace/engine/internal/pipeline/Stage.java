package dev.millrace.engine.internal.pipeline;

/**
 * A part of a pipeline that works in steps. In production its thread calls {@link #step}, and
 * {@link #awaitWork} after an idle step. Tests call the steps of all stages in random order.
 */
interface Stage {
  long LONGEST_WAIT_MILLIS = 1_000;

  /**
   * Does a limited amount of work. Blocks only in calls of source, sink, store or leadership, and
   * while it waits for memory for a large batch.
   */
  Progress step();

  /** Waits until another step may find work. */
  void awaitWork() throws InterruptedException;

  enum Progress {
    WORKED,
    IDLE,
    /** The stage has ended. */
    DONE
  }
}
