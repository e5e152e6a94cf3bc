package dev.millrace.targets.opensearch.writing;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.Row;
import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.targets.opensearch.index.Documents;
import dev.millrace.targets.opensearch.index.Index;
import dev.millrace.targets.opensearch.index.Indexes;
import dev.millrace.targets.opensearch.index.PrefixMark;
import dev.millrace.targets.opensearch.mapping.FittedDocument;
import dev.millrace.targets.opensearch.mapping.Mapping;
import dev.millrace.targets.opensearch.mapping.StoredDocument;
import dev.millrace.writer.storage.StaleRows;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * Writes rows to one index, and first adds their new fields to its mapping.
 *
 * <p>A <em>row</em> is the JSON of a MongoDB document, or its deletion. Its <em>key</em> is the
 * {@code _id} as text. To <em>fit</em> a document is to move the values that the mapping would
 * reject into a field that is not indexed.
 */
final class IndexWriter {

  private final Indexes indexes;
  private final FieldMapper fields;

  /** Sends the bulk requests, and keeps former leaders from writing to the index. */
  private final Fence fence;

  private Index index;
  private Mapping mapping;
  private DocumentIds ids;

  /**
   * Whether each document is stored with a hash of its original JSON. This is needed if the server
   * may alter documents, as an ingest pipeline does, so that they cannot be compared with
   * MongoDB's.
   */
  private boolean needsHashes;

  /**
   * Whether the current {@code write} may still extend the mapping. One extension covers all its
   * rows.
   */
  private boolean mayAddFields;

  /**
   * The outcome of a write. Both maps use the rows' keys.
   *
   * @param rejections the server's reason for each rejected document
   * @param missedFields for each written document, the fields whose values searches will not find
   */
  record Written(Map<String, String> rejections, Map<String, List<String>> missedFields) {}

  IndexWriter(
      Indexes indexes,
      Index found,
      DocumentIds ids,
      DeclaredTypes source,
      PrefixMark mark,
      Runnable requireLeader) {
    this.indexes = indexes;
    this.ids = found.ids(ids);
    this.fields = new FieldMapper(indexes, source, ids.equals(DocumentIds.MONSTACHE));
    this.index = indexes.prepare(found);
    this.mapping = index.mapping();
    this.needsHashes = index.rewritesDocuments();
    this.fence = new Fence(indexes, index, mark, requireLeader);
  }

  Index index() {
    return index;
  }

  Mapping mapping() {
    return mapping;
  }

  /** Refreshes the index, and returns a reader whose searches see all earlier writes. */
  Documents refreshed() {
    indexes.refresh(index.name());
    return documents();
  }

  Documents documents() {
    return new Documents(indexes.client(), index.name(), ids);
  }

  /**
   * Reads the index's mapping and settings again. Throws if the name or alias now refers to another
   * index, or if another process has taken over the index.
   */
  void reload(String name) {
    Index present = indexes.require(name);
    if (!fence.holds(present)) {
      throw SearchFailures.changed(
          "index %s was replaced, or another process writes to it".formatted(name));
    }
    index = present;
    mapping = present.mapping();
    ids = present.ids(ids);
    needsHashes = present.rewritesDocuments();
  }

  Written write(Namespace collection, Map<String, Row> rows) {
    // Adding fields also chooses the format of the document ids.
    if (awaitsIds() && !rows.isEmpty()) {
      addFields(collection, rows);
    }
    // Map no fields for the temporary collection of MongoDB's $out. When MongoDB renames that
    // collection, Millrace copies its documents to the final index, and maps the fields there.
    mayAddFields = !PrivateFields.isTemporary(collection);
    Map<String, List<String>> missedFields = new HashMap<>();
    Map<String, Row> unmapped = new LinkedHashMap<>();
    Map<String, String> rejections =
        fence.write(bulk -> send(collection, rows, bulk, missedFields, unmapped));
    if (!unmapped.isEmpty()) {
      // These documents had unmapped fields, which the server may now have mapped by a dynamic
      // template, with types that do not suit all values. If the mapping has changed, fit the
      // documents to it and write them again.
      JsonNode before = index.mappings();
      reload(index.name());
      if (!before.equals(index.mappings())) {
        rejections.keySet().removeAll(unmapped.keySet());
        rejections.putAll(
            fence.write(bulk -> send(collection, unmapped, bulk, missedFields, new HashMap<>())));
      }
    }
    retryWithoutRefusedValues(rows, rejections, missedFields);
    return new Written(rejections, PrivateFields.isTemporary(collection) ? Map.of() : missedFields);
  }

  /**
   * Adds the rows to the bulk request.
   *
   * @param missedFields receives, by key, the fields whose values searches will not find
   * @param unmapped receives the rows that still have unmapped fields
   */
  private void send(
      Namespace collection,
      Map<String, Row> rows,
      Bulk bulk,
      Map<String, List<String>> missedFields,
      Map<String, Row> unmapped) {

    rows.forEach((key, row) -> {
      if (!(row instanceof Row.Put put)) {
        bulk.delete(ids.of(key));
        return;
      }
      FittedDocument document = new FittedDocument(mapping, key, put.version(), put.json());
      if (document.hasNewFields() && mayAddFields) {
        mayAddFields = false;
        addFields(collection, rows);
        document = new FittedDocument(mapping, key, put.version(), put.json());
      }
      if (document.hasNewFields()) {
        unmapped.put(key, row);
      }
      put(bulk, key, put, document, missedFields);
    });
  }

  private void put(
      Bulk bulk,
      String key,
      Row.Put row,
      FittedDocument document,
      Map<String, List<String>> missedFields) {
    // A native index needs hashes from its first embedding on. A reader can compute those of older
    // documents, but not if values were moved, because they come back in another order.
    if (needsHashes || (document.hasMovedValues() && index.isNative())) {
      document.set(StoredDocument.HASH, StoredDocument.hash(row.json()));
    }
    missedFields.put(key, document.missedFields());
    bulk.put(key, ids.of(key), document);
  }

  /**
   * Writes rejected documents again, with the suspected values moved to a field that is not
   * indexed. The server reports only one bad value of a document at a time, so this repeats until
   * no new suspects appear.
   */
  private void retryWithoutRefusedValues(
      Map<String, Row> rows,
      Map<String, String> rejections,
      Map<String, List<String>> missedFields) {
    Map<String, Set<List<String>>> refused = new HashMap<>();
    while (true) {
      Map<String, Row.Put> again = new HashMap<>();
      rejections.forEach((key, reason) -> {
        if (rows.get(key) instanceof Row.Put row) {
          Set<List<String>> suspects = fitted(key, row, refused).suspects(reason);
          if (refused.computeIfAbsent(key, any -> new HashSet<>()).addAll(suspects)) {
            again.put(key, row);
          }
        }
      });
      if (again.isEmpty()) {
        return;
      }
      rejections.keySet().removeAll(again.keySet());
      rejections.putAll(
          fence.write(bulk ->
              again.forEach(
                  (key, row) -> put(bulk, key, row, fitted(key, row, refused), missedFields))));
    }
  }

  private FittedDocument fitted(String key, Row.Put row, Map<String, Set<List<String>>> refused) {
    return new FittedDocument(
        mapping, key, row.version(), row.json(), refused.getOrDefault(key, Set.of()));
  }

  /** Whether the format of the index's document ids must be chosen before the first write. */
  private boolean awaitsIds() {
    return index.awaitsIds() && !ids.equals(DocumentIds.MONSTACHE);
  }

  private void addFields(Namespace collection, Map<String, Row> rows) {
    // The user may just have mapped the same field.
    reload(index.name());
    if (fields.add(index, collection, rows, awaitsIds())) {
      reload(index.name());
    }
  }

  void removeAll() {
    refreshed().scroll(Documents.all(), this::remove);
    indexes.refresh(index.name());
  }

  /**
   * Deletes the stale rows: those whose old versions show, after a snapshot or a drop, that their
   * documents no longer exist in MongoDB.
   */
  void removeStale(StaleRows stale) {
    refreshed()
        .scrollOlderThan(
            stale.version(), stale.includesVersion(), hits -> remove(stillStale(hits, stale)));
    indexes.refresh(index.name());
  }

  /**
   * Reads the current version of each hit, and returns the hits that are really stale. A search can
   * return an outdated state of a document, and deleting that document would lose data. Before
   * {@code removeStale}, Millrace confirms for a sample of the stale rows that MongoDB no longer
   * has their documents. That check cannot replace this one, because its sample comes from a
   * separate search.
   */
  private List<Documents.Hit> stillStale(List<Documents.Hit> hits, StaleRows stale) {
    Map<String, String> versions = documents().presentVersions(hits);
    return hits.stream().filter(it -> stale.includes(it.key(), versions.get(it.id()))).toList();
  }

  private void remove(List<Documents.Hit> hits) {
    fence.write(bulk -> hits.forEach(it -> bulk.delete(it.id())));
  }

  /**
   * Reads the documents with these keys as rows, a few megabytes at a time.
   *
   * @param version converts a document's stored version to the version that its row gets
   */
  void readRows(
      List<String> keys, UnaryOperator<String> version, Consumer<Map<String, Row>> pages) {
    documents()
        .getPages(
            keys,
            page -> {
              Map<String, Row> rows = new LinkedHashMap<>();
              page.forEach(it ->
                  rows.put(
                      it.key(),
                      new Row.Put(
                          version.apply(Objects.requireNonNullElse(it.version(), "")),
                          it.document().restore(it.key()))));
              pages.accept(rows);
            });
  }
}
