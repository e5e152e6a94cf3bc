package dev.millrace.table;

import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * One thing a parcel does to tables, after the steps before it. Where it has a version, as {@link
 * RowVersion} writes it, single rows of a later one are left alone; drops and renames take all
 * rows.
 */
public sealed interface TableStep {
  /**
   * Rows up to the next step that is about a whole table. Only the last state of each document is
   * kept: nobody sees the middle of a transaction.
   *
   * @param renewed keys of which whatever is there goes before these are written
   * @param softDeletes whether a deleted document's row stays, so that its last state is not passed
   *     over where it came in the same parcel
   * @param retried keys whose only change here is the automatic retry of a dead letter
   */
  record Rows(
      Map<Namespace, Map<String, Row>> byNamespace,
      Map<Namespace, Set<String>> renewed,
      boolean softDeletes,
      Map<Namespace, Set<String>> retried)
      implements TableStep {
    /** Without retries. */
    public Rows(
        Map<Namespace, Map<String, Row>> byNamespace,
        Map<Namespace, Set<String>> renewed,
        boolean softDeletes) {
      this(byNamespace, renewed, softDeletes, new HashMap<>());
    }

    Rows(boolean softDeletes) {
      this(new HashMap<>(), new HashMap<>(), softDeletes);
    }

    /** Takes a row in that replaces whatever there is of its document, of any version. */
    long renew(Namespace namespace, String key, Row row, boolean isRetry) {
      renewed.computeIfAbsent(namespace, any -> new HashSet<>()).add(key);
      Map<String, Row> rows = byNamespace.computeIfAbsent(namespace, any -> new LinkedHashMap<>());
      Row held = rows.get(key);
      Row next = softDeletes && held != null ? marked(held, row) : row;
      rows.put(key, next);
      if (held != null) {
        changedAgain(namespace, key);
      } else if (isRetry) {
        retried.computeIfAbsent(namespace, any -> new HashSet<>()).add(key);
      }
      return ROW_BYTES + key.length() + bytes(next) - (held == null ? 0 : bytes(held));
    }

    /**
     * Takes a row in unless what is held for its document is newer.
     *
     * @return how many bytes more are held now
     */
    long put(Namespace namespace, String key, Row row) {
      Map<String, Row> rows = byNamespace.computeIfAbsent(namespace, any -> new LinkedHashMap<>());
      Row held = rows.get(key);
      if (held == null) {
        rows.put(key, row);
        return ROW_BYTES + key.length() + bytes(row);
      }
      changedAgain(namespace, key);
      if (held.version().compareTo(row.version()) > 0) {
        return 0;
      }
      Row next = softDeletes ? marked(held, row) : row;
      rows.put(key, next);
      return bytes(next) - bytes(held);
    }

    /** The dead letter needs the version of the other change, or a sweep would remove it. */
    private void changedAgain(Namespace namespace, String key) {
      Set<String> keys = retried.get(namespace);
      if (keys != null) {
        keys.remove(key);
      }
    }

    /** Whether there is a row of the document already. */
    boolean has(Namespace namespace, String key) {
      Map<String, Row> rows = byNamespace.get(namespace);
      return rows != null && rows.containsKey(key);
    }

    private static Row marked(Row held, Row next) {
      if (!(next instanceof Row.Gone)) {
        return next;
      }
      return switch (held) {
        case Row.Put put -> new Row.Marked(next.version(), put.json(), put.fields());
        case Row.Marked marked -> new Row.Marked(next.version(), marked.json(), marked.fields());
        case Row.Gone gone -> next;
        case Row.Misfit misfit -> next;
      };
    }

    private static long bytes(Row row) {
      return switch (row) {
        case Row.Put put -> put.json().length + put.fields().bytes();
        case Row.Marked marked -> marked.json().length + marked.fields().bytes();
        case Row.Gone gone -> 0;
        case Row.Misfit misfit -> misfit.json() == null ? 0 : misfit.json().length;
      };
    }
  }

  /** A collection came into being. */
  record Create(Namespace namespace) implements TableStep {}

  /** A collection is gone. */
  record Drop(Namespace namespace, String version) implements TableStep {}

  /** A collection has another name. */
  record Rename(Namespace from, Namespace to, String version) implements TableStep {}

  /** A database is gone. */
  record DropDatabase(String database, String version) implements TableStep {}

  /**
   * A collection is about to be copied anew.
   *
   * @param keepsRows whether all rows and dead letters must stay, because the settings keep some
   */
  record Reset(Namespace namespace, String version, boolean keepsRows) implements TableStep {
    public Reset(Namespace namespace, String version) {
      this(namespace, version, false);
    }
  }

  /**
   * A collection is copied: rows of an earlier version than this are of documents that are gone.
   *
   * @param keepsRows whether all rows and dead letters must stay, because the settings keep some
   */
  record Sweep(Namespace namespace, String version, boolean keepsRows) implements TableStep {
    public Sweep(Namespace namespace, String version) {
      this(namespace, version, false);
    }
  }

  /** The tables may be taken for this as a whole. */
  record Commit(CommitPoint point) implements TableStep {}

  /** What a row costs beside its document: objects, the map's entry, the version. */
  int ROW_BYTES = 200;
}
