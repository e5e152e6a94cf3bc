package dev.millrace.targets;

import dev.millrace.sink.Sink;
import java.util.function.Function;

/**
 * A target as the engine sees it: its constants, and a way to open its sinks.
 *
 * @param check throws if the pipeline must not deliver. It may need the source
 * @param unchecked opens a sink for work that delivers nothing, and must succeed while the source
 *     is down
 */
public record SinkOpener(
    TargetTraits target, Runnable check, Function<SinkContext, Sink> unchecked) {
  public static SinkOpener of(Target target) {
    return of(target.traits(), target::open);
  }

  public static SinkOpener of(TargetTraits target, Function<SinkContext, Sink> open) {
    return new SinkOpener(target, () -> {}, open);
  }

  public SinkOpener checking(Runnable beforeOpen) {
    return new SinkOpener(target, beforeOpen, unchecked);
  }

  public Sink open(SinkContext context) {
    check.run();
    return unchecked.apply(context);
  }
}
