package dev.millrace.sql.catalog;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.UnchangedRows;
import dev.millrace.sql.table.ColumnReview;
import dev.millrace.sql.table.PrivateRows;
import dev.millrace.sql.table.RowsOneByOne;
import dev.millrace.sql.table.Table;
import dev.millrace.sql.table.TableRows;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.table.Row;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import dev.millrace.writer.columns.TextIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Prepares a table for a snapshot, and sweeps it afterwards: removes the rows whose documents the
 * snapshot did not find.
 *
 * <p>The sweep recognizes these rows by the column {@code version}, which is older than the
 * snapshot's start. Rows that the snapshot found unchanged, or could not write because the table
 * rejected their documents, are exempt; {@code UnchangedRows} lists them.
 */
public final class Sweeps {
  /** Ends the noted version of a rejected document, whose row is outdated although it stays. */
  private static final String REJECTED = "!";

  /** The check of a view's stale rows runs the whole view again, while the transaction waits. */
  private static final Duration RUN_OF_A_VIEW = Duration.ofHours(2);

  private final Catalog tables;
  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;
  private final PrivateRows privateRows;
  private final Optional<TypedTables> typed;
  private final UnchangedRows unchanged;

  Sweeps(Catalog tables, CatalogParts parts, UnchangedRows unchanged) {
    this.unchanged = unchanged;
    this.tables = tables;
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.config = parts.config();
    this.privateRows = parts.privateRows();
    this.typed = parts.typed();
  }

  /**
   * Prepares the table for a snapshot. Existing rows stay readable until the sweep. In a table
   * without the column {@code version}, a sweep cannot recognize outdated rows, so all rows are
   * removed now, unless the step keeps rows.
   */
  public void reset(TableStep.Reset step, RowsOneByOne oneByOne) throws SQLException {
    tables.mismatches().cleared(step.namespace());
    Namespace namespace = step.namespace();
    Table table = tables.table(namespace);
    if (typed.isPresent() && ColumnReview.hasUnjoinableIds(table.columns(), dialect, connection)) {
      // Some keys in the column id are quoted or encoded, so joins miss them. Add the column with
      // the _id as plain text now: every row needs a value, so only a snapshot can fill it.
      table = tables.withColumns(table, namespace, TextIds.COLUMN, List.of());
    }
    tables.incomplete().remove(namespace);
    if (!table.isVersioned() && !step.keepsRows()) {
      removeAll(table, namespace, step.version(), oneByOne);
    }
    if (table.isVersioned() && tables.wasAdoptedWithRows(table.shape().name())) {
      // Another program's version, such as v2, can sort above all of Millrace's. The snapshot could
      // then neither replace nor sweep the row.
      rows(table)
          .ranges()
          .execute(
              "UPDATE %s SET version = NULL WHERE length(version) <> %s"
                  .formatted(dialect.quoted(table.shape().name()), step.version().length()));
    }
    if (table.isVersioned() && rows(table).hasRowWhere(TableRows.ALL)) {
      unchanged.begin(namespace);
    } else {
      unchanged.discard(namespace);
    }
    table.snapshotBeganOrEnded();
  }

  /**
   * Exempts the rows of rejected documents from a sweep that is due. Their dead letters cannot do
   * that, because a user may discard them before the snapshot ends.
   */
  public void spare(Namespace namespace, Map<String, List<String>> idsByVersion)
      throws SQLException {
    // A user may have dropped the table, which must not keep a dead letter from being stored.
    if (dialect.metadata().exists(connection, "millrace_sweeps")
        && unchanged.isSweepDue(namespace)) {
      for (Map.Entry<String, List<String>> each : idsByVersion.entrySet()) {
        unchanged.add(namespace, each.getKey() + REJECTED, each.getValue());
      }
    }
  }

  /** A drop or a rename ends the collection's snapshot without a sweep. */
  void cancel(Namespace namespace) throws SQLException {
    unchanged.discard(namespace);
    tables.close(namespace);
  }

  private TableRows rows(Table table) {
    return tables.rows(table.shape().name(), table.shape().columns());
  }

  /** Deletes or marks the rows up to this version. */
  void removeAll(Table table, Namespace namespace, String version, RowsOneByOne oneByOne)
      throws SQLException {
    remove(
        table,
        table.isVersioned() ? "coalesce(version, '') <= '%s'".formatted(version) : TableRows.ALL,
        namespace,
        version,
        oneByOne);
  }

  /**
   * A snapshot is complete: removes the older rows, unless it has found them unchanged.
   *
   * @param through the checkpoint of the batch
   */
  public void sweep(
      TableStep.Sweep step, SweepCheck check, Checkpoint through, RowsOneByOne oneByOne)
      throws SQLException {
    Namespace namespace = step.namespace();
    Table table = tables.table(namespace);
    StaleRowRemoval removal =
        unseen -> {
          if (config.columns().declared().readsViews()) {
            dialect.locks().allowIdle(connection, RUN_OF_A_VIEW);
          }
          Verdict verdict =
              check.review(namespace, through, keys -> rows(table).readIds(unmarked(unseen), keys));
          return removeAllowed(table, step, unseen, verdict, oneByOne);
        };
    switch (unchanged.evidence(namespace, step.version())) {
      case VERSIONS -> sweep(table, step, Optional.empty(), removal);
      case VERSIONS_AND_NOTES -> {
        // The statistics may date from a moment at which the table of notes was almost empty. The
        // server would then read all notes for each row.
        forceIndexes(true);
        sweep(
            table,
            step,
            Optional.of(unchanged.notedVersion(namespace, table.shape().name())),
            removal);
        unchanged.swept(namespace, step.version());
        forceIndexes(false);
        table.snapshotBeganOrEnded();
      }
      case UNKNOWN -> {
        if (table.isVersioned() && rows(table).ranges().hasRowWhere(olderThan(step.version()))) {
          repeatSnapshot(
              namespace, Reason.other("table millrace_sweeps has no record of its snapshot"));
        } else {
          sweep(table, step, Optional.empty(), removal);
        }
      }
      case LOST ->
          repeatSnapshot(
              namespace,
              Reason.other("table millrace_unchanged_rows was emptied during its snapshot"));
      case USED -> {}
    }
  }

  private void forceIndexes(boolean isForced) throws SQLException {
    for (String statement : dialect.dml().forcingIndexes(isForced)) {
      Queries.enqueue(connection, statement);
    }
  }

  /** Removes the stale rows that match a SQL condition, and returns whether some of them stay. */
  private interface StaleRowRemoval {
    boolean leavesRows(String condition) throws SQLException;
  }

  private boolean removeAllowed(
      Table table, TableStep.Sweep step, String unseen, Verdict verdict, RowsOneByOne oneByOne)
      throws SQLException {
    Namespace namespace = step.namespace();
    String version = step.version();
    if (verdict instanceof Verdict.Refused(Reason reason)) {
      repeatSnapshot(namespace, reason);
      return true;
    }
    if (verdict instanceof Verdict.NothingStale) {
      return false;
    }
    saveRows(
        table, "length(coalesce(version, '')) <> %s AND %s".formatted(version.length(), unseen));
    if (verdict instanceof Verdict.Only(Set<String> keys)) {
      Map<String, Row> deletes = new TreeMap<>();
      keys.forEach(key -> deletes.put(key, new Row.Gone(version)));
      if (!deletes.isEmpty()) {
        oneByOne.write(new TableStep.Rows(Map.of(namespace, deletes), Map.of(), false));
      }
      return true;
    }
    remove(table, unseen, namespace, version, oneByOne);
    return false;
  }

  /**
   * Copies the stale rows that have no version of Millrace. A user may have inserted them, or an
   * earlier release may have adopted their table without consent.
   */
  private void saveRows(Table table, String condition) throws SQLException {
    String name = table.shape().name();
    KeyRanges ranges = rows(table).ranges();
    if (config.softDeletes() || !ranges.hasRowWhere(condition)) {
      return;
    }
    String copy = tables.parts().names().unused(name + "_before_millrace");
    dialect.ddl().createPrivateCopy(connection, name, copy, "1 = 0");
    ranges.execute(
        "INSERT INTO %s SELECT * FROM %s WHERE %s"
            .formatted(dialect.quoted(copy), dialect.quoted(name), condition));
    Warning.of(
            "MR-ROWS-KEPT",
            "{}: a snapshot moves the rows of table {table} that Millrace did not write to table {table}",
            tables.parts().database(),
            name,
            copy)
        .log(Sweeps.class);
  }

  /** Narrows a SQL condition to the rows that are not marked as deleted. */
  private String unmarked(String condition) {
    return config.softDeletes() ? condition + " AND deleted_at IS NULL" : condition;
  }

  public void endBatch(CopyState snapshots) throws SQLException {
    unchanged.lowerFormatIfDone(snapshots);
    tables.unrecorded().reportAbandoned(snapshots);
  }

  private void repeatSnapshot(Namespace namespace, Reason reason) {
    tables.markIncomplete(namespace, reason);
  }

  /**
   * Returns the SQL condition for rows that are older than this version. It excludes rows with
   * exactly this version, which the snapshot has read at its start time.
   */
  private static String olderThan(String version) {
    return "coalesce(version, '') < '%s'".formatted(version);
  }

  /**
   * @param noted a SQL expression for the version at which the snapshot found a row unchanged;
   *     empty if the snapshot has skipped no rows
   */
  private void sweep(
      Table table, TableStep.Sweep step, Optional<String> noted, StaleRowRemoval removal)
      throws SQLException {
    Namespace namespace = step.namespace();
    String version = step.version();
    String name = table.shape().name();
    String earlier = table.isVersioned() ? olderThan(version) : TableRows.ALL;
    String unseen =
        noted.map(it -> "%s AND %s < '%s'".formatted(earlier, it, version)).orElse(earlier);
    boolean keepsRows = step.keepsRows() || (table.isVersioned() && removal.leavesRows(unseen));
    String rejected = noted.map(it -> "%s LIKE '%%%s'".formatted(it, REJECTED)).orElse("1 = 0");
    boolean hasClearValues = privateRows.mayHaveClearValues(namespace, name);
    boolean hasOlderRows =
        (keepsRows && rows(table).ranges().hasRowWhere(unseen))
            || (hasClearValues
                && noted.isPresent()
                && rows(table).ranges().hasRowWhere(earlier + " AND " + rejected));
    if (!hasOlderRows) {
      privateRows.renewed(namespace, name);
    } else if (hasClearValues) {
      privateRows.warnOfKeptClearValues(name, earlier, step.keepsRows());
      if (noted.isPresent() && table.isVersioned()) {
        // The warning asks the user to delete the rows with old versions. Give the unchanged rows
        // their new versions, so that the user does not delete them too.
        rows(table)
            .ranges()
            .execute(
                "UPDATE %s SET version = %s WHERE %s AND NOT (%s) AND NOT (%s)"
                    .formatted(dialect.quoted(name), noted.get(), earlier, unseen, rejected));
      }
    }
    if (typed.isPresent()) {
      typed.get().swept(namespace, table.shape());
      if (typed.get().hasHistory(namespace) && !hasOlderRows) {
        privateRows.historyRenewed(namespace, table.shape().name());
      }
    }
  }

  private void remove(
      Table table, String condition, Namespace namespace, String version, RowsOneByOne oneByOne)
      throws SQLException {
    rows(table)
        .remove(
            ranges -> table.removeAll(ranges, condition, version),
            unmarked(condition),
            namespace,
            version,
            oneByOne);
  }
}
