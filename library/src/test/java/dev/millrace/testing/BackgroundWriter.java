package dev.millrace.testing;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * Repeats a write on a thread of its own. The first write is done when {@link #start} returns, and
 * the last when {@link #stop} does, however late that thread runs.
 */
public final class BackgroundWriter {
  private final CompletableFuture<Void> end;
  private volatile boolean stopping;

  private BackgroundWriter(IntConsumer write) {
    CompletableFuture<Void> firstWrite = new CompletableFuture<>();
    end =
        CompletableFuture.runAsync(
            () -> {
              for (int round = 0; !stopping; round++) {
                write.accept(round);
                firstWrite.complete(null);
              }
            },
            Thread.ofPlatform().daemon().name("background-writer")::start);
    CompletableFuture.anyOf(firstWrite, end).join();
  }

  /**
   * @param write gets the number of its round, from 0
   */
  public static BackgroundWriter start(IntConsumer write) {
    return new BackgroundWriter(write);
  }

  /** Throws if a write has failed. */
  public void stop() {
    stopping = true;
    end.join();
  }
}
