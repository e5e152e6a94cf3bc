package dev.millrace.verify;

import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonValue;

/**
 * The first pass over a collection: scans documents and rows while both change, and collects
 * suspected differences.
 */
final class Scan {
  private static final int KEYS = 2_000;
  private static final int MOST_PAIRED = 100_000;

  private final Namespace namespace;
  private final long since;
  private final TableView tables;
  private final Lookup lookup;
  private final SuspectedDifferences suspects;
  private final Progress progress;
  private final DocumentComparer documents;
  private final RowIds ids;

  /** Keys whose {@code _id} may not be recoverable, but whose document the scan has found. */
  private final Set<String> paired = new HashSet<>();

  private final MissingValues missing = new MissingValues();
  private long documentsSeen;
  private long unreadable;

  /**
   * @param since documents are read as of this cluster time or later
   */
  Scan(
      Namespace namespace,
      long since,
      TableView tables,
      Lookup lookup,
      SuspectedDifferences suspects,
      Progress progress) {
    this.namespace = namespace;
    this.since = since;
    this.tables = tables;
    this.lookup = lookup;
    this.suspects = suspects;
    this.progress = progress;
    this.documents = new DocumentComparer(tables);
    this.ids = new RowIds(tables);
  }

  /**
   * Compares each document with its row.
   *
   * @return false if the collection could not be read
   */
  boolean documents(SourcePages pages, long estimated) {
    while (pages.hasNext() && !suspects.isFull()) {
      switch (pages.next()) {
        case Outcome.Rows page -> {
          compare(page);
          documentsSeen += page.count();
          progress.at(namespace, Progress.Part.DOCUMENTS, documentsSeen, estimated);
        }
        case Outcome.Gone gone -> {
          progress.say(
              "not compared: %s, because it was dropped or renamed during the comparison"
                  .formatted(namespace));
          return false;
        }
        case Outcome.Refused refused -> {
          progress.say("not compared: %s: %s".formatted(namespace, refused.reason()));
          return false;
        }
        case Outcome.NotAtThatTime not -> throw Lookup.sourceIsBehind();
      }
    }
    return true;
  }

  /** Compares one page of documents with their rows. */
  void compare(Outcome.Rows page) {
    page.sharedIds()
        .forEach(id -> suspects.add(new RowId(namespace, tables.key(RawValue.of(id))), id));
    Map<String, Row> wanted = new LinkedHashMap<>();
    Map<String, RawValue> contents = new HashMap<>();
    for (Row row : page.rows()) {
      String key = tables.key(row.id());
      wanted.put(key, row);
      contents.put(key, row.document());
    }
    for (String key : tables.knownEqual(namespace, contents)) {
      wanted.remove(key);
      pair(key);
    }
    Map<String, Boolean> same = new LinkedHashMap<>();
    tables.rows(
        namespace,
        wanted.keySet(),
        (key, json, version) -> {
          Row row = wanted.get(key);
          same.put(key, row != null && documents.isSame(namespace, row.document(), json));
          pair(key);
        });
    for (Row row : page.rows()) {
      documents
          .missingValues(namespace, row.document())
          .forEach(field -> missing.add(namespace, field, 1));
    }
    wanted.forEach((key, row) -> {
      if (!same.getOrDefault(key, false)) {
        suspects.add(new RowId(namespace, key), ExactBson.value(row.id()));
      }
    });
  }

  private void pair(String key) {
    if (RowIds.mayBeUnreadable(key) && paired.size() < MOST_PAIRED) {
      paired.add(key);
    }
  }

  /** Looks for the document of each row. */
  void rows(long estimated) {
    String after = null;
    long done = 0;
    while (!suspects.isFull()) {
      List<String> keys = tables.keys(namespace, after, KEYS);
      if (!keys.isEmpty()) {
        lookForDocuments(keys);
        done += keys.size();
        after = keys.getLast();
        progress.at(namespace, Progress.Part.ROWS, done, estimated);
      }
      if (keys.size() < KEYS) {
        return;
      }
    }
  }

  /** Looks for the documents of the rows with these keys. */
  void lookForDocuments(List<String> keys) {
    Map<String, BsonValue> asked = ids.of(namespace, keys);
    unreadable +=
        keys.stream().filter(key -> !asked.containsKey(key) && !paired.contains(key)).count();
    Map<String, Integer> found = new HashMap<>();
    lookup.find(
        namespace,
        asked.values(),
        true,
        since,
        row -> found.merge(tables.key(row.id()), 1, Integer::sum));
    asked.forEach((key, id) -> {
      // Two large documents with the same _id are never on one page.
      if (found.getOrDefault(key, 0) != 1) {
        suspects.add(new RowId(namespace, key), id);
      }
    });
  }

  long documentsSeen() {
    return documentsSeen;
  }

  /** The number of unmatched rows whose {@code _id} cannot be recovered. */
  long unreadable() {
    return unreadable;
  }

  /** The values of the compared documents that their columns cannot hold, by field. */
  Map<String, Long> missingValues() {
    return missing.of(namespace);
  }
}
