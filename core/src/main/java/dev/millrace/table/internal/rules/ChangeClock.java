package dev.millrace.table.internal.rules;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.table.DataMark;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableStep;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses {@code changed_at}, so that a reader finds every change by asking for rows above the
 * highest value that it has seen. A row gets the second of its change in the source. If an earlier
 * commit has reached that time, the row gets a time just after that commit's latest.
 *
 * <p>Each commit stores {@link #latest} as the number of its {@link DataMark}. So the order
 * survives restarts, new leaders and deleted rows, and depends on no machine's clock. Numbers are
 * microseconds since 1970. One thread at a time moves the clock; any thread may call {@link #of}.
 */
public final class ChangeClock {
  /** The least distance between two commits. The times in between are for {@link #reserveEarly}. */
  private static final int STEP = 100;

  private volatile long earliest;
  private long latest;
  private long nextEarly;

  /** Begins the commit that follows this checkpoint of the target. */
  public void continueAfter(Optional<Checkpoint> own) {
    // Older versions counted batches in the mark, and wrote no time after the position's second.
    own.ifPresent(it -> skipPast(Math.max(latestOf(it), microsOf(it.position().clusterTime()))));
  }

  /** Makes all further times higher than this one. */
  public void skipPast(long micros) {
    if (micros + STEP > earliest) {
      nextEarly = micros + 1;
      earliest = micros + STEP;
      latest = Math.max(latest, earliest);
    }
  }

  /** Adds these steps to the open commit. */
  public void include(List<TableStep> steps, Checkpoint through) {
    String newest = "";
    for (TableStep step : steps) {
      if (step instanceof TableStep.Rows rows) {
        for (Map<String, Row> table : rows.byNamespace().values()) {
          for (Row row : table.values()) {
            newest = row.version().compareTo(newest) > 0 ? row.version() : newest;
          }
        }
      }
    }
    long time = ClusterTime.later(RowVersion.time(newest), through.position().clusterTime());
    latest = Math.max(latest, microsOf(time));
  }

  /** The time for a row of this version in the open commit. */
  public long of(String version) {
    return Math.max(earliest, microsOf(RowVersion.time(version)));
  }

  /** The highest time of the open commit. */
  public long latest() {
    return latest;
  }

  /** The highest time of the commit that stores this checkpoint. */
  public static long latestOf(Checkpoint checkpoint) {
    return DataMark.of(Optional.of(checkpoint)).written();
  }

  /** How many times {@link #reserveEarly} can still return. */
  public int earlyTimesLeft() {
    return (int) (earliest - nextEarly);
  }

  /**
   * Returns a time for {@code EarlyRows}: above all earlier ones, and below those of the open
   * commit. Their transactions must commit in the order of these times.
   */
  public long reserveEarly() {
    return nextEarly++;
  }

  /** The start of a cluster time's second. */
  public static long microsOf(long clusterTime) {
    return ClusterTime.seconds(clusterTime) * 1_000_000;
  }

  public static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }
}
