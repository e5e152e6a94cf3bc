package dev.millrace.targets.iceberg.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * On how many tables a pipeline works at once. A catalog that limits its rate could otherwise
 * refuse each attempt of a commit. So a failure halves the number, also for the next connections,
 * and each minute adds one again.
 */
public record Parallelism(String catalog) {
  public static final int MAX = Math.clamp(Runtime.getRuntime().maxMemory() / (24 << 20), 2, 16);

  private static final Map<String, Lowered> LOWERED = new ConcurrentHashMap<>();

  private record Lowered(int to, Instant at) {}

  public int at(Instant now) {
    Lowered last = LOWERED.get(catalog);
    return last == null
        ? MAX
        : Math.clamp(last.to() + Duration.between(last.at(), now).toMinutes(), 1, MAX);
  }

  void halve(Instant now) {
    LOWERED.put(catalog, new Lowered(Math.max(1, at(now) / 2), now));
  }
}
