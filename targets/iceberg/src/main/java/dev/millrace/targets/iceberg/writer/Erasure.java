package dev.millrace.targets.iceberg.writer;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.catalog.TableErrors;
import dev.millrace.targets.iceberg.commit.IndexErasure;
import dev.millrace.targets.iceberg.commit.RowHasher;
import dev.millrace.targets.iceberg.commit.RowIndex;
import dev.millrace.targets.iceberg.commit.WriterIndex;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.StrandedFiles;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the promise of {@code erase_within} for all tables of the pipeline: also for its state, and
 * for those that are idle, suspended or replaced.
 *
 * <p>A <em>pass</em> rewrites each file of a table that has deleted rows, and then the manifests.
 * Passes begin half of {@link LakeOptions#timeToErase} apart, and may take a quarter. The last
 * quarter is the wait for two visits: one begins the pass, and one expires the old snapshots.
 */
final class Erasure {
  private static final String CODE = "MR-ICEBERG-ERASE";

  private final Lake lake;
  private final WriterIndex index;
  private final WarnOnce warnings;
  private final InstantSource clock;
  private final Runnable requireFence;
  private final Duration keepSnapshots;
  private final Duration budget;
  private final Duration passEvery;
  private final Duration visitEvery;

  /** By the names of the tables. */
  private final Map<String, Progress> progress = new HashMap<>();

  private Instant listingDue = Instant.MIN;

  /**
   * A running pass. It skips files newer than {@code lastSequence}, so that it ends on a busy table
   * too.
   */
  private record Pass(Instant began, long lastSequence) {}

  /**
   * When each kind of work is due for one table. A restart keeps only the time of the last pass.
   */
  private static final class Progress {
    String tableId = "";
    Instant visitDue = Instant.MIN;
    Instant passDue = Instant.MIN;
    Instant orphansDue = Instant.MIN;
    @Nullable Pass pass;
  }

  Erasure(
      LakeOptions options,
      Lake lake,
      WriterIndex index,
      WarnOnce warnings,
      InstantSource clock,
      Runnable requireFence) {
    this.lake = lake;
    this.index = index;
    this.budget = Maintenance.budget(options);
    this.warnings = warnings;
    this.clock = clock;
    this.requireFence = requireFence;
    this.keepSnapshots = options.keepSnapshots();
    this.passEvery = options.timeToErase().orElseThrow().dividedBy(2);
    this.visitEvery = passEvery.dividedBy(4);
  }

  /** Erases what is due, within a time budget. No commit may be pending. */
  void run(List<CollectionTable> tables) {
    Instant now = clock.instant();
    BooleanSupplier hasTime = () -> clock.instant().isBefore(now.plus(budget));
    if (!now.isBefore(listingDue)) {
      attempt("the tables", this::listTables);
    }
    for (Map.Entry<String, Progress> it :
        progress.entrySet().stream()
            .sorted(Comparator.comparing(each -> each.getValue().visitDue))
            .toList()) {
      if (now.isBefore(it.getValue().visitDue) || !hasTime.getAsBoolean()) {
        break;
      }
      attempt("table " + it.getKey(), () -> visit(it.getKey(), it.getValue(), tables, hasTime));
    }
    attempt("`index_folder`", () -> index.erase(new IndexErasure(now, passEvery)));
  }

  private void listTables() {
    Set<String> names = Set.copyOf(lake.tableNames());
    progress.keySet().retainAll(names);
    names.forEach(it -> progress.computeIfAbsent(it, any -> new Progress()));
    listingDue = clock.instant().plus(visitEvery);
  }

  /** Empty for a table of another team, which Millrace may not even be allowed to load. */
  private Optional<Table> findOwn(String name, List<CollectionTable> tables) {
    try {
      return lake.find(name).filter(it -> lake.isOwn(name, it));
    } catch (RuntimeException e) {
      if (TableErrors.concernsAllTables(e)
          || tables.stream().anyMatch(it -> it.name().equals(name))) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private void visit(
      String name, Progress state, List<CollectionTable> tables, BooleanSupplier hasTime) {
    Instant now = clock.instant();
    // After an error, the table stays due, but the others come first.
    state.visitDue = now;
    Table table = findOwn(name, tables).orElse(null);
    if (table == null) {
      state.visitDue = now.plus(visitEvery);
      return;
    }
    String id = TableLabel.ID.of(table);
    Optional<CollectionTable> written =
        tables.stream().filter(it -> it.id().equals(id)).findFirst();
    if (!state.tableId.equals(id)) {
      if (written.isPresent()) {
        // After a crash or a failover, the index can lack deletes that the table has.
        index.use(
            id, Long.MAX_VALUE, file -> RowIndex.of(file, table, RowHasher.ofVersions(table)));
      }
      state.tableId = id;
      state.passDue = lastPass(table).plus(passEvery);
      state.pass = null;
    }
    boolean hasDocuments = table.schema().findField(RowFormat.ID) != null;
    if (hasDocuments) {
      StrandedFiles.replace(table);
    }
    // Other threads and instances read the state, however short `keep_snapshots` is.
    expire(name, table, now, keepSnapshots.plus(hasDocuments ? Duration.ZERO : visitEvery));
    if (hasDocuments && table.currentSnapshot() != null && !now.isBefore(state.passDue)) {
      continuePass(name, table, state, hasTime);
    }
    if (!now.isBefore(state.orphansDue) && written.stream().allMatch(it -> it.files().isEmpty())) {
      Cleanup.removeRecentOrphans(table, now.minus(passEvery), requireFence);
      state.orphansDue = now.plus(passEvery.dividedBy(2));
    }
    if (state.pass == null && now.isBefore(state.orphansDue)) {
      state.visitDue = now.plus(visitEvery);
    }
  }

  private static Instant lastPass(Table table) {
    try {
      return Instant.parse(TableLabel.ERASED.of(table));
    } catch (DateTimeException e) {
      return Instant.MIN;
    }
  }

  private void expire(String name, Table table, Instant now, Duration age) {
    if (!Cleanup.expireReplaced(table, now, age)) {
      warn(
          "table " + name,
          "a tag, a branch or the property `gc.enabled` keeps its old snapshots. Remove that");
    }
  }

  private void continuePass(String name, Table table, Progress state, BooleanSupplier hasTime) {
    Pass pass =
        Objects.requireNonNullElseGet(
            state.pass, () -> new Pass(clock.instant(), table.currentSnapshot().sequenceNumber()));
    state.pass = pass;
    while (Compaction.removeDeletedRows(table, pass.lastSequence(), hasTime)) {
      if (!hasTime.getAsBoolean()) {
        if (clock.instant().isAfter(pass.began().plus(passEvery.dividedBy(2)))) {
          warn(
              "table " + name,
              "rewriting its files takes too long. Raise `sink.erase_within`, or divide the collections among pipelines");
        }
        return;
      }
    }
    Cleanup.forgetRemovedFiles(table);
    if (table.currentSnapshot().sequenceNumber() != pass.lastSequence()) {
      table.updateProperties().set(TableLabel.ERASED.key(), pass.began().toString()).commit();
    }
    state.pass = null;
    state.passDue = pass.began().plus(passEvery);
  }

  private void attempt(String place, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      if (Thread.currentThread().isInterrupted() || e instanceof MillraceException) {
        throw e;
      }
      warn(place, lake.failures().reason(e) + ". Millrace tries again");
    }
  }

  private void warn(String place, String reason) {
    warnings.warn(
        Warning.of(
                CODE,
                "deleted values can stay in {} for longer than `erase_within`: {}",
                place,
                reason)
            .risk(Warning.Risk.EXPOSES));
  }
}
