package dev.millrace.progress;

import dev.millrace.internal.log.LogContext;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Prints a line for each collection every ten seconds, for output that is not a terminal. */
public final class ProgressLines implements ProgressDisplay {
  private static final long EVERY_NANOS = 10_000_000_000L;
  private static final long FIRST_NANOS = 1_000_000_000L;
  private static final int MOST_LINES = 8;

  private final String activity;
  private final Consumer<String> out;
  private boolean any;
  private long nextNanos;

  public ProgressLines(Consumer<String> out) {
    this(CollectionProgress.SNAPSHOT, out);
  }

  /**
   * @param activity the activity, such as {@code verifying}
   */
  public ProgressLines(String activity, Consumer<String> out) {
    this.activity = activity;
    this.out = out;
  }

  @Override
  public void show(List<CollectionProgress> inProgress, long nanos) {
    if (inProgress.isEmpty()) {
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
    inProgress.stream()
        .limit(MOST_LINES)
        .forEach(it ->
            LogContext.run(
                Map.of(LogContext.PIPELINE, it.pipeline(), LogContext.COLLECTION, it.collection()),
                () -> out.accept(it.line(activity))));
    if (inProgress.size() > MOST_LINES) {
      out.accept(activity + " " + (inProgress.size() - MOST_LINES) + " more");
    }
  }

  @Override
  public void close() {
    any = false;
  }
}
