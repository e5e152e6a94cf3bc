package dev.millrace.sql.batch;

import java.util.function.LongSupplier;

/**
 * Adapts the rows per statement to the server's statement timeout, for one table. The number is
 * halved after a timeout, and doubled if a statement is much faster than the timeout.
 */
final class StatementSize {
  /**
   * The size also grows after this many full statements. A statement that a user has cancelled
   * looks like a short timeout, which the server does not have.
   */
  static final int GROWS_AFTER_STATEMENTS = 100;

  private final LongSupplier nanoClock;
  private int most = Integer.MAX_VALUE;

  /** The duration of the last statement that timed out. */
  private long limitNanos;

  private long began;
  private int fullStatements;

  StatementSize(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Returns the maximum number of rows per statement. */
  int most() {
    return most;
  }

  void begins() {
    began = nanoClock.getAsLong();
  }

  void passed(int rows) {
    if (rows >= most
        && (++fullStatements == GROWS_AFTER_STATEMENTS
            || nanoClock.getAsLong() - began < limitNanos / 4)) {
      fullStatements = 0;
      most = most > Integer.MAX_VALUE / 2 ? Integer.MAX_VALUE : 2 * most;
    }
  }

  /** Halves the size after a timeout. Do not call it for a statement with a single row. */
  void exceeded(int rows) {
    limitNanos = nanoClock.getAsLong() - began;
    most = rows / 2;
    fullStatements = 0;
  }
}
