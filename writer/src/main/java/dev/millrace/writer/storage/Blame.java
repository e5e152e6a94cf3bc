package dev.millrace.writer.storage;

import dev.millrace.model.MillraceException;

/**
 * A marker that is attached to a {@code MillraceException} as its cause. It shows that one table or
 * one of its documents is responsible for the error, and not the connection or the server. The
 * pipeline can then continue with the other tables.
 */
public final class Blame extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isUnexplained;

  private Blame(boolean isUnexplained) {
    super(isUnexplained ? "the error persists" : "the error names the table", null, false, false);
    this.isUnexplained = isUnexplained;
  }

  /**
   * Marks an error as caused by the table. Millrace can then skip the changes of that table's
   * collection, instead of stopping the whole pipeline.
   */
  public static MillraceException table(MillraceException error) {
    return new MillraceException(error.failure(), new Blame(false));
  }

  /**
   * Marks an error that persists after retries and does not name its cause. Either the table or one
   * of the written documents may be responsible.
   */
  public static MillraceException unexplained(MillraceException error) {
    return new MillraceException(error.failure(), new Blame(true));
  }

  /** Whether the error was marked by {@code table} or by {@code unexplained}. */
  public static boolean isAssigned(RuntimeException error) {
    return error.getCause() instanceof Blame;
  }

  public static boolean isUnexplained(RuntimeException error) {
    return error.getCause() instanceof Blame blame && blame.isUnexplained;
  }
}
