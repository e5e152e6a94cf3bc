package dev.millrace.targets.iceberg.writer;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.AuditTable;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.commit.TableRemoval;
import dev.millrace.targets.iceberg.commit.VacantTables;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;

/**
 * Visits the tables in turn, between commits: compacts them, expires snapshots and removes orphan
 * files. It also removes dropped tables after their history. Delivery waits meanwhile, so each turn
 * has a time budget.
 */
final class Maintenance {
  private static final Duration MIN_BUDGET = Duration.ofSeconds(1);
  private static final Duration ORPHANS_EVERY = Duration.ofHours(6);

  private final LakeOptions options;
  private final Lake lake;
  private final WarnOnce warnings;
  private final InstantSource clock;
  private final RetentionChoice retention;
  private final TableRemoval removal;
  private final DroppedTables dropped;

  /** The last visits, by table id. */
  private final Map<String, Visit> visits = new HashMap<>();

  private Instant stateOrphansDue = Instant.MIN;

  /**
   * The last visit to a table.
   *
   * @param compactedCommit the commit after which nothing was left to compact
   */
  private record Visit(Instant at, String compactedCommit, Instant orphansDue) {
    static final Visit NEVER = new Visit(Instant.MIN, "", Instant.MIN);
  }

  Maintenance(
      LakeOptions options,
      Lake lake,
      WarnOnce warnings,
      InstantSource clock,
      Runnable requireFence) {
    this.options = options;
    this.lake = lake;
    this.warnings = warnings;
    this.clock = clock;
    this.retention = new RetentionChoice(options, warnings);
    this.removal = new TableRemoval(options, lake, requireFence);
    this.dropped = new DroppedTables(options);
  }

  /** Includes a table in the turns for as long as it is dropped. */
  void watchDropped(String name) {
    dropped.add(name);
  }

  /**
   * Takes one turn. No commit may be pending, because its files look like orphans.
   *
   * @param inspect loads a table; empty if it is not intact
   */
  void run(List<CollectionTable> tables, Function<CollectionTable, Optional<Table>> inspect) {
    Instant start = clock.instant();
    Instant end = start.plus(budget(options));
    for (String name : dropped.due(start)) {
      // A collection that has returned gets its old table at the next commit.
      if (!clock.instant().isAfter(end)
          && tables.stream().noneMatch(it -> it.name().equals(name))) {
        dropped.visited(name, start);
        attempt(name, List.of(), () -> visitDropped(name));
      }
    }
    // Idle tables cost the catalog at most one request a second.
    Instant idleSince = start.minusSeconds(tables.size());
    visits.keySet().retainAll(tables.stream().map(CollectionTable::id).collect(Collectors.toSet()));
    for (CollectionTable table :
        tables.stream().sorted(Comparator.comparing(it -> lastVisit(it).at())).toList()) {
      if (clock.instant().isAfter(end)) {
        return;
      }
      if (needsCompaction(table) || lastVisit(table).at().isBefore(idleSince)) {
        // A table that cannot be loaded has had its turn too.
        Visit last = lastVisit(table);
        visits.put(
            table.id(), new Visit(clock.instant(), last.compactedCommit(), last.orphansDue()));
        inspect.apply(table).ifPresent(loaded -> visits.put(table.id(), visit(table, loaded, end)));
      }
    }
    if (options.maintenance() && start.isAfter(stateOrphansDue)) {
      stateOrphansDue = start.plus(ORPHANS_EVERY);
      Stream.of(LakeState.in(lake), AuditTable.values(lake))
          .flatMap(it -> it.table().stream())
          .forEach(it -> attempt(it, () -> Cleanup.removeOrphans(it, start)));
    }
  }

  static Duration budget(LakeOptions options) {
    return MIN_BUDGET.plus(options.commitInterval().dividedBy(4));
  }

  private Visit lastVisit(CollectionTable table) {
    return visits.getOrDefault(table.id(), Visit.NEVER);
  }

  private boolean needsCompaction(CollectionTable table) {
    return options.maintenance()
        && table
            .stored()
            .filter(it -> !it.commit().equals(lastVisit(table).compactedCommit()))
            .isPresent();
  }

  private Visit visit(CollectionTable table, Table loaded, Instant end) {
    Instant now = clock.instant();
    Instant orphansDue = lastVisit(table).orphansDue();
    boolean succeeded =
        !needsCompaction(table)
            || attempt(loaded, () -> Compaction.run(loaded, () -> clock.instant().isBefore(end)));
    String compacted =
        succeeded && clock.instant().isBefore(end) ? TableLabel.COMMIT.of(loaded) : "";
    if (options.maintenance()) {
      if (Cleanup.isAllowed(loaded)) {
        attempt(loaded, () -> Cleanup.expireIfDue(loaded, now, retention.of(loaded)));
      }
      if (now.isAfter(orphansDue) && table.files().isEmpty()) {
        orphansDue = now.plus(ORPHANS_EVERY);
        attempt(loaded, () -> Cleanup.removeOrphans(loaded, now));
      }
    }
    return new Visit(now, compacted, orphansDue);
  }

  private void visitDropped(String name) {
    Table table =
        lake.find(name)
            .filter(it -> lake.isOwn(name, it) && TableLabel.hasLostCollection(it))
            .orElse(null);
    if (table == null) {
      dropped.remove(name);
      return;
    }
    // A user who has restored the rows, for example by a rollback, may still need the history.
    if (!VacantTables.isDropped(lake, name, table)) {
      return;
    }
    Instant now = clock.instant();
    if (options.maintenance() && Cleanup.isAllowed(table)) {
      Cleanup.expireIfDue(table, now, retention.of(table));
      if (dropped.claimOrphanSearch(name, now, ORPHANS_EVERY)) {
        attempt(table, () -> Cleanup.removeOrphans(table, now));
      }
    }
    removal.completeIfExpired(name, table);
  }

  private boolean attempt(Table table, Runnable work) {
    return attempt(table.name(), TableLabel.collectionOf(table), work);
  }

  private boolean attempt(String table, List<Namespace> collection, Runnable work) {
    try {
      work.run();
      return true;
    } catch (RuntimeException e) {
      if (Thread.currentThread().isInterrupted() || e instanceof MillraceException) {
        throw e;
      }
      warnings.warn(
          Warning.of(
                  "MR-ICEBERG-MAINTENANCE",
                  "cannot maintain table {table}: {}",
                  table,
                  lake.failures().reason(e))
              .advice(
                  "Millrace tries again. If the catalog maintains its tables, set `sink.maintenance: false`")
              .about(collection));
      return false;
    }
  }
}
