package dev.millrace.engine.pipeline;

import dev.millrace.engine.Interruption;
import dev.millrace.engine.Interruption.Kind;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.Failure;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the last errors and restarts of a pipeline. Repetitions share one entry, so that a long
 * outage does not displace its own cause. Thread-safe.
 */
public final class Interruptions {
  static final int MAX_ENTRIES = 20;

  /** Some errors let each start succeed, and return at the first write. */
  private static final Duration RECOVERED_AFTER = Duration.ofMinutes(1);

  private final InstantSource clock;
  private final List<Interruption> entries = new ArrayList<>();

  Interruptions(InstantSource clock) {
    this.clock = clock;
  }

  synchronized void became(PipelineState state) {
    switch (state) {
      case PipelineState.Retrying(Failure why, Duration pause) ->
          add(why instanceof Failure.Again ? Kind.RESTART : Kind.RETRY, why.code(), why.message());
      case PipelineState.Stopped(Failure why) -> add(Kind.STOP, why.code(), why.message());
      case PipelineState.Waiting any ->
          add(Kind.FAILOVER, "", "this instance is no longer the leader");
      case PipelineState.Running any ->
          entries.replaceAll(it -> it.resumed().isPresent() ? it : it.resumedAt(clock.instant()));
      case PipelineState.Starting any -> {}
      case PipelineState.Ended any -> {}
    }
  }

  public synchronized void restartedOnRequest() {
    add(Kind.RESTART, "", "a restart or a reload was requested");
  }

  public synchronized List<Interruption> newestFirst() {
    return List.copyOf(entries);
  }

  private void add(Kind kind, String code, String message) {
    Instant now = clock.instant();
    Interruption next = new Interruption(kind, code, message, now, now, 1, Optional.empty());
    boolean repeats = !entries.isEmpty() && isRepetition(entries.getFirst(), next);
    entries.addFirst(repeats ? entries.removeFirst().repeatedBy(next) : next);
    if (entries.size() > MAX_ENTRIES) {
      entries.removeLast();
    }
  }

  private static boolean isRepetition(Interruption earlier, Interruption next) {
    return earlier.kind() == next.kind()
        && earlier.code().equals(next.code())
        && withoutNumbers(earlier.message()).equals(withoutNumbers(next.message()))
        && earlier.resumed().map(it -> it.plus(RECOVERED_AFTER).isAfter(next.first())).orElse(true);
  }

  /** Durations and local ports differ from one attempt to the next. */
  private static String withoutNumbers(String message) {
    return message.replaceAll("\\d+", "");
  }
}
