package dev.millrace.sql.catalog;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.RowTimes;
import dev.millrace.sql.database.StatementQueue.Task;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.state.TableNumbers;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.OriginalValues;
import dev.millrace.sql.table.PrivateRows;
import dev.millrace.sql.table.RelatedRows;
import dev.millrace.sql.table.RowsOneByOne;
import dev.millrace.sql.table.SavedUserValues;
import dev.millrace.sql.table.Table;
import dev.millrace.sql.table.TableRows;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.writer.columns.ColumnPlan;
import dev.millrace.writer.columns.ColumnPlanner;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the drop or rename of a collection to its tables. */
public final class DropsAndRenames {
  private static final Logger LOG = LoggerFactory.getLogger(DropsAndRenames.class);

  /** How many of a table's views, indexes and similar objects a message names. */
  private static final int SHOWN = 5;

  /** From this many rows on, readers would notice the time that it takes to copy them. */
  private static final int MANY_ROWS = 10_000;

  /**
   * The lock timeout of a rename. It is longer than for a new column, because the alternative is to
   * copy all rows.
   */
  private static final Duration RENAME_WAIT = Duration.ofMillis(400);

  private final Catalog tables;
  private final TableDefinitions definitions;
  private final String database;
  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;
  private final TableNames names;
  private final PrivateRows privateRows;
  private final PostponedChanges postponed;
  private final Optional<TypedTables> typed;

  DropsAndRenames(Catalog tables, CatalogParts parts) {
    this.tables = tables;
    this.definitions = new TableDefinitions(parts);
    this.database = parts.database();
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.config = parts.config();
    this.names = parts.names();
    this.privateRows = parts.privateRows();
    this.typed = parts.typed();
    this.postponed = parts.postponed();
  }

  /**
   * Removes a dropped collection's rows or marks them as deleted, unless the settings keep them.
   *
   * @param oneByOne the fallback if the table rejects the removal of all rows at once
   */
  public void drop(Namespace namespace, DropAction action, String version, RowsOneByOne oneByOne)
      throws SQLException {
    drop(namespace, action, version, oneByOne, false);
  }

  private void drop(
      Namespace namespace,
      DropAction action,
      String version,
      RowsOneByOne oneByOne,
      boolean isReplacedByRename)
      throws SQLException {
    forgetNotes(namespace);
    if (action == DropAction.REMOVE) {
      remove(namespace, version, oneByOne, isReplacedByRename);
    } else if (action == DropAction.MARK && tables.nameOf(namespace).isPresent()) {
      tables.sweeps().removeAll(tables.table(namespace), namespace, version, oneByOne);
    }
  }

  private void forgetNotes(Namespace namespace) throws SQLException {
    tables.sweeps().cancel(namespace);
    tables.mismatches().cleared(namespace);
    tables.incomplete().remove(namespace);
    typed.ifPresent(it -> it.dropped(namespace));
  }

  /**
   * Drops the table. Empties it instead if it is in use, or if users have attached something to it,
   * such as a view. A later collection of the same name then reuses the table.
   */
  private void remove(
      Namespace namespace, String version, RowsOneByOne oneByOne, boolean isReplacedByRename)
      throws SQLException {
    tables.close(namespace);
    Optional<String> name = tables.nameOf(namespace);
    if (name.isEmpty()) {
      return;
    }
    dropRelated(namespace, name.get(), version);
    List<String> attached = new ArrayList<>(definitions.reasonsToKeep(namespace, name.get()));
    if (isReplacedByRename
        && hasOlderNames(namespace, name.get())
        && tables.hasOwnColumns(namespace)) {
      attached.add("its names, which queries use");
    }
    if (isReplacedByRename
        && attached.isEmpty()
        && typed.isPresent()
        && tables.hasOwnColumns(namespace)) {
      if (typed.get().columns(name.get()).stream().anyMatch(FieldColumn::isUsers)) {
        attached.add("the types of its columns");
      } else {
        typed.get().declaredColumns().replacing(name.get());
      }
    }
    if (attached.isEmpty()) {
      Optional<Refusal> refusal =
          isReplacedByRename
              ? postponed.exclusive().attempt(name.get(), postponed.dropSql(name.get()))
              : postponed.dropNowOrLater(name.get());
      if (refusal.isEmpty()) {
        forget(new TableOwner(namespace, name.get(), Optional.empty()));
        return;
      }
      attached.add(refusal.get().reason());
    }
    LOG.info(
        "{}: collection {} was dropped, replaced or renamed. Millrace deletes the rows of table {} and keeps the table, because of: {}",
        database,
        namespace,
        name.get(),
        shown(attached));
    tables.rows(name.get(), definitions.columns(name.get())).delete(namespace, version, oneByOne);
  }

  /** Whether a table whose drop was postponed is still unused, so that it can be dropped now. */
  boolean isLeftOver(TableOwner owner, CopyState collections) throws SQLException {
    CollectionCopy copy = collections.collections().get(owner.namespace());
    if ((copy != null && (copy.isPending() || copy.status() == CollectionCopy.Status.DONE))
        || hasRows(owner.parent())
        || hasRows(owner.table())) {
      return false;
    }
    if (!owner.isChildTable()) {
      return definitions.reasonsToKeep(owner.namespace(), owner.table()).isEmpty();
    }
    List<String> own = new ArrayList<>(List.of(ChildTables.PARENT, ChildTables.POSITION));
    own.addAll(typed.orElseThrow().ownColumns(owner.table()));
    return dialect
        .metadata()
        .reasonsToKeep(connection, owner.namespace(), owner.table(), own)
        .isEmpty();
  }

  private boolean hasRows(String table) throws SQLException {
    return dialect.metadata().exists(connection, table)
        && TableRows.hasRowWhere(connection, dialect.quoted(table), "TRUE");
  }

  /** Removes the records of a table that was dropped. */
  void forget(TableOwner owner) throws SQLException {
    tables.close(owner.namespace());
    new TableNumbers(dialect, connection).remove(owner.table());
    if (typed.isPresent()) {
      typed.get().forget(owner.table());
    }
    if (owner.related().isPresent()) {
      new RelatedTables(dialect, connection).remove(owner.related().get());
    } else {
      names.remove(owner.namespace());
      names.reserve(owner.namespace(), owner.table());
      privateRows.dropped(owner.table());
    }
  }

  private boolean hasOlderNames(Namespace namespace, String table) throws SQLException {
    return !(dialect.isSameName(table, names.configured(namespace))
            || names.isSubstitute(namespace, table))
        || (typed.isPresent() && typed.get().hasOlderNames(namespace, table));
  }

  private void dropRelated(Namespace namespace, String name, String version) throws SQLException {
    if (typed.isPresent() && typed.get().rules(namespace).hasRelatedTables()) {
      if (!dialect.metadata().exists(connection, name)) {
        // A user dropped the table, but its history and child tables still exist. Create it again,
        // because they can be opened only with its definition.
        definitions.create(namespace, name, List.of());
      }
      for (RelatedRows each : typed.get().related(namespace, definitions.shape(name))) {
        each.dropped(version);
        each.close();
      }
    }
  }

  private static String shown(List<String> attached) {
    int more = attached.size() - SHOWN;
    return String.join(", ", attached.subList(0, Math.min(SHOWN, attached.size())))
        + (more > 0 ? ", and %d more".formatted(more) : "");
  }

  /**
   * Moves the rows of a renamed collection to the table for its new name. If the pipeline does not
   * follow that name, the rows still move, but get no more updates.
   *
   * <p>The rename drops any collection that had the new name. If the settings keep that
   * collection's rows, the moved rows are added, and replace those with the same id.
   *
   * <p>A table with attachments, such as views, keeps its name, and its rows are copied. Users
   * expect it to show whichever collection has the old name.
   *
   * @param oneByOne the fallback if a table rejects the copy or removal of all rows at once
   */
  public void rename(TableStep.Rename step, DropAction replaced, RowsOneByOne oneByOne)
      throws SQLException {
    renewTimes(step.from(), step.to(), step.version());
    drop(step.to(), replaced, step.version(), oneByOne, true);
    transferCollection(step.from(), step.to(), step.version(), oneByOne, () -> {});
  }

  /** Whether the collection's table has values that no document could restore. */
  public boolean hasUserValues(Namespace collection) throws SQLException {
    Optional<String> name = tables.nameOf(collection);
    return name.isPresent() && definitions.hasUserValues(name.get());
  }

  /**
   * A {@link #rename} that updates the rows of documents that are in both collections. Deleting
   * such a row would lose the user's values in it, or fail or cascade because of a foreign key.
   *
   * @param isReferenced whether foreign keys refer to the table
   * @param isSweptLater whether a snapshot brings further rows, and removes the stale ones
   */
  public void refill(
      TableStep.Rename step, boolean isReferenced, boolean isSweptLater, RowsOneByOne oneByOne)
      throws SQLException {
    Namespace to = step.to();
    if (tables.nameOf(to).isEmpty() || (tables.nameOf(step.from()).isEmpty() && !isSweptLater)) {
      rename(step, DropAction.REMOVE, oneByOne);
      return;
    }
    renewTimes(step.from(), to, step.version());
    forgetNotes(to);
    tables.close(to);
    Task afterCopy = () -> {};
    if (!isSweptLater) {
      String name = tables.nameOf(to).orElseThrow();
      dropRelated(to, name, step.version());
      SavedUserValues values =
          new SavedUserValues(dialect, connection, name, names.unused("millrace_own_values"));
      if (isReferenced) {
        // A row that stays may refer to a stale row of this table until the copy has updated it.
        afterCopy = () -> deleteMissing(step, oneByOne);
      } else if (values.areNeeded(definitions.fieldsOf(name))) {
        values.save(definitions.fieldsOf(name));
        tables.rows(name, definitions.columns(name)).delete(to, step.version(), oneByOne);
        afterCopy = () -> values.restore(definitions.fieldsOf(name));
      } else {
        deleteMissing(step, oneByOne);
      }
    }
    transferCollection(step.from(), to, step.version(), oneByOne, afterCopy);
  }

  /** Deletes the rows of the replaced collection whose ids the renamed one lacks. */
  private void deleteMissing(TableStep.Rename step, RowsOneByOne oneByOne) throws SQLException {
    if (tables.awaitsRecreation(step.from())) {
      tables.table(step.from());
    }
    String name = tables.nameOf(step.to()).orElseThrow();
    String missing =
        "NOT EXISTS (SELECT 1 FROM %s AS millrace_new WHERE millrace_new.id = %s.id %s)"
            .formatted(
                dialect.quoted(tables.nameOf(step.from()).orElseThrow()),
                dialect.quoted(name),
                KeyRanges.ROW_BY_ROW);
    String delete = "DELETE FROM %s WHERE %s".formatted(dialect.quoted(name), missing);
    tables
        .rows(name, definitions.columns(name))
        .remove(ranges -> ranges.execute(delete), missing, step.to(), step.version(), oneByOne);
  }

  /**
   * Raises {@code changed_at} in the arriving rows that readers of the replaced table would take
   * for known. After {@code $out} there are usually none, because all its rows are newer.
   */
  private void renewTimes(Namespace from, Namespace to, String version) throws SQLException {
    Optional<String> arriving = tables.nameOf(from);
    Optional<String> replaced = tables.nameOf(to);
    if (typed.isEmpty()
        || arriving.isEmpty()
        || replaced.isEmpty()
        || RowTimes.latest(connection, dialect, arriving.get()).isEmpty()) {
      return;
    }
    long now = tables.clock().of(version);
    long known = RowTimes.latest(connection, dialect, replaced.get()).orElse(now);
    new KeyRanges(connection, dialect, arriving.get())
        .execute(
            "UPDATE %s SET changed_at = %s WHERE changed_at <= %s"
                .formatted(
                    dialect.quoted(arriving.get()),
                    dialect.dml().changeTime(now),
                    dialect.dml().changeTime(known)));
  }

  private void transferCollection(
      Namespace from, Namespace to, String version, RowsOneByOne oneByOne, Task afterCopy)
      throws SQLException {
    tables.sweeps().cancel(from);
    tables.mismatches().renamed(from, to);
    typed.ifPresent(it -> it.dropped(from));
    Optional<String> arriving = tables.nameOf(from);
    if (arriving.isEmpty()) {
      return;
    }
    if (tables.awaitsRecreation(from)) {
      tables.table(from);
    }
    tables.close(from);
    if (typed.isEmpty()) {
      renameOrCopyTable(arriving.get(), from, to, version, oneByOne, afterCopy);
      return;
    }
    tables.close(to);
    typed
        .get()
        .withoutHistory(
            to, () -> renameOrCopyTable(arriving.get(), from, to, version, oneByOne, afterCopy));
    tables.close(to);
    if (typed.get().hasHistory(to)) {
      typed
          .get()
          .recordRenameInHistory(to, definitions.shape(tables.nameOf(to).orElseThrow()), version);
    }
  }

  private void renameOrCopyTable(
      String name,
      Namespace from,
      Namespace to,
      String version,
      RowsOneByOne oneByOne,
      Task afterCopy)
      throws SQLException {
    if (tables.nameOf(to).isPresent() || !move(name, from, to, version)) {
      if (typed.isPresent()) {
        // This recovers the table's columns if their records were lost.
        typed.get().open(from, name);
      }
      TableShape arrived = definitions.shape(name);
      Table target = tables.table(to);
      if (typed.isPresent()) {
        Table.Typed source = typed.get().open(from, arrived.name());
        target = withColumnsOf(source.columns(), target, to);
        source.review().copied(source.columns(), target.columns());
      }
      Optional<OriginalValues> originals =
          typed.isPresent()
              ? Optional.of(
                  typed.get().declaredColumns().originalValues(to, arrived, target.shape()))
              : Optional.empty();
      new TableRows(connection, dialect, arrived, tables.skippedWrites())
          .copy(to, target.shape(), originals, oneByOne);
      if (keepsChildRows(from, to)) {
        copyChildRows(from, arrived, to, target.shape());
      }
      afterCopy.run();
      remove(from, version, oneByOne, false);
    }
    Optional.ofNullable(tables.incomplete().remove(from))
        .ifPresent(reason -> tables.markIncomplete(to, reason));
    if (typed.isPresent()) {
      if (!typed.get().rules(from).equals(typed.get().rules(to))) {
        tables.markIncomplete(to, "its rows come from %s, which has other columns".formatted(from));
      } else if (!typed.get().rules(to).childTables().isEmpty()) {
        tables.markIncomplete(to, "its child tables lack the rows of %s".formatted(from));
      }
      if (typed.get().rules(to).hasRelatedTables()) {
        tables.table(to).replaced(version);
      }
    }
  }

  /** Whether child rows must be copied, because no snapshot can restore those of kept rows. */
  private boolean keepsChildRows(Namespace from, Namespace to) {
    return config.keepsRows()
        && typed.isPresent()
        && !Collections.disjoint(
            typed.get().rules(from).childTables(), typed.get().rules(to).childTables());
  }

  private void copyChildRows(Namespace from, TableShape source, Namespace to, TableShape target)
      throws SQLException {
    tables.close(to);
    for (RelatedRows arrived : typed.orElseThrow().related(from, source)) {
      for (RelatedRows each : typed.orElseThrow().related(to, target)) {
        if (each instanceof ChildTables children && arrived instanceof ChildTables others) {
          children.copyFrom(others);
        }
        each.close();
      }
      arrived.close();
    }
  }

  private Table withColumnsOf(TableColumns source, Table table, Namespace to) throws SQLException {
    Table target =
        tables.withTypes(
            table, to, ColumnPlanner.firstTypesLike(table.columns(), source), List.of());
    ColumnPlan plan = typed.orElseThrow().planLike(target.columns(), source);
    // Add the columns at once, unless their lock would block readers during a long copy of rows. A
    // table without columns for fields is new, so it has no readers to block.
    if (plan.isEmpty() || target.columns().isEmpty() || !wouldKeepReadersOut(source.name())) {
      return tables.withColumns(target, to, plan, List.of());
    }
    tables.close(to);
    typed.orElseThrow().addLater(target.columns(), plan);
    return tables.table(to);
  }

  /** Whether readers would notice a lock that is held while this table is copied. */
  private boolean wouldKeepReadersOut(String table) throws SQLException {
    return dialect.locks().ddlBlocksReaders()
        && Queries.any(
            connection,
            "SELECT 1 FROM %s LIMIT 1 OFFSET %s".formatted(dialect.quoted(table), MANY_ROWS));
  }

  /**
   * Renames the table to match its collection's new name.
   *
   * @return false if the table must keep its name, or a table of the new name exists
   */
  private boolean move(String name, Namespace from, Namespace to, String version)
      throws SQLException {
    names.remove(from);
    String next = names.freeOfOthers(to);
    if (dialect.isSameName(next, name)) {
      // Keep the table's name. The new one differs at most in case, and a database that ignores
      // case would reject that rename.
      names.add(to, name);
      return true;
    }
    if (!dialect.metadata().exists(connection, next)
        && typed.map(it -> it.haveSameColumns(from, to)).orElse(true)
        && definitions.attachments(name).isEmpty()
        && !keepsChildRows(from, to)
        && tryRenameTable(name, next, from, version)) {
      if (typed.isPresent()) {
        typed.get().rename(name, next);
      }
      tables.assign(to, next);
      names.reserve(from, name);
      privateRows.renamed(name, next);
      new TableNumbers(dialect, connection).rename(name, next);
      return true;
    }
    names.add(from, name);
    tables.createOrAdopt(to, next, List.of());
    return false;
  }

  private boolean tryRenameTable(String name, String next, Namespace from, String version)
      throws SQLException {
    dropRelated(from, name, version);
    Optional<Refusal> refusal =
        postponed
            .exclusive()
            .attempt(name, List.of(dialect.ddl().renameTableSql(name, next)), RENAME_WAIT);
    refusal.ifPresent(it ->
        LOG.info(
            "{}: Millrace copies the rows of table {} to table {} instead of renaming it, because {}",
            database,
            name,
            next,
            it.reason()));
    return refusal.isEmpty();
  }
}
