package dev.millrace.model;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A cheap test of whether a server responds. */
@FunctionalInterface
public interface Probe extends AutoCloseable {
  /** The time limit for testing one server. */
  int TIMEOUT_MILLIS = 1_000;

  /** Runs the test. Waits at most {@link #TIMEOUT_MILLIS} for each server; never throws. */
  boolean answers();

  @Override
  default void close() {}

  /**
   * Returns a probe that succeeds if all these probes do. It asks them all, and at the same time.
   */
  static Probe all(List<Probe> probes) {
    if (probes.size() == 1) {
      return probes.getFirst();
    }
    List<Probe> each = List.copyOf(probes);
    return new Probe() {
      @Override
      public boolean answers() {
        Executor ownThread = it -> Thread.ofPlatform().daemon().name("millrace-probe").start(it);
        List<CompletableFuture<Boolean>> asked =
            each.stream().map(it -> CompletableFuture.supplyAsync(it::answers, ownThread)).toList();
        return !asked.stream().map(CompletableFuture::join).toList().contains(false);
      }

      @Override
      public void close() {
        each.forEach(Probe::close);
      }
    };
  }
}
