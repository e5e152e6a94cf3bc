package dev.millrace.verify;

import dev.millrace.model.ExactBson;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * The first pass over a collection: compares ranges of documents and rows while both change, and
 * collects suspected differences. Thread-safe.
 */
final class Scan {
  private static final int MAX_PAIRED = 100_000;
  private static final int MAX_LACKING = 1_000;

  private final Namespace namespace;
  private final long since;
  private final TableViews views;
  private final Lookup lookup;
  private final SuspectedDifferences suspects;

  /** Keys whose {@code _id} may not be recoverable, but whose document the scan has found. */
  private final Set<String> paired = ConcurrentHashMap.newKeySet();

  private final MissingValues missing = new MissingValues();
  private final Set<String> lacking = ConcurrentHashMap.newKeySet();
  private final AtomicLong unreadable = new AtomicLong();

  /**
   * @param since documents are read as of this cluster time or later
   */
  Scan(
      Namespace namespace,
      long since,
      TableViews views,
      Lookup lookup,
      SuspectedDifferences suspects) {
    this.namespace = namespace;
    this.since = since;
    this.views = views;
    this.lookup = lookup;
    this.suspects = suspects;
  }

  /** Compares one page of documents with their rows, and returns their keys. */
  Set<String> compare(Outcome.Rows page) {
    List<Row> rows = new ArrayList<>(page.count());
    page.rows().forEach(rows::add);
    return views.with(tables -> {
      page.sharedIds()
          .forEach(id -> suspects.add(new RowId(namespace, tables.key(RawValue.of(id))), id));
      return compare(rows, tables);
    });
  }

  private Set<String> compare(List<Row> rows, TableView tables) {
    DocumentComparer documents = new DocumentComparer(tables);
    Map<String, Row> wanted = LinkedHashMap.newLinkedHashMap(rows.size());
    Map<String, RawValue> contents = HashMap.newHashMap(rows.size());
    for (Row row : rows) {
      String key = tables.key(row.id());
      wanted.put(key, row);
      contents.put(key, row.document());
    }
    for (String key : tables.knownEqual(namespace, contents)) {
      wanted.remove(key);
      pair(key);
    }
    Map<String, Boolean> same = HashMap.newHashMap(wanted.size());
    tables.rows(
        namespace,
        wanted.keySet(),
        (key, json, version) -> {
          Row row = wanted.get(key);
          same.put(
              key,
              row != null
                  && documents.isSame(namespace, row.document(), json, lookup.leeway(namespace)));
          pair(key);
        });
    for (Row row : rows) {
      List<MissingField> fields = documents.missingValues(namespace, row.document());
      fields.forEach(field -> missing.add(namespace, field, 1));
      if (!fields.isEmpty() && lacking.size() < MAX_LACKING) {
        lacking.add(tables.key(row.id()));
      }
    }
    wanted.forEach((key, row) -> {
      if (!same.getOrDefault(key, false)) {
        suspects.add(new RowId(namespace, key), ExactBson.value(row.id()));
      }
    });
    return contents.keySet();
  }

  /**
   * Compares single documents with their rows, and returns their number. Either side may lack them.
   *
   * @param ids by their keys
   */
  int compareIds(Map<String, BsonValue> ids) {
    Set<String> found = new HashSet<>();
    lookup.findPages(namespace, ids.values(), false, since, page -> found.addAll(compare(page)));
    List<String> absent = ids.keySet().stream().filter(key -> !found.contains(key)).toList();
    List<BsonValue> present = ids.keySet().stream().filter(found::contains).map(ids::get).toList();
    Set<String> suspected = new HashSet<>(views.with(tables -> tables.existing(namespace, absent)));
    lookup.findShared(
        namespace, present, since, id -> suspected.add(views.with(tables -> tables.key(id))));
    ids.forEach((key, id) -> {
      if (suspected.contains(key)) {
        suspects.add(new RowId(namespace, key), id);
      }
    });
    return ids.size();
  }

  private void pair(String key) {
    if (RowIds.mayBeUnreadable(key) && paired.size() < MAX_PAIRED) {
      paired.add(key);
    }
  }

  /** Looks for the documents of the rows with these keys, and returns how many keys there are. */
  int lookForDocuments(List<String> keys) {
    Map<String, BsonValue> asked = views.with(tables -> new RowIds(tables).of(namespace, keys));
    unreadable.addAndGet(
        keys.stream().filter(key -> !asked.containsKey(key) && !paired.contains(key)).count());
    List<RawValue> ids = new ArrayList<>();
    lookup.find(namespace, asked.values(), true, since, row -> ids.add(row.id()));
    Map<String, Integer> found =
        views.with(
            tables -> ids.stream().collect(Collectors.toMap(tables::key, any -> 1, Integer::sum)));
    asked.forEach((key, id) -> {
      // Two large documents with the same _id are never on one page.
      if (found.getOrDefault(key, 0) != 1) {
        suspects.add(new RowId(namespace, key), id);
      }
    });
    return keys.size();
  }

  /** The number of unmatched rows whose {@code _id} cannot be recovered. */
  long unreadable() {
    return unreadable.get();
  }

  /** The values of the compared documents that their columns cannot hold, by field. */
  Map<MissingField, Long> missingValues() {
    return missing.of(namespace);
  }

  /** The keys of the first thousand rows that have {@link #missingValues}, sorted. */
  List<String> lackingValues() {
    return lacking.stream().sorted().toList();
  }
}
