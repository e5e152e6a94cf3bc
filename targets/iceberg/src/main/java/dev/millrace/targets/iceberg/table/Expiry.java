package dev.millrace.targets.iceberg.table;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.HistoryEntry;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.SnapshotUtil;

/**
 * The snapshots, tags and branches of a table whose time has passed. The library's expiry is not
 * used, because it lets a retention on the branch {@code main} overrule its caller. That would cut
 * {@code keep_snapshots} short, or defeat {@code erase_within}.
 *
 * @param refs the names of tags and branches
 */
record Expiry(Set<Long> snapshots, Set<String> refs) {
  /**
   * @param retention applies to each branch. One other than {@code main} can ask for more
   */
  static Expiry of(TableMetadata table, Instant now, Retention retention) {
    Set<String> refs = new HashSet<>();
    Set<Long> kept = recentlyAbandoned(table, now, retention);
    table
        .refs()
        .forEach((name, ref) -> {
          if (name.equals(SnapshotRef.MAIN_BRANCH)) {
            kept.addAll(history(table, ref, now, retention));
          } else if (hasOutlivedItsAge(table, ref, now)) {
            refs.add(name);
          } else if (ref.isBranch()) {
            kept.addAll(history(table, ref, now, retention.atLeast(Retention.ofBranch(ref))));
          } else {
            kept.add(ref.snapshotId());
          }
        });
    return new Expiry(oldSnapshotsExcept(kept, table, now, retention), refs);
  }

  /** Whether the table has a snapshot that the retention of its main branch does not cover. */
  static boolean keepsMoreThan(TableMetadata table, Instant now, Retention retention) {
    Set<Long> kept = recentlyAbandoned(table, now, retention);
    SnapshotRef main = table.ref(SnapshotRef.MAIN_BRANCH);
    if (main != null) {
      kept.addAll(history(table, main, now, retention));
    }
    return !oldSnapshotsExcept(kept, table, now, retention).isEmpty();
  }

  /** A young snapshot stays even without a branch, because its engine may still publish it. */
  private static Set<Long> oldSnapshotsExcept(
      Set<Long> kept, TableMetadata table, Instant now, Retention retention) {
    return table.snapshots().stream()
        .filter(it -> !kept.contains(it.snapshotId()))
        .filter(it -> !retention.covers(it.timestampMillis(), now))
        .map(Snapshot::snapshotId)
        .collect(Collectors.toSet());
  }

  /** The snapshots that a branch keeps. */
  private static Set<Long> history(
      TableMetadata table, SnapshotRef branch, Instant now, Retention retention) {
    Set<Long> kept = new HashSet<>();
    for (Snapshot snapshot : SnapshotUtil.ancestorsOf(branch.snapshotId(), table::snapshot)) {
      kept.add(snapshot.snapshotId());
      // A snapshot's time is the time at which its parent was replaced.
      if (kept.size() >= retention.snapshots()
          && !retention.covers(snapshot.timestampMillis(), now)) {
        break;
      }
    }
    return kept;
  }

  /** The snapshots that were current until a recent rollback. No branch leads to them. */
  private static Set<Long> recentlyAbandoned(
      TableMetadata table, Instant now, Retention retention) {
    Set<Long> abandoned = new HashSet<>();
    List<HistoryEntry> log = table.snapshotLog();
    for (int i = 1; i < log.size(); i++) {
      long replaced = log.get(i - 1).snapshotId();
      Snapshot next = table.snapshot(log.get(i).snapshotId());
      if (next != null
          && !Long.valueOf(replaced).equals(next.parentId())
          && retention.covers(log.get(i).timestampMillis(), now)) {
        abandoned.add(replaced);
      }
    }
    return abandoned;
  }

  /** As in Iceberg's specification, a tag or branch is as old as the snapshot that it names. */
  private static boolean hasOutlivedItsAge(TableMetadata table, SnapshotRef ref, Instant now) {
    long created = table.snapshot(ref.snapshotId()).timestampMillis();
    return Optional.ofNullable(ref.maxRefAgeMs())
        .or(() -> ageOfRefs(table))
        .filter(age -> !Retention.ofAge(Duration.ofMillis(age)).covers(created, now))
        .isPresent();
  }

  private static Optional<Long> ageOfRefs(TableMetadata table) {
    return Optional.ofNullable(table.properties().get(TableProperties.MAX_REF_AGE_MS))
        .flatMap(DeclaredRetention::number);
  }

  boolean isEmpty() {
    return snapshots.isEmpty() && refs.isEmpty();
  }

  TableMetadata applyTo(TableMetadata table) {
    TableMetadata.Builder next = TableMetadata.buildFrom(table);
    refs.forEach(next::removeRef);
    return next.removeSnapshots(snapshots).build();
  }
}
