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
 * Chooses the values of the column {@code changed_at}, so that a reader finds every change by
 * asking for rows above the highest value that it has seen. A row normally gets the time of its
 * change in the source, rounded down to a whole second. But each commit must use higher values than
 * all earlier commits. So if an earlier commit has used 12:00:05, another change from that second
 * gets 12:00:05.000100.
 *
 * <p>Each commit stores {@link #latest} in its checkpoint, in the field {@code written} of the
 * {@link DataMark}. So the order survives restarts, new leaders and deleted rows, and depends on no
 * machine's clock. Times are microseconds since 1970. One thread at a time moves the clock; any
 * thread may call {@link #of}.
 *
 * <p>The <em>open commit</em> is the target transaction that is being prepared.
 */
public final class ChangeClock {
  /** The least gap between the times of two commits. {@link #reserveEarly} uses the gap. */
  private static final int GAP_MICROS = 100;

  /** The lowest time that a row of the open commit can get. */
  private volatile long earliest;

  private long latest;

  /** The time that {@code reserveEarly} returns next. */
  private long nextEarly;

  /** Begins the commit that follows this checkpoint of the target. */
  public void continueAfter(Optional<Checkpoint> stored) {
    // Older versions of Millrace stored a count of batches in the DataMark, instead of a time.
    // They never gave a row a later time than that of the checkpoint's resume position. So the
    // greater of the two values is right for both old and new checkpoints.
    stored.ifPresent(it -> skipPast(Math.max(latestOf(it), microsOf(it.position().clusterTime()))));
  }

  /** Makes all further times higher than this one. */
  public void skipPast(long micros) {
    if (micros + GAP_MICROS > earliest) {
      nextEarly = micros + 1;
      earliest = micros + GAP_MICROS;
      latest = Math.max(latest, earliest);
    }
  }

  /**
   * Raises {@code latest} to the time of the newest row in these steps of the open commit, and at
   * least to the time of the resume position.
   *
   * @param through the checkpoint that is reached after these steps
   */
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

  /** How many more times {@link #reserveEarly} can be called before it reaches {@code earliest}. */
  public int earlyTimesLeft() {
    return (int) (earliest - nextEarly);
  }

  /**
   * Returns a time for snapshot rows that are committed in a separate transaction, before the open
   * commit (see {@code EarlyRows}). The time is above all times of earlier transactions, and below
   * those of the open commit. Such transactions must commit in the order of their times, or a
   * reader could miss rows.
   */
  public long reserveEarly() {
    return nextEarly++;
  }

  /** Converts a cluster time to microseconds since 1970, using only its whole seconds. */
  public static long microsOf(long clusterTime) {
    return ClusterTime.seconds(clusterTime) * 1_000_000;
  }

  public static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }
}
