package dev.millrace.table;

import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * One operation of a batch on the target's tables. Steps are applied in order.
 *
 * <p>A step leaves rows of a newer {@linkplain RowVersion version} unchanged. The exceptions are
 * drops, renames, and refreshed documents (see {@code Rows}).
 */
public sealed interface TableStep {
  /**
   * Consecutive changes of documents, by collection and row key. Only the last state of each
   * document is kept, because readers cannot see the middle of a transaction. That state is a
   * {@code Put} (written), {@code Gone} (deleted), {@code Marked} (soft-deleted, with its last
   * contents) or {@code Misfit} (rejected).
   *
   * @param renewed the keys of documents that were read again from the source (refreshed), whose
   *     existing rows are removed before the write
   * @param softDeletes whether a deleted document's row stays, marked as deleted. If this step both
   *     writes and deletes a document, the row then gets the written contents.
   * @param retried keys whose only change here is the automatic retry of a dead letter
   */
  record Rows(
      Map<Namespace, Map<String, Row>> byNamespace,
      Map<Namespace, Set<String>> renewed,
      boolean softDeletes,
      Map<Namespace, Set<String>> retried)
      implements TableStep {
    /** Creates a step without retries of dead letters. */
    public Rows(
        Map<Namespace, Map<String, Row>> byNamespace,
        Map<Namespace, Set<String>> renewed,
        boolean softDeletes) {
      this(byNamespace, renewed, softDeletes, new HashMap<>());
    }

    Rows(boolean softDeletes) {
      this(new HashMap<>(), new HashMap<>(), softDeletes);
    }

    /**
     * Adds a refreshed row, which replaces the document's existing row whatever its version is.
     *
     * @param isRetry whether the document was read again to retry its dead letter automatically
     * @return the number of bytes by which the step has grown
     */
    long renew(Namespace namespace, String key, Row row, boolean isRetry) {
      renewed.computeIfAbsent(namespace, any -> new HashSet<>()).add(key);
      Map<String, Row> rows = byNamespace.computeIfAbsent(namespace, any -> new LinkedHashMap<>());
      Row existing = rows.get(key);
      Row next = softDeletes && existing != null ? withSoftDelete(existing, row) : row;
      rows.put(key, next);
      if (existing != null) {
        changedAgain(namespace, key);
      } else if (isRetry) {
        retried.computeIfAbsent(namespace, any -> new HashSet<>()).add(key);
      }
      return ROW_BYTES + key.length() + bytes(next) - (existing == null ? 0 : bytes(existing));
    }

    /**
     * Adds a row, unless this step already has a newer one for the document.
     *
     * @return the number of bytes by which the step has grown
     */
    long put(Namespace namespace, String key, Row row) {
      Map<String, Row> rows = byNamespace.computeIfAbsent(namespace, any -> new LinkedHashMap<>());
      Row existing = rows.get(key);
      if (existing == null) {
        rows.put(key, row);
        return ROW_BYTES + key.length() + bytes(row);
      }
      changedAgain(namespace, key);
      if (existing.version().compareTo(row.version()) > 0) {
        return 0;
      }
      Row next = softDeletes ? withSoftDelete(existing, row) : row;
      rows.put(key, next);
      return bytes(next) - bytes(existing);
    }

    /**
     * Removes the key from {@code retried}, because the document has another change in this step.
     * If the target rejects the document again, its dead letter must get that change's version.
     * With its old version, the {@code Sweep} at the end of a snapshot would remove the dead letter
     * as outdated.
     */
    private void changedAgain(Namespace namespace, String key) {
      Set<String> keys = retried.get(namespace);
      if (keys != null) {
        keys.remove(key);
      }
    }

    /** Whether this step already has a row for the document. */
    boolean has(Namespace namespace, String key) {
      Map<String, Row> rows = byNamespace.get(namespace);
      return rows != null && rows.containsKey(key);
    }

    /**
     * Combines two changes of a document. If {@code next} is a delete and {@code existing} has
     * contents to keep, returns those contents marked as deleted. Otherwise returns {@code next}.
     */
    private static Row withSoftDelete(Row existing, Row next) {
      if (!(next instanceof Row.Gone)) {
        return next;
      }
      return switch (existing) {
        case Row.Put put -> new Row.Marked(next.version(), put.json(), put.fields());
        case Row.Marked marked -> new Row.Marked(next.version(), marked.json(), marked.fields());
        case Row.Gone gone -> next;
        case Row.Misfit rejected -> next;
      };
    }

    private static long bytes(Row row) {
      return switch (row) {
        case Row.Put put -> put.json().length + put.fields().bytes();
        case Row.Marked marked -> marked.json().length + marked.fields().bytes();
        case Row.Gone gone -> 0;
        case Row.Misfit rejected -> rejected.json() == null ? 0 : rejected.json().length;
      };
    }
  }

  /** A collection was created. */
  record Create(Namespace namespace) implements TableStep {}

  /** A collection was dropped. */
  record Drop(Namespace namespace, String version) implements TableStep {}

  /**
   * A collection was renamed.
   *
   * @param keepsRows whether the rows that the target already has for {@code to} must stay, as with
   *     the setting {@code on_drop: keep}
   */
  record Rename(Namespace from, Namespace to, String version, boolean keepsRows)
      implements TableStep {}

  /** A database was dropped. */
  record DropDatabase(String database, String version) implements TableStep {}

  /**
   * A new snapshot of a collection begins. Existing rows stay until the {@code Sweep}; only a table
   * without row versions is emptied now.
   *
   * @param keepsRows whether all rows and dead letters must stay, because the settings keep some
   *     rows whose documents no longer exist
   */
  record Reset(Namespace namespace, String version, boolean keepsRows) implements TableStep {}

  /**
   * A snapshot is complete. Rows with an older version than this belong to deleted documents, and
   * are removed.
   *
   * @param keepsRows whether all rows and dead letters must stay, because the settings keep some
   *     rows whose documents no longer exist
   */
  record Sweep(Namespace namespace, String version, boolean keepsRows) implements TableStep {}

  /** Stores a commit point. */
  record Commit(CommitPoint point) implements TableStep {}

  /** The estimated memory of a row without its document: objects, map entry and version. */
  int ROW_BYTES = 200;
}
