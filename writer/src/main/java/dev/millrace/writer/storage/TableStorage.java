package dev.millrace.writer.storage;

import dev.millrace.internal.Internal;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.ProgressCheck;
import dev.millrace.table.TableView;
import dev.millrace.writer.storage.internal.NativeStorage;
import dev.millrace.writer.storage.internal.RemovableStorage;
import dev.millrace.writer.storage.internal.SharedStorage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The operations on tables that a target without transactions must implement. A row has a key, a
 * document, and a <em>version</em>: a text that sorts in the order of the changes in the source.
 * The caller is Millrace's table writer ("the writer"). The writer chooses table names, and handles
 * drops, renames, snapshots, dead letters, failing tables and failover to a new leader (the
 * Millrace instance that runs the pipeline). It keeps its own state in tables whose names begin
 * with {@code millrace_}.
 *
 * <p>A change must be durable when its method returns. After a crash, the last changes arrive
 * again, so every method must be harmless if it runs twice. One thread at a time calls the methods,
 * and calls do not overlap or nest. There are two exceptions, both under the storage's control:
 * {@link #runTogether} and {@link RowBatch#rejectNow} call back into the storage. Any thread may
 * call {@link #close}.
 *
 * <p>A method may throw any exception. The writer repeats the call, and then reconnects by opening
 * a new instance of this interface. If the error still persists, the writer treats a document or
 * the table as its cause. A {@link dev.millrace.model.MillraceException} skips these steps: its
 * {@link dev.millrace.model.Failure} says whether to reconnect or stop, and an attached {@link
 * Blame} limits the error to one table.
 */
public interface TableStorage extends AutoCloseable {
  /** The names of all tables. */
  Set<String> listTables() throws Exception;

  /**
   * Creates a table, unless it exists. The writer calls it for each table before it first writes to
   * that table through this instance.
   */
  void createTable(String table) throws Exception;

  /** As {@link #createTable(String)}, if the writer knows the collection that the table is for. */
  default void createTable(String table, Namespace collection) throws Exception {
    createTable(table);
  }

  /** Drops a table, if it exists. */
  void dropTable(String table) throws Exception;

  /**
   * Gives an existing table an unused name. After a crash, the table must exist under either the
   * old or the new name, and not both.
   */
  void renameTable(String from, String to) throws Exception;

  /**
   * Stores and deletes rows, not necessarily atomically. Must fail if the table is missing.
   *
   * <p>An existing row may be replaced or deleted only if {@link RowBatch#replaces} returns true
   * for its version. Otherwise the storage must skip that change without an error. This check keeps
   * a repeated change from undoing a newer one, and a former leader from overwriting the state that
   * a newer leader has stored.
   */
  void writeRows(String table, RowBatch batch) throws Exception;

  /**
   * Returns a page of keys in any fixed order, without those of rows that are marked as deleted.
   *
   * @param after the last key of the previous page, which may be deleted by now; null to begin
   * @param limit the page size; only the last page has fewer keys
   */
  List<String> readKeys(String table, @Nullable String after, int limit) throws Exception;

  /**
   * Reads the rows with these keys, and passes each to the callback {@code rows}, in any order.
   * Skips rows that do not exist or are marked as deleted.
   */
  void readRows(String table, Collection<String> keys, TableView.Shown rows) throws Exception;

  /** Closes the connections. This should also abort a call that another thread is running. */
  @Override
  default void close() {}

  /**
   * Returns the name of the target for messages, such as its address. It must contain no secret.
   */
  default String name() {
    return "the target";
  }

  /**
   * Returns the prefix of the error codes that the writer reports for this target. A target that
   * overrides it must describe its codes in a {@code CodeSection}, the service through which a
   * module documents its error codes.
   */
  default String codePrefix() {
    return "MR-TABLES";
  }

  /**
   * Converts any text to a name that a table can have. By default, the name has at most 60
   * characters, and only a to z, digits and underscores. If two collections would get the same
   * name, the writer chooses a different name for the second.
   */
  default String tableName(String wanted) {
    String plain = wanted.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
    return TableEntry.shortened(plain, wanted, 60);
  }

  /**
   * Returns the maximum length of a row key in bytes of UTF-8. The writer replaces a longer key by
   * its hash. The limit must be at least 80, so that the hash fits.
   */
  default int maxKeyBytes() {
    return 500;
  }

  /**
   * Removes the {@link StaleRows} after a snapshot or a drop. With soft deletes, it marks them as
   * deleted, as {@link #writeRows} does for a delete. Override it if the storage can select these
   * rows efficiently.
   *
   * @return false if the storage does not implement this. The writer then reads all rows to find
   *     the stale ones
   */
  default boolean removeStaleRows(String table, StaleRows stale) throws Exception {
    return false;
  }

  /**
   * Passes the keys of the stale rows to {@code keys}. Before the writer removes any of these rows,
   * it looks some keys up in MongoDB, to confirm that their documents no longer exist.
   *
   * @return false if the storage does not implement this. The writer then reads all rows to find
   *     the stale ones
   */
  default boolean readStaleKeys(String table, StaleRows stale, Consumer<String> keys)
      throws Exception {
    return false;
  }

  /**
   * Returns a predicate that tests whether a table of a given name exists. Override it if {@link
   * #listTables} is expensive, or needs further privileges. The predicate may throw {@link
   * dev.millrace.model.MillraceException}.
   */
  default Predicate<String> existingTables() throws Exception {
    return listTables()::contains;
  }

  /**
   * Whether another program has put a table of its own in place of this one. When the pipeline
   * starts, the writer calls this for each existing table of the pipeline, and takes a new snapshot
   * of those that were replaced.
   */
  default boolean isReplaced(String table) {
    return false;
  }

  /**
   * Whether the storage supports {@link #renameTable}. If not, the writer handles the rename of a
   * collection from A to B by copying the rows of A's table to B's table, through {@link
   * #userTables}. If a collection B existed before, and the settings keep the rows of dropped
   * collections, B's table then holds both its old rows and the copied rows.
   */
  default boolean canRenameTables() {
    return true;
  }

  /**
   * Returns a sentence for messages, without a final full stop. It explains how to give existing
   * tables the names that the settings ask for.
   */
  default String renamingAdvice() {
    return "To use the new names, fill a new place with another pipeline";
  }

  /**
   * Called when this Millrace process has become the leader, before it writes to any collection's
   * table. Override it if the storage can fence former leaders, so that their delayed writes fail.
   *
   * @param requireTerm a check that throws if another leader has taken over. It reads the
   *     {@linkplain dev.millrace.sink.Sink#fence term} from this storage
   */
  default void takeOver(Runnable requireTerm) {}

  /**
   * Called when a new snapshot of the table's collection begins. Each document's row will get at
   * least this version.
   */
  default void beginSnapshot(String table, String version) {}

  /**
   * Called when a snapshot is complete, after the writer has removed the rows whose documents the
   * snapshot did not find.
   *
   * @return true if the storage has rebuilt the table with new columns. The writer then resets the
   *     counts from {@link RowBatch#reportMissingValues}
   */
  default boolean endSnapshot(String table, String version) {
    return false;
  }

  /**
   * Returns how long the pipeline may collect changes between two batches, for a target in which
   * each write is costly. A full batch, a snapshot or a stop ends the wait.
   */
  default Duration batchInterval() {
    return Duration.ZERO;
  }

  /**
   * Makes all written rows visible to queries. The writer calls it before it stores a commit point,
   * which tells readers up to which time the tables are consistent.
   */
  default void makeVisible() throws Exception {}

  /**
   * Runs the writes of a batch, one for each table. The writes are not thread-safe. An override may
   * overlap them only as {@link Turns} does: one write runs at a time, and lets another run while
   * it waits for the server. The writes throw no exception.
   */
  default void runTogether(List<Runnable> writes) {
    writes.forEach(Runnable::run);
  }

  /**
   * Whether a table still has all its rows after this failure. That is so if a privilege was
   * missing, for example. Once the table works again, it then needs only the changes that it has
   * missed, and no new snapshot.
   */
  default boolean leavesRowsIntact(Failure failure) {
    return false;
  }

  /**
   * Returns the storage's own way of storing the writer's state. If empty, the writer stores its
   * state as ordinary rows.
   */
  default Optional<Records> records() {
    return Optional.empty();
  }

  /**
   * Returns the operations on tables that users have created or customized; empty if the storage
   * does not support such tables. The writer preserves their definitions when a collection is
   * dropped or renamed.
   */
  default Optional<UserTables> userTables() {
    return Optional.empty();
  }

  /** If empty, a slow batch counts as advancing while calls of the storage succeed. */
  @Internal
  default Optional<ProgressCheck> progressCheck() {
    return Optional.empty();
  }

  @Internal
  default Optional<SharedStorage> sharing() {
    return Optional.empty();
  }

  @Internal
  default Optional<RemovableStorage> removal() {
    return Optional.empty();
  }

  @Internal
  default Optional<NativeStorage> formats() {
    return Optional.empty();
  }

  /** Names, for messages, a setting that keeps the tables of two pipelines apart. */
  @Internal
  default String otherPlace() {
    return "another target";
  }
}
