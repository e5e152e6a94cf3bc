package dev.millrace.targets.postgres.transaction;

import dev.millrace.internal.time.RecentTimes;
import dev.millrace.model.Namespace;
import dev.millrace.targets.postgres.transaction.PipelinedStatements.Queued;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which collection's statements make a round trip slow. Their answers arrive together, so
 * only the server can time them: queries between them read its clock. Those cost time too, and are
 * sent only for a while after a slow round trip.
 */
final class StatementTimes {
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MEASURES_FOR_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int MANY_QUERIES = 20;
  private static final String CLOCK = "SELECT extract(epoch FROM clock_timestamp())::float8";

  private @Nullable RecentTimes<Namespace> times;
  private @Nullable Long slowAtNanos;
  private double serverSeconds;

  void reportTo(RecentTimes<Namespace> next) {
    times = next;
  }

  /** Notes a round trip with these times of {@link System#nanoTime}. */
  void sent(long beganNanos, long endedNanos) {
    Long slowAt = slowAtNanos;
    if (endedNanos - beganNanos >= SLOW_NANOS) {
      slowAtNanos = endedNanos;
    } else if (slowAt != null && endedNanos - slowAt > MEASURES_FOR_NANOS) {
      slowAtNanos = null;
    }
  }

  /** Returns the statements, with readings of the clock around those of each collection. */
  List<Queued> timed(List<Queued> statements) {
    RecentTimes<Namespace> into = times;
    if (into == null || slowAtNanos == null || isRoundOfLookups(statements)) {
      return statements;
    }
    List<Queued> all = new ArrayList<>();
    Namespace running = null;
    for (Queued each : statements) {
      if (!Objects.equals(each.collection(), running)) {
        all.add(reading(running, into));
        running = each.collection();
      }
      all.add(each);
    }
    if (running != null) {
      all.add(reading(running, into));
    }
    return all;
  }

  /**
   * Opening a table takes dozens of quick queries. Timing them would nearly double their number.
   */
  private static boolean isRoundOfLookups(List<Queued> statements) {
    return statements.size() >= MANY_QUERIES
        && statements.stream().allMatch(it -> it.reader() != null);
  }

  private Queued reading(@Nullable Namespace ended, RecentTimes<Namespace> into) {
    return new Queued(
        CLOCK,
        new Object[0],
        row -> {
          double before = serverSeconds;
          serverSeconds = row.getDouble(1);
          if (ended != null) {
            into.add(ended, Math.max(0, Math.round((serverSeconds - before) * 1e9)));
          }
        });
  }
}
