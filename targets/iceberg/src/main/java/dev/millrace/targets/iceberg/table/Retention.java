package dev.millrace.targets.iceberg.table;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.apache.iceberg.SnapshotRef;

/**
 * How much history a branch of a table keeps. A snapshot stays if either limit covers it.
 *
 * @param age how long a snapshot stays after a newer one has replaced it. Its own age does not
 *     count, because a query may just have begun on an old snapshot
 * @param snapshots how many of the newest snapshots stay
 */
public record Retention(Duration age, long snapshots) {
  /** Keeps only the current snapshot. */
  public static final Retention NONE = ofAge(Duration.ZERO);

  public static Retention ofAge(Duration age) {
    return new Retention(age, 1);
  }

  /** What another engine has set on this branch itself. */
  public static Retention ofBranch(SnapshotRef branch) {
    return new Retention(
        Duration.ofMillis(Objects.requireNonNullElse(branch.maxSnapshotAgeMs(), 0L)),
        Objects.requireNonNullElse(branch.minSnapshotsToKeep(), 1));
  }

  /** Keeps all that this or the other one keeps. */
  public Retention atLeast(Retention other) {
    return new Retention(
        age.compareTo(other.age) < 0 ? other.age : age, Math.max(snapshots, other.snapshots));
  }

  Retention plusAQuarter() {
    return new Retention(age.plus(age.dividedBy(4)), snapshots + snapshots / 4);
  }

  /** Whether something that happened at this time is younger than {@link #age}. */
  boolean covers(long millis, Instant now) {
    return Duration.between(Instant.ofEpochMilli(millis), now).compareTo(age) < 0;
  }
}
