package dev.millrace.verify;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.source.Leeway;
import dev.millrace.table.MissingPart;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Looks up single documents and their rows, and compares their hashes. */
final class HashComparison {
  private static final int ROWS_AT_ONCE = 500;
  private static final String NO_HASH = "none";

  private final TableView tables;
  private final Lookup lookup;
  private final DocumentComparer documents;
  private final boolean extras;

  /**
   * How a row differs.
   *
   * @param rowHash the hash of the row; null if there is no row
   * @param since the cluster time of the row's version; {@link ClusterTime#NONE} if it has none
   */
  record Differs(
      Difference how, @Nullable String rowHash, long since, Optional<RepairObstacle> obstacle) {
    Differs(Difference how, @Nullable String rowHash, long since) {
      this(how, rowHash, since, Optional.empty());
    }
  }

  /** The row that is expected for a document. */
  private record Expected(String hash, List<MissingPart> missing) {
    /** Returns why a repair would not help; empty if it would. */
    Optional<RepairObstacle> obstacle() {
      return missing.stream().anyMatch(it -> it.advice().isEmpty())
          ? Optional.empty()
          : Optional.of(
              new RepairObstacle(
                  RepairObstacle.Kind.MISSING_PART,
                  // Shared, because thousands of rows can have the same advice.
                  missing.stream()
                      .flatMap(it -> it.advice().stream())
                      .collect(Collectors.joining("; "))
                      .intern()));
    }
  }

  /**
   * @param extras whether a row without a document differs
   */
  HashComparison(TableView tables, Lookup lookup, DocumentComparer documents, boolean extras) {
    this.extras = extras;
    this.tables = tables;
    this.lookup = lookup;
    this.documents = documents;
  }

  /**
   * Returns the suspects that still differ.
   *
   * @param suspects rows, with the {@code _id}s of their documents
   * @param after documents are read as of this cluster time or later
   * @param hashesExtraRows whether to read rows without a document, which only {@link PastStates}
   *     needs
   */
  Map<RowId, Differs> at(Map<RowId, BsonValue> suspects, long after, boolean hashesExtraRows) {
    Map<Namespace, List<RowId>> byNamespace = new LinkedHashMap<>();
    suspects
        .keySet()
        .forEach(
            row -> byNamespace.computeIfAbsent(row.namespace(), any -> new ArrayList<>()).add(row));
    Map<RowId, Differs> found = new LinkedHashMap<>();
    byNamespace.forEach((namespace, rows) -> {
      for (int at = 0; at < rows.size(); at += ROWS_AT_ONCE) {
        List<RowId> some = rows.subList(at, Math.min(rows.size(), at + ROWS_AT_ONCE));
        compare(namespace, some, suspects, after, hashesExtraRows, found);
      }
    });
    return found;
  }

  /** Reads documents before rows, which gives a lagging target time to catch up. */
  private void compare(
      Namespace namespace,
      List<RowId> rows,
      Map<RowId, BsonValue> suspects,
      long after,
      boolean hashesExtraRows,
      Map<RowId, Differs> found) {
    List<String> keys = rows.stream().map(RowId::key).toList();
    Set<String> asked = new HashSet<>(keys);
    Map<String, Expected> wanted = new HashMap<>();
    Leeway leeway = lookup.leeway(namespace);
    Map<String, byte[]> loose = new HashMap<>();
    lookup.find(
        namespace,
        rows.stream().map(suspects::get).toList(),
        false,
        after,
        row -> {
          String key = tables.key(row.id());
          if (asked.contains(key)) {
            if (!leeway.equals(Leeway.NONE)) {
              loose.compute(key, (same, any) -> documents.expected(namespace, row.document()));
            }
            wanted.put(
                key,
                new Expected(
                    documents.hash(namespace, row.document()),
                    documents.missingParts(namespace, row.document())));
          }
        });
    Set<String> shared = new HashSet<>();
    lookup.findShared(
        namespace,
        rows.stream().filter(it -> wanted.containsKey(it.key())).map(suspects::get).toList(),
        after,
        id -> shared.add(tables.key(id)));
    Map<String, String> rowHashes = new HashMap<>();
    Map<String, Long> since = new HashMap<>();
    Predicate<String> isRead = key -> hashesExtraRows || wanted.containsKey(key);
    List<String> unread = keys.stream().filter(isRead.negate()).toList();
    if (!unread.isEmpty()) {
      tables.existing(namespace, unread).forEach(key -> rowHashes.put(key, NO_HASH));
    }
    tables.rows(
        namespace,
        keys.stream().filter(isRead).toList(),
        new TableView.Shown() {
          @Override
          public void row(String key, byte @Nullable [] json, @Nullable String version) {
            byte[] expected = loose.get(key);
            byte[] row =
                json != null && expected != null && new LooseJson(leeway).areEqual(expected, json)
                    ? expected
                    : json;
            rowHashes.put(key, row == null ? NO_HASH : JsonValue.hash(row, row.length));
            since.put(key, RowVersion.time(version));
          }

          @Override
          public void orphans(String key) {
            if (!wanted.containsKey(key)) {
              row(key, null, null);
            }
          }
        });
    for (RowId row : rows) {
      Expected document = wanted.get(row.key());
      String json = rowHashes.get(row.key());
      long from = since.getOrDefault(row.key(), ClusterTime.NONE);
      if (document == null) {
        if (json != null && extras) {
          found.put(row, new Differs(Difference.EXTRA, json, from));
        }
      } else if (json == null) {
        found.put(row, new Differs(Difference.MISSING, null, from));
      } else if (shared.contains(row.key())) {
        found.put(
            row,
            new Differs(
                Difference.DIFFERENT, json, from, Optional.of(RepairObstacle.sharedId(namespace))));
      } else if (!document.hash().equals(json)) {
        found.put(row, new Differs(Difference.DIFFERENT, json, from));
      } else if (!document.missing().isEmpty()) {
        found.put(row, new Differs(Difference.DIFFERENT, json, from, document.obstacle()));
      }
    }
  }
}
