package dev.millrace.targets.iceberg.table;

import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;

/**
 * The properties that Millrace gives its tables. Unlike a snapshot's summary, they survive expiry.
 */
public enum TableLabel {
  PIPELINE,
  /**
   * A random id of the table's contents. If a refill copies the rows into another table, that table
   * gets this id.
   */
  ID,
  /** See {@link #firstId}. */
  FIRST_ID,
  /** The name that Millrace gave the table. */
  NAME,
  COLLECTION,
  /** Which field each column holds; see {@link RowFormat}. */
  COLUMNS,
  /**
   * The columns that partitions or the sort order have yet to leave; see {@link RetiredColumns}.
   */
  RETIRED,
  /**
   * Set with a column that older rows lack, so that a crash cannot lose the need for a snapshot.
   */
  UNFILLED,
  /**
   * The id of the last {@code PendingCommit} that was applied. Snapshots have it in their summary.
   */
  COMMIT,
  /** The {@code RowIndex.checksum} after that commit. */
  CHECKSUM,
  /** When the last complete pass of {@code Erasure} began that had files to rewrite. */
  ERASED,
  /** See {@link #createdMillis}. */
  CREATED,
  /** Set by the commit that empties a table which has lost its collection. */
  DROPPED;

  /**
   * Gives a new snapshot with unchanged rows the {@link #COMMIT} of the current one. After another
   * program's snapshot that is empty, so the rows are still checked.
   */
  public static <T extends SnapshotUpdate<T>> T withSameRows(T update, Table table) {
    Snapshot current = table.currentSnapshot();
    return update.set(
        COMMIT.key(), current == null ? "" : current.summary().getOrDefault(COMMIT.key(), ""));
  }

  /** Gives the table to a pipeline. Its former owner notices the new id. */
  public static UpdateProperties handOver(UpdateProperties labels, Table table, String pipeline) {
    return labels
        .set(FIRST_ID.key(), firstId(table))
        .set(ID.key(), IcebergNames.randomId())
        .set(PIPELINE.key(), pipeline);
  }

  /** The {@link #ID} at the table's creation. It is in the names of its folder and its files. */
  public static String firstId(Table table) {
    return table.properties().getOrDefault(FIRST_ID.key(), ID.of(table));
  }

  /**
   * When the table got its first columns, which tells the oldest among the tables of several
   * databases. It is 0 if that was not recorded, as by earlier releases.
   */
  public static long createdMillis(Table table) {
    if (CREATED.of(table).matches("\\d{1,18}")) {
      return Long.parseLong(CREATED.of(table));
    }
    return new RowFormat(table).columns().isEmpty() && table instanceof HasTableOperations it
        ? it.operations().current().lastUpdatedMillis()
        : 0;
  }

  /** Stores {@link #createdMillis} in the transaction that adds columns to the table. */
  static void noteCreation(Transaction transaction, Table table) {
    if (CREATED.of(table).isEmpty()) {
      transaction
          .updateProperties()
          .set(CREATED.key(), Long.toString(createdMillis(table)))
          .commit();
    }
  }

  /** Whether a drop has emptied the table, and no collection has used it since. */
  public static boolean hasLostCollection(Table table) {
    return !DROPPED.of(table).isEmpty() && COLLECTION.of(table).isEmpty();
  }

  /** The table's owner, unless it is this pipeline. A user's copy of a table has none. */
  public static Optional<String> otherOwner(String name, Table table, String ownPipeline) {
    return Optional.of(PIPELINE.of(table))
        .filter(it -> !it.isEmpty() && !it.equals(ownPipeline) && NAME.of(table).equals(name));
  }

  public String key() {
    return "millrace." + name().toLowerCase(Locale.ROOT);
  }

  /** Returns the value; empty if the table has none. */
  public String of(Table table) {
    return table.properties().getOrDefault(key(), "");
  }

  /** The collection that the table's label names; none for a table of Millrace's own records. */
  public static List<Namespace> collectionOf(Table table) {
    String label = COLLECTION.of(table);
    return label.contains(".") ? List.of(Namespace.parse(label)) : List.of();
  }
}
