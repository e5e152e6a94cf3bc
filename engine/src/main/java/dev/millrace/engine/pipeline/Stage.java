package dev.millrace.engine.pipeline;

/**
 * A part of a pipeline, such as delivering batches or saving checkpoints, that works in short
 * steps. In production, each stage has a thread that calls {@link #step} in a loop, and calls
 * {@link #awaitWork} whenever a step returns {@code IDLE}. Tests call the steps of all stages in
 * random order.
 */
interface Stage {
  /** How long {@code awaitWork} waits at most before the stage looks for work again. */
  long LONGEST_WAIT_MILLIS = 1_000;

  /**
   * Does a limited amount of work. Blocks only while it calls the source, the target or the
   * checkpoint store, while it checks that this instance is the leader, and while it waits for
   * memory for a large batch.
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
