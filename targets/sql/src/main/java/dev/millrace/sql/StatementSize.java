package dev.millrace.sql;

import java.util.function.LongSupplier;

/**
 * How many rows one statement on a table writes, where the server limits the time of statements:
 * half as many after each that took too long, and more again when it is much faster than the limit.
 */
final class StatementSize {
  /** A statement that a person cancelled early suggests a limit that the server does not have. */
  static final int GROWS_AFTER_STATEMENTS = 100;

  private final LongSupplier nanoClock;
  private int most = Integer.MAX_VALUE;

  /** How long the last statement took that took too long. */
  private long limitNanos;

  private long began;
  private int fullStatements;

  StatementSize(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** The most rows of one statement. */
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

  /** It took too long; not to be told of a single row, of which there is no half. */
  void exceeded(int rows) {
    limitNanos = nanoClock.getAsLong() - began;
    most = rows / 2;
    fullStatements = 0;
  }
}
