package dev.millrace.progress;

import java.util.List;
import java.util.function.Consumer;

/** Prints a line for each collection every ten seconds, for output that is not a terminal. */
public final class CopyLines implements CopyDisplay {
  private static final long EVERY_NANOS = 10_000_000_000L;
  private static final long FIRST_NANOS = 1_000_000_000L;
  private static final int MOST_LINES = 8;

  private final String doing;
  private final Consumer<String> out;
  private boolean any;
  private long nextNanos;

  public CopyLines(Consumer<String> out) {
    this(Copying.SNAPSHOT, out);
  }

  /**
   * @param doing the activity, such as {@code verifying}
   */
  public CopyLines(String doing, Consumer<String> out) {
    this.doing = doing;
    this.out = out;
  }

  @Override
  public void show(List<Copying> copies, long nanos) {
    if (copies.isEmpty()) {
      any = false;
      return;
    }
    if (!any) {
      // The first line waits until a rate is known. A short snapshot needs no line.
      any = true;
      nextNanos = nanos + FIRST_NANOS;
      return;
    }
    if (nanos - nextNanos < 0) {
      return;
    }
    nextNanos = nanos + EVERY_NANOS;
    copies.stream().limit(MOST_LINES).map(copy -> copy.line(doing)).forEach(out);
    if (copies.size() > MOST_LINES) {
      out.accept(doing + " " + (copies.size() - MOST_LINES) + " more collections");
    }
  }

  @Override
  public void close() {
    any = false;
  }
}
