package dev.millrace.sql;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sql.catalog.AdoptedTables;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.TableInventory;
import dev.millrace.sql.columns.Layout;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnSettings;
import dev.millrace.sql.state.CommitTable;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.DataMark;
import dev.millrace.table.MissingTables;
import dev.millrace.table.TableOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first transaction of a sink. It fences older terms, creates Millrace's own tables, and
 * compares the collections' tables with the settings.
 */
final class Takeover {
  private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

  /**
   * @param checkpoint where the pipeline resumes; empty for a new pipeline
   */
  record Result(Optional<Checkpoint> checkpoint, Layout layout, Catalog tables) {}

  private final Database database;
  private final TableOptions config;
  private final StateTable state;
  private final CommitTable commits;
  private final DeadLetters letters;
  private final SuspendedTables suspended;
  private final BatchChain batches;

  Takeover(
      Database database,
      TableOptions config,
      StateTable state,
      CommitTable commits,
      DeadLetters letters,
      SuspendedTables suspended,
      BatchChain batches) {
    this.database = database;
    this.config = config;
    this.state = state;
    this.commits = commits;
    this.letters = letters;
    this.suspended = suspended;
    this.batches = batches;
  }

  /**
   * @param stored the checkpoint from the pipeline's checkpoint store
   */
  Result run(Connection connection, Term term, Optional<Checkpoint> stored) throws SQLException {
    state.create(connection);
    // Read the state first: its format version also applies to the other tables.
    // The lock waits for a batch of an earlier start whose COMMIT is under way.
    Optional<Stored> before = state.readToWrite(connection);
    Layout layout = layout(connection, before.flatMap(Stored::checkpoint));
    Catalog opened =
        new Catalog(database, connection, config, layout.hasColumns(), state.pipeline());
    opened.create();
    opened.prepareSweeps(state.pipeline());
    commits.create(connection);
    letters.create(connection);
    letters.load(connection);
    suspended.create(connection);
    suspended.load(connection);
    if (before.isPresent() && before.get().term().compareTo(term) > 0) {
      throw state.lost(term, before.get().term());
    }
    Optional<Checkpoint> own = before.flatMap(Stored::checkpoint);
    Optional<Checkpoint> holding = DataMark.holding(own, stored, database.name());
    holding.ifPresent(suspended::retryIfTrial);
    batches.startAfter(own);
    state.raise(connection, term);
    if (layout.hasColumns()) {
      state.setLayout(connection, layout);
    }
    warnOfLayout(layout);
    Set<Namespace> vanished = reviewTables(connection, opened, own);
    return new Result(
        holding.map(it -> without(vanished, it).marked(batches.mark())), layout, opened);
  }

  /** Returns the collections whose tables a user has dropped. */
  private Set<Namespace> reviewTables(
      Connection connection, Catalog opened, Optional<Checkpoint> own) throws SQLException {
    TableInventory.Findings found = opened.inventory().take();
    warnOfUnversioned(found.unversioned());
    if (own.isEmpty()) {
      warnOfExistingRows(opened);
    }
    Set<Namespace> vanished = found.vanished();
    opened.makeAgain(vanished);
    if (!vanished.isEmpty()) {
      commits.withdraw(connection, "a table no longer exists");
    }
    if (opened.parts().typed().isPresent()) {
      applySettings(connection, opened, own);
    }
    if (own.isPresent()) {
      opened.settings().reviewPrivateRows(own.get().copy());
      opened.settings().reviewNames(state, own.get());
    }
    return vanished;
  }

  private void warnOfLayout(Layout layout) {
    if (layout == Layout.DOCUMENTS && config.columns().rules().hasRelatedTables()) {
      LOG.warn(
          "{}: `child_tables` and `history` have no effect, because the pipeline's tables have documents alone. To add columns, stop the pipeline and run `millrace tables upgrade`",
          database.name());
    }
    if (layout == Layout.PARTLY_UPGRADED) {
      LOG.warn(
          "{}: some rows have no values in the columns for fields, because `millrace tables upgrade` was interrupted. To complete them, stop the pipeline and run that command again",
          database.name());
    }
  }

  private void warnOfUnversioned(List<Namespace> unversioned) {
    if (!unversioned.isEmpty() && !config.keepsRows()) {
      LOG.warn(
          "{}: a snapshot of {} will first DELETE all rows of their tables, because these tables have"
              + " no version column. To prevent this, stop the pipeline and run for each table:"
              + " ALTER TABLE … ADD COLUMN version TEXT",
          database.name(),
          unversioned);
    }
  }

  private void warnOfExistingRows(Catalog opened) throws SQLException {
    Map<Namespace, String> reachable = opened.known();
    reachable.keySet().removeIf(it -> !config.columns().declared().readsDatabase(it.database()));
    ExistingRows.of(
            config,
            opened.inventory().filled(reachable.values()),
            "stop the pipeline now and choose")
        .ifPresent(rows ->
            LOG.warn(
                "{}: {}: {}", database.dialect().code(AdoptedTables.OVER), database.name(), rows));
  }

  /** Creates related tables, and asks for the snapshots that changed settings require. */
  private void applySettings(Connection connection, Catalog tables, Optional<Checkpoint> own)
      throws SQLException {
    Optional<ColumnRules> before =
        new ColumnSettings(database.dialect(), state.pipeline())
            .replace(connection, config.columns().rules());
    Set<String> lacking =
        new ColumnCatalog(database.dialect(), connection).tablesWithMissingColumns();
    if (own.isEmpty()
        || (before.isEmpty() && lacking.isEmpty() && !tables.settings().hasRelatedTables())) {
      return;
    }
    Map<Namespace, String> mine = tables.parts().names().ofPipeline(own.get());
    if (before.isPresent()) {
      // Suspended tables cannot be checked against the new settings, so a replay of their missed
      // changes may not be enough.
      mine.keySet().stream()
          .filter(suspended::contains)
          .forEach(it -> suspended.requestSnapshot(it, "the settings have changed", own.get()));
      suspended.saveIn(connection);
    }
    mine.keySet().removeIf(suspended::contains);
    // Review tables now: the user may have restored a column, and the next write may come much
    // later.
    Map<Namespace, String> toReview = new HashMap<>(mine);
    if (before.isEmpty()) {
      toReview.values().retainAll(lacking);
    }
    tables.settings().settingsChanged(before.orElse(config.columns().rules()), toReview);
    tables.settings().createRelatedTables(mine);
    suspended.addIncomplete(connection, tables.incomplete(), own.get());
    if (suspended.preventCommitPoint(own.get())) {
      commits.withdraw(connection, "a collection is suspended");
    }
  }

  /** Returns the stored layout, or the configured one for a new pipeline. */
  private Layout layout(Connection connection, Optional<Checkpoint> own) throws SQLException {
    TableNames tables = new TableNames(database.dialect(), connection, config.name());
    // A pipeline that has only a position from `position set` is still new.
    boolean began =
        own.isPresent()
            && (!own.get().mark().isEmpty() || (tables.isThere() && !tables.known().isEmpty()));
    Optional<ColumnOptions.Choice> chosen = config.columns().chosen();
    if (!began) {
      return chosen.orElse(ColumnOptions.Choice.TYPED) == ColumnOptions.Choice.TYPED
          ? Layout.TYPED
          : Layout.DOCUMENTS;
    }
    Layout layout = state.layout(connection);
    if (chosen.isPresent() && layout.hasColumns() != (chosen.get() == ColumnOptions.Choice.TYPED)) {
      throw Failure.fatal(
          database.dialect().code("COLUMNS"),
          layout.hasColumns()
              ? "%s: `columns: none` is set, but the pipeline's tables have columns for fields. Remove the setting, or give the pipeline another name: it then takes a new snapshot without columns"
                  .formatted(database.name())
              : "%s: `columns: typed` is set, but the pipeline's tables have documents alone. To add columns, run `millrace tables upgrade`; to leave the tables as they are, remove the setting"
                  .formatted(database.name()));
    }
    return layout;
  }

  private Checkpoint without(Set<Namespace> vanished, Checkpoint checkpoint) {
    return new MissingTables(database.name(), database.dialect().code("TABLE-GONE"))
        .leftOut(
            vanished,
            checkpoint,
            ", or, to continue with empty tables, delete their rows from the table millrace_collections");
  }
}
