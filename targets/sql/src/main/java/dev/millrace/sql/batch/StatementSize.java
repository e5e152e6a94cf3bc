package dev.millrace.sql.batch;

import java.util.function.LongSupplier;

/**
 * Adapts the rows per statement to the server's statement timeout, for one table. The number is
 * halved after a timeout, and doubled if a statement is much faster than the timeout.
 */
final class StatementSize {
  /**
   * {@code maxRows} also doubles after this many statements that reached it, however slow they are.
   * Otherwise one statement that a user cancels, which looks like a timeout, would keep it low
   * forever.
   */
  static final int GROWS_AFTER_STATEMENTS = 100;

  private final LongSupplier nanoClock;
  private int maxRows = Integer.MAX_VALUE;

  /** The duration of the last statement that timed out. */
  private long limitNanos;

  private long began;
  private int fullStatements;

  StatementSize(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Returns the maximum number of rows per statement. */
  int maxRows() {
    return maxRows;
  }

  void begins() {
    began = nanoClock.getAsLong();
  }

  void passed(int rows) {
    if (rows >= maxRows
        && (++fullStatements == GROWS_AFTER_STATEMENTS
            || nanoClock.getAsLong() - began < limitNanos / 4)) {
      fullStatements = 0;
      maxRows = maxRows > Integer.MAX_VALUE / 2 ? Integer.MAX_VALUE : 2 * maxRows;
    }
  }

  /**
   * Records that a statement with this many rows timed out, and limits later ones to half as many.
   * Do not call it for a statement with a single row.
   */
  void exceeded(int rows) {
    limitNanos = nanoClock.getAsLong() - began;
    maxRows = rows / 2;
    fullStatements = 0;
  }
}
