package dev.millrace.http;

import dev.millrace.model.Probe;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Checks on request whether the sources and targets answer. It probes them in parallel, and caches
 * the result for a second, so that frequent health checks do not load the servers.
 */
final class Health implements AutoCloseable {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier nanoClock;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(
          Thread.ofPlatform().daemon().name("millrace-health-", 0).factory());
  private volatile Map<String, Probe> probes;
  private Map<String, Boolean> answers = Map.of();
  private long askedAt;

  Health(Map<String, Probe> probes, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.probes = new LinkedHashMap<>(probes);
  }

  /** Returns whether each kind of server answers, in the order of the configuration. */
  synchronized Map<String, Boolean> answers() throws InterruptedException {
    if (!answers.isEmpty() && nanoClock.getAsLong() - askedAt < FRESH_NANOS) {
      return answers;
    }
    Map<String, Future<Boolean>> asked = new LinkedHashMap<>();
    probes.forEach((kind, probe) -> asked.put(kind, threads.submit(probe::answers)));
    Map<String, Boolean> fresh = new LinkedHashMap<>();
    for (Map.Entry<String, Future<Boolean>> one : asked.entrySet()) {
      fresh.put(one.getKey(), answer(one.getValue()));
    }
    answers = fresh;
    askedAt = nanoClock.getAsLong();
    return answers;
  }

  /**
   * Uses other probes, and closes the former ones. Waits for a running check, which would otherwise
   * report a server as down because its probe was closed.
   */
  synchronized void replace(Map<String, Probe> others) {
    probes.values().forEach(Probe::close);
    probes = new LinkedHashMap<>(others);
    answers = Map.of();
  }

  private static boolean answer(Future<Boolean> asked) throws InterruptedException {
    try {
      return asked.get(4L * Probe.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      return false;
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    probes.values().forEach(Probe::close);
  }
}
