package dev.millrace.views.remembered;

import dev.millrace.views.query.ViewMemory;

/**
 * Lets only a few large loads run at once. Each of the others ends with {@link
 * Setback#OTHER_LOADS}, so that its table can stay current by whole reads. For one load.
 */
final class LoadTurn implements AutoCloseable {
  private static final int RESULTS_OF_SMALL_LOAD = 2_000;

  private final ViewMemory memory;
  private long results;
  private boolean isTaken;

  LoadTurn(ViewMemory memory) {
    this.memory = memory;
  }

  /** Takes a turn if a load with so many results needs one. */
  void expect(long count) {
    if (count > RESULTS_OF_SMALL_LOAD && !isTaken) {
      isTaken = memory.tryBeginLoad();
      if (!isTaken) {
        results = count;
        throw new Setback.Signal(Setback.OTHER_LOADS);
      }
    }
  }

  void countResult() {
    expect(++results);
  }

  /** The number of queries and results so far; if the turn was refused, the number expected. */
  long results() {
    return results;
  }

  @Override
  public void close() {
    if (isTaken) {
      memory.endLoad();
    }
  }
}
