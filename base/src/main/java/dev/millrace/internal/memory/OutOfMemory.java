package dev.millrace.internal.memory;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes an {@link OutOfMemoryError} that was caught to the program that owns the JVM. The library
 * and the connector set no handler, so there only the pipeline stops.
 */
public final class OutOfMemory {
  /** Limits the search, because the causes of an exception can form a cycle. */
  private static final int MAX_CAUSES = 32;

  private static volatile Consumer<OutOfMemoryError> handler = error -> {};

  private OutOfMemory() {}

  /** Only a {@code main} method may call this. */
  public static void handleWith(Consumer<OutOfMemoryError> next) {
    handler = next;
  }

  /** Calls the handler if this error or one of its causes is a lack of memory. */
  public static void reportIfCauseOf(@Nullable Throwable error) {
    Throwable cause = error;
    for (int i = 0; cause != null && i < MAX_CAUSES; i++) {
      if (cause instanceof OutOfMemoryError found) {
        handler.accept(found);
        return;
      }
      cause = cause.getCause();
    }
  }
}
