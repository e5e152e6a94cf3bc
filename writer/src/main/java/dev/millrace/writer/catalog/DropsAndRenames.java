package dev.millrace.writer.catalog;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Owners;
import dev.millrace.table.TableOptions;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.writer.rows.RowWrites;
import dev.millrace.writer.storage.StaleRows;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.TableStorage;
import dev.millrace.writer.storage.UserTables;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Drops and renames tables without a transaction. Each drop or rename, called a <em>step</em>, is
 * first recorded in the collection's stored {@link TableEntry}. If a crash interrupts the step, the
 * next start of the same pipeline completes it. Another pipeline completes the step only if it has
 * taken one of its tables over. If any pipeline could do so, it might drop or rename a new table
 * that the first pipeline has meanwhile created under the same name.
 *
 * <p>If a step fails, the whole batch fails, because no row may be written to that table until the
 * step is complete. The pipeline does not just suspend the collection and continue.
 *
 * <p>Each row stores the version of its last change. The parameter {@code version} is that of the
 * drop or rename.
 */
public final class DropsAndRenames {
  private final StorageCalls calls;
  private final TableOptions options;
  private final TableEntries entries;
  private final TableCatalog catalog;
  private final RowWrites rows;

  /** The tables that users have created or customized. Millrace never drops such a table. */
  private final Optional<UserTables> userTables;

  public DropsAndRenames(
      StorageCalls calls,
      TableOptions options,
      TableEntries entries,
      TableCatalog catalog,
      RowWrites rows) {
    this.calls = calls;
    this.options = options;
    this.entries = entries;
    this.catalog = catalog;
    this.rows = rows;
    this.userTables = calls.storage().userTables();
  }

  /** Completes the interrupted drops and renames, except in other pipelines' tables. */
  public void finishOwnSteps(Owners owners) {
    Map<Namespace, TableEntry> own = entries.all();
    own.keySet().removeIf(owners::isForeign);
    own.forEach(this::finishStep);
  }

  /** Completes the drop or rename that a former pipeline of this collection has left unfinished. */
  public void finishInheritedSteps(Namespace collection) {
    if (!entries.pendingOnTableOf(collection).isEmpty()) {
      // That pipeline may have completed it since the last read.
      entries.read().pendingOnTableOf(collection).forEach(this::finishStep);
    }
  }

  private void finishStep(Namespace collection, TableEntry entry) {
    if (entry.isDropping()) {
      remove(collection);
    } else if (!entry.movingFrom().isEmpty()) {
      finishRename(collection, entry);
    }
  }

  /**
   * Applies the drop of a collection to its table.
   *
   * @param action whether to leave the rows unchanged, mark them as deleted, or remove them
   */
  public void drop(Namespace collection, DropAction action, String version) {
    finishInheritedSteps(collection);
    if (action == DropAction.KEEP || entries.of(collection).isEmpty()) {
      return;
    }
    if (action == DropAction.MARK) {
      // Reset the collection's counts of values that did not fit their columns. Then mark all rows
      // up to and including this version as deleted.
      rows.missingValues().forget(collection);
      rows.remove(collection, catalog.open(collection), new StaleRows(version, true, Set.of()));
    } else {
      remove(collection);
    }
  }

  /** Drops the table, or only empties it if a user has created or customized it. */
  private void remove(Namespace collection) {
    catalog.close(collection);
    rows.missingValues().forget(collection);
    entries
        .of(collection)
        .ifPresent(entry -> {
          String table = entry.table();
          entries.put(collection, entry.dropping());
          userTables
              .filter(it -> it.contains(table))
              .ifPresentOrElse(it -> it.empty(table), () -> calls.dropTable(table));
          entries.remove(collection);
        });
  }

  /**
   * Applies the rename of a collection to its table. If the rename replaces a collection whose rows
   * must be kept, the table of the replaced collection gets another name.
   *
   * <p>After a restart, a rename and the changes before it can arrive again. These changes recreate
   * the old table, which is then dropped (except with {@code on_drop: keep}), because the renamed
   * table already contains these changes.
   *
   * @param onReplaced what happens to the rows of the collection that was named {@code to} until
   *     now
   * @param isSweptLater whether a snapshot of {@code to} follows, and removes the stale rows. A
   *     user's table keeps its rows until then, because they can have values of the user's
   */
  public void rename(
      Namespace from, Namespace to, DropAction onReplaced, boolean isSweptLater, String version) {
    finishInheritedSteps(from);
    finishInheritedSteps(to);
    if (entries.of(to).filter(it -> it.renameVersion().compareTo(version) >= 0).isPresent()) {
      // This rename, or a later rename to the same name, has already been applied.
      if (DropAction.of(options, from) != DropAction.KEEP) {
        remove(from);
      }
      return;
    }
    Optional<String> oldTable = entries.tableOf(from);
    if (oldTable.isPresent() && !calls.storage().canRenameTables()) {
      requireNoUnrelatedRows(from, to);
      renameByCopying(from, to, onReplaced, isSweptLater, version);
      return;
    }
    if (oldTable.isPresent() && hasUserTable(to) && calls.existingTables().test(oldTable.get())) {
      renameByCopying(from, to, onReplaced, isSweptLater, version);
      return;
    }
    if (oldTable.isEmpty() && isSweptLater && hasUserTable(to)) {
      rows.missingValues().forget(to);
      return;
    }
    drop(to, onReplaced, version);
    if (oldTable.isEmpty()) {
      return;
    }
    catalog.close(from);
    Optional<String> replacedTable = entries.tableOf(to);
    // Take the name of the replaced collection's table if drop() has kept that table. If there is
    // no such table, claim() reserves an unused name.
    String newTable = replacedTable.orElseGet(() -> catalog.claim(to));
    Predicate<String> tableExists = calls.existingTables();
    if (replacedTable.isEmpty() && tableExists.test(newTable)) {
      throw nameIsTaken(from, to, newTable);
    }
    TableEntry moving = TableEntry.moving(newTable, version, oldTable.get());
    if (tableExists.test(newTable) && !tableExists.test(moving.movingFrom())) {
      // Another program has dropped the table that should be renamed. Still move the table that has
      // the new name out of the way, or its rows would appear to belong to the renamed collection.
      setAside(to, moving, tableExists);
    }
    renameTable(to, moving);
  }

  /**
   * Throws if {@code to} has no table yet, and a table with rows already has the name that its
   * table would get.
   */
  private void requireNoUnrelatedRows(Namespace from, Namespace to) {
    entries.reloadNames();
    String table = entries.presentOrFreeName(to);
    if (entries.of(to).isEmpty() && calls.existingTables().test(table) && !calls.isEmpty(table)) {
      throw nameIsTaken(from, to, table);
    }
  }

  private MillraceException nameIsTaken(Namespace from, Namespace to, String table) {
    return Failure.fatal(
        calls.errorCode("TABLE"),
        "collection %s was renamed to %s, but %s already has a table %s that does not belong to it. Rename that table, then run `millrace restart`"
            .formatted(from, to, calls.storage().name(), table));
  }

  /**
   * Whether the collection's table was created or customized by a user. If the collection has no
   * table yet, the result is true if a user has prepared an empty table under the name that its
   * table would get.
   */
  private boolean hasUserTable(Namespace collection) {
    entries.reloadNames();
    String table = entries.presentOrFreeName(collection);
    return userTables.filter(it -> it.contains(table)).isPresent()
        && (entries.of(collection).isPresent() || calls.isEmpty(table));
  }

  /**
   * Applies a rename by copying the rows to the table of {@code to}. This is needed if the storage
   * cannot rename tables, or if a user has defined that table and its definition must be preserved.
   * The table of {@code from} stays until all rows are copied, so a restart can copy them again.
   *
   * <p>If the rows of the replaced collection must be kept, their table is renamed, and a new table
   * with the same definition receives the copied rows. If the storage cannot rename tables, the old
   * rows and the copied rows share one table.
   */
  private void renameByCopying(
      Namespace from, Namespace to, DropAction onReplaced, boolean isSweptLater, String version) {
    UserTables tables = userTables.orElseThrow();
    String source = catalog.open(from);
    String table = catalog.open(to);
    rows.missingValues().forget(to);
    if (onReplaced == DropAction.REMOVE || !calls.storage().canRenameTables()) {
      tables.readForCopy(source, table, version, page -> rows.write(to, table, page));
      if (onReplaced != DropAction.KEEP && !isSweptLater) {
        // The copied documents have the rename's version, so the rows with a lower version are
        // left over from the replaced collection, or are already marked as deleted.
        rows.remove(to, table, new StaleRows(version, false, Set.of()));
      }
      entries.put(to, TableEntry.of(table, version));
    } else {
      String newTable =
          calls.storage().tableName("millrace_refill_%s_%s".formatted(version, table));
      drop(to, onReplaced, version);
      tables.createLike(table, newTable);
      calls.createTable(newTable);
      tables.readForCopy(source, newTable, version, page -> rows.write(to, newTable, page));
      renameTable(to, TableEntry.moving(table, version, newTable));
    }
    remove(from);
  }

  /**
   * Records the rename of a table, and then performs it.
   *
   * @param moving an entry with the old name in {@code movingFrom()} and the new name in {@code
   *     table()}
   */
  private void renameTable(Namespace to, TableEntry moving) {
    catalog.close(to);
    entries.put(to, moving);
    finishRename(to, moving);
  }

  /** Completes a recorded rename. It is safe to call this again after a crash at any point. */
  private void finishRename(Namespace to, TableEntry moving) {
    Predicate<String> tableExists = calls.existingTables();
    if (tableExists.test(moving.movingFrom())) {
      if (tableExists.test(moving.table())) {
        setAside(to, moving, tableExists);
      }
      calls.renameTable(moving.movingFrom(), moving.table());
    }
    entries
        .all()
        .forEach((collection, entry) -> {
          if (!collection.equals(to) && entry.table().equals(moving.movingFrom())) {
            entries.remove(collection);
          }
        });
    entries.put(to, moving.moved());
  }

  /** Renames the table of a replaced collection, which frees its name and keeps its rows. */
  private void setAside(Namespace collection, TableEntry moving, Predicate<String> tableExists) {
    TableStorage storage = calls.storage();
    String aside =
        storage.tableName("%s_until_%s".formatted(moving.table(), moving.renameVersion()));
    while (tableExists.test(aside)) {
      aside = storage.tableName("_" + aside);
    }
    calls.renameTable(moving.table(), aside);
    Warning.of(
            "MR-ROWS-KEPT",
            "{collection}: another collection has this name now. The rows of the former collection are kept in table {table}",
            collection,
            aside)
        .log(DropsAndRenames.class);
  }
}
