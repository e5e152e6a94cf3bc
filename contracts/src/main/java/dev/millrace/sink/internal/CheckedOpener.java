package dev.millrace.sink.internal;

import dev.millrace.sink.Sink;
import java.util.function.Supplier;

/**
 * Opens a sink after a check that may need the source.
 *
 * @param unchecked for work that delivers nothing, and must succeed while the source is down
 */
public record CheckedOpener(Runnable check, Supplier<Sink> unchecked) implements Supplier<Sink> {
  @Override
  public Sink get() {
    check.run();
    return unchecked.get();
  }
}
