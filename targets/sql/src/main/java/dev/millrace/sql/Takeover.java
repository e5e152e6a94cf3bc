package dev.millrace.sql;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.owner.Owners;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.TableInventory;
import dev.millrace.sql.catalog.TextFillPass;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.RowTimes;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnSettings;
import dev.millrace.sql.state.CommitTable;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.sql.state.LateTables;
import dev.millrace.sql.state.NamingChoice;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.DataMark;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.MissingTables;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.StoredRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The first transaction of a sink. It stores the new leader's term, so that the writes of former
 * leaders fail. It also creates Millrace's own tables, and compares the collections' tables with
 * the settings.
 *
 * <p>A pipeline can have two checkpoints: {@code stored} comes from its checkpoint store, and
 * {@code inTarget} was committed in this database with the last batch. A checkpoint's {@link
 * DataMark} reveals a recreated or restored database. Its number is the highest time used for the
 * column {@code changed_at}.
 */
final class Takeover {
  /**
   * @param checkpoint where the pipeline resumes; empty for a new pipeline
   */
  record Result(Optional<Checkpoint> checkpoint, Layout layout, Catalog tables, Owners owners) {}

  private final Database database;
  private final TableOptions config;
  private final StateTable state;
  private final SqlOwnerStore ownerStore;

  /**
   * The table in which users can read the cluster time at which the tables equal the source. That
   * time is <em>withdrawn</em> when the tables no longer match it.
   */
  private final CommitTable commits;

  private final DeadLetters deadLetters;

  /**
   * The collections whose changes are skipped, because their tables reject writes or need a new
   * snapshot.
   */
  private final SuspendedTables suspended;

  private final BatchChain batchChain;

  Takeover(
      Database database,
      TableOptions config,
      StateTable state,
      SqlOwnerStore ownerStore,
      CommitTable commits,
      DeadLetters deadLetters,
      SuspendedTables suspended,
      BatchChain batchChain) {
    this.database = database;
    this.config = config;
    this.state = state;
    this.ownerStore = ownerStore;
    this.commits = commits;
    this.deadLetters = deadLetters;
    this.suspended = suspended;
    this.batchChain = batchChain;
  }

  /**
   * @param stored the checkpoint from the pipeline's checkpoint store
   */
  Result run(Connection connection, Term term, Optional<Checkpoint> stored) throws SQLException {
    state.create(connection);
    // Read the pipeline's row in millrace_state first. It has the format version of all Millrace's
    // own tables, which must be checked before they are used. Locking the row waits for any batch
    // of an earlier start whose COMMIT is under way, so the checkpoint that is read includes that
    // batch.
    Optional<Stored> before = state.readToWrite(connection);
    Layout layout = layout(connection, before.flatMap(Stored::checkpoint));
    Catalog catalog =
        new Catalog(
            database,
            connection,
            config.named(tableName(connection)),
            layout.hasColumns(),
            state.pipeline());
    catalog.create();
    catalog.prepareSweeps(state.pipeline());
    new LateTables(database.dialect(), connection).createAll();
    commits.create(connection);
    deadLetters.create(connection);
    deadLetters.load(connection);
    suspended.create(connection);
    suspended.load(connection);
    if (before.isPresent() && before.get().term().compareTo(term) > 0) {
      throw state.fencingError(term, before.get().term());
    }
    ownerStore.create(connection);
    Owners owners = ownerStore.owners(connection);
    Optional<Checkpoint> inTarget = before.flatMap(Stored::checkpoint);
    // Choose between the two checkpoints. This fails if their marks show that the store's
    // checkpoint was written for another database.
    Optional<Checkpoint> resumeFrom = DataMark.holding(inTarget, stored, database.name());
    // If this is only the trial run of `millrace check`, let it write to suspended tables too.
    resumeFrom.ifPresent(suspended::retryIfTrial);
    batchChain.startAfter(inTarget);
    continueClock(connection, catalog, inTarget);
    state.setTerm(connection, term);
    if (layout.hasColumns()) {
      state.setLayout(connection, layout);
    }
    warnOfLayout(layout);
    Set<Namespace> droppedByUser = reviewTables(connection, catalog, inTarget, owners);
    return new Result(
        resumeFrom.map(it -> withNewSnapshots(droppedByUser, it).marked(batchChain.mark())),
        layout,
        catalog,
        owners);
  }

  private TableName tableName(Connection connection) throws SQLException {
    DeclaredTypes source = config.columns().declared();
    return new NamingChoice(database, connection, config.name(), state.pipeline())
        .decide(it -> source.replicates(it, CopyState.Edits.NONE), source::collections);
  }

  /**
   * Makes the values of the column {@code changed_at} continue above those of earlier runs. Users
   * who poll for higher values would otherwise miss rows.
   */
  private void continueClock(Connection connection, Catalog catalog, Optional<Checkpoint> inTarget)
      throws SQLException {
    catalog.clock().continueAfter(inTarget);
    if (inTarget.isPresent() && inTarget.get().mark().isEmpty()) {
      // The checkpoint's mark normally holds the highest changed_at so far. `millrace position set`
      // has removed it, and may have moved the position back. Read the highest value from the
      // tables instead, so that changed_at keeps growing.
      for (String table : catalog.parts().names().ofPipeline(inTarget.get()).values()) {
        RowTimes.latest(connection, database.dialect(), table).ifPresent(catalog.clock()::skipPast);
      }
    }
  }

  /**
   * Compares the existing tables with Millrace's records and the settings, and warns of problems.
   * Returns this pipeline's collections whose tables a user has dropped.
   */
  private Set<Namespace> reviewTables(
      Connection connection, Catalog catalog, Optional<Checkpoint> inTarget, Owners owners)
      throws SQLException {
    // Rebuild the list of tables in millrace_collections if it was lost.
    catalog.unrecorded().review(inTarget);
    TableInventory.Findings found = catalog.inventory().findUnversionedAndDropped();
    warnOfUnversioned(found.unversioned());
    catalog.foreignKeys().review(Set.of());
    Set<Namespace> droppedByUser = found.droppedByUser();
    catalog.markForRecreation(droppedByUser);
    inTarget.ifPresent(
        checkpoint -> droppedByUser.removeIf(it -> !isReplicated(it, checkpoint, owners)));
    if (!droppedByUser.isEmpty()) {
      commits.withdraw(connection, "a table no longer exists");
    }
    // "Typed" tables have columns for fields.
    if (catalog.parts().typed().isPresent()) {
      applySettings(connection, catalog, inTarget, owners);
      postponeTextFill(connection, catalog, inTarget, owners);
    }
    if (inTarget.isPresent()) {
      // Warn of rows that were written before the settings concealed one of their fields. copy()
      // is the progress of the snapshots.
      catalog.settings().reviewPrivateRows(inTarget.get().copy());
      catalog.settings().reviewNames(owners, inTarget.get());
    }
    if (inTarget.isPresent()
        && catalog.replaced().review(inTarget.get(), it -> !owners.isForeign(it))) {
      suspended.addIncomplete(connection, catalog.incomplete(), inTarget.get());
      commits.withdraw(connection, "a table was replaced");
    }
    return droppedByUser;
  }

  /** Has the numbers and dates in text filled into the rows of versions that did not read them. */
  private void postponeTextFill(
      Connection connection, Catalog catalog, Optional<Checkpoint> inTarget, Owners owners)
      throws SQLException {
    if (new ColumnSettings(database.dialect(), state.pipeline()).noteThatTextIsRead(connection)
        && inTarget.isPresent()) {
      Map<Namespace, String> tables = catalog.parts().names().ofPipeline(inTarget.get());
      tables.keySet().removeIf(it -> !isReplicated(it, inTarget.get(), owners));
      TextFillPass.postpone(catalog.parts(), tables.values());
    }
  }

  private boolean isReplicated(Namespace name, Checkpoint checkpoint, Owners owners) {
    return !owners.isForeign(name)
        && config.columns().declared().replicates(name, checkpoint.copy().edits());
  }

  private void warnOfLayout(Layout layout) {
    if (layout == Layout.DOCUMENTS && config.columns().rules().hasRelatedTables()) {
      Warning.of(
              "MR-SETTING-IGNORED",
              "{}: `child_tables` and `history` have no effect, because the pipeline's tables have documents alone",
              database.name())
          .advice("To add columns, stop the pipeline and run `millrace tables upgrade`")
          .log(Takeover.class);
    }
    if (layout == Layout.PARTLY_UPGRADED) {
      Warning.of(
              "MR-TABLE-INCOMPLETE",
              "{}: some rows have no values in the columns for fields, because `millrace tables upgrade` was interrupted",
              database.name())
          .advice("To complete them, stop the pipeline and run that command again")
          .log(Takeover.class);
    }
  }

  private void warnOfUnversioned(List<Namespace> unversioned) {
    if (!unversioned.isEmpty() && !config.keepsRows()) {
      Warning.of(
              "MR-SNAPSHOT-DELETES",
              "{}: a snapshot of {} will first DELETE all rows of their tables, because these tables have no version column",
              database.name(),
              unversioned)
          .advice(
              "To prevent this, stop the pipeline and run for each table: ALTER TABLE … ADD COLUMN version TEXT")
          .about(unversioned)
          .risk(Warning.Risk.DELETES)
          .log(Takeover.class);
    }
  }

  /**
   * Stores the column settings, and asks for the snapshots that a change of them requires. Also
   * creates the configured child tables (for the elements of arrays) and history tables (for past
   * states of documents).
   */
  private void applySettings(
      Connection connection, Catalog tables, Optional<Checkpoint> inTarget, Owners owners)
      throws SQLException {
    // The former settings are returned only if they differ from the new ones.
    Optional<ColumnRules> before =
        new ColumnSettings(database.dialect(), state.pipeline())
            .replace(connection, config.columns().rules());
    Set<String> doubtful =
        new HashSet<>(new ColumnCatalog(database.dialect(), connection).tablesWithMissingColumns());
    doubtful.addAll(tables.settings().tablesWithSubstitutes());
    // Check all tables if the settings have changed, and always with `document: rest`. That
    // setting stores a value only in its column, so the values are lost if a user has dropped a
    // column while the pipeline was stopped.
    boolean reviewsAll = before.isPresent() || config.columns().storesRest();
    if (inTarget.isEmpty()
        || (!reviewsAll && doubtful.isEmpty() && !tables.settings().hasRelatedTables())) {
      return;
    }
    Map<Namespace, String> ownTables = tables.parts().names().ofPipeline(inTarget.get());
    ownTables.keySet().removeIf(it -> !isReplicated(it, inTarget.get(), owners));
    if (before.isPresent()) {
      // A suspended collection catches up either by a replay of its skipped changes or by a
      // snapshot. If its column settings have changed, request a snapshot, because a replay would
      // not fill new columns. If they have not changed, prefer the replay, because a snapshot
      // misses the documents that were inserted and deleted meanwhile.
      ownTables.keySet().stream()
          .filter(suspended::contains)
          .filter(it ->
              !StoredRules.write(before.get().of(it))
                  .equals(StoredRules.write(config.columns().rules().of(it))))
          .forEach(it ->
              suspended.requestSnapshot(
                  it, Reason.other("the settings have changed"), inTarget.get()));
      suspended.saveIn(connection);
    }
    ownTables.keySet().removeIf(suspended::contains);
    // Check the tables' columns now instead of at their next write, which may come much later. The
    // user may have added a dropped column again, and that column lacks its values.
    Map<Namespace, String> toReview = new HashMap<>(ownTables);
    if (!reviewsAll) {
      toReview.values().retainAll(doubtful);
    }
    tables.settings().settingsChanged(before.orElse(config.columns().rules()), toReview);
    tables.settings().createRelatedTables(ownTables);
    suspended.addIncomplete(connection, tables.incomplete(), inTarget.get());
    new Bookkeeping<>(suspended, deadLetters, commits).saveSuspensions(connection, inTarget.get());
  }

  /**
   * Returns the layout, which says whether the tables have columns for fields. A new pipeline gets
   * the configured layout. Any other keeps its stored layout, and fails if the settings contradict
   * it.
   */
  private Layout layout(Connection connection, Optional<Checkpoint> inTarget) throws SQLException {
    TableNames tables = new TableNames(database.dialect(), connection, config.name());
    // A pipeline that has only a position from `position set` is still new.
    boolean hasWritten =
        inTarget.isPresent()
            && (!inTarget.get().mark().isEmpty() || (tables.exists() && !tables.known().isEmpty()));
    Optional<ColumnOptions.Choice> chosen = config.columns().chosen();
    if (!hasWritten) {
      if (config.columns().storesRest()) {
        return Layout.REST;
      }
      return chosen.orElse(ColumnOptions.Choice.TYPED) == ColumnOptions.Choice.TYPED
          ? Layout.TYPED
          : Layout.DOCUMENTS;
    }
    Layout layout = state.layout(connection);
    RestUpgrade.requireConverted(database, config, layout);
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

  /** Returns the checkpoint with a new snapshot of these collections pending. */
  private Checkpoint withNewSnapshots(Set<Namespace> droppedByUser, Checkpoint checkpoint) {
    return new MissingTables(database.name(), database.dialect().code("TABLE-GONE"))
        .leftOut(
            droppedByUser,
            checkpoint,
            ", or, to continue with empty tables, delete their rows from the table "
                + database.dialect().shown("millrace_collections"));
  }
}
