package dev.millrace.targets.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.internal.log.Remark;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Failure;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.Owners;
import dev.millrace.owner.Writer;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.MissingValues;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.index.DerivedVectors;
import dev.millrace.targets.opensearch.index.Documents;
import dev.millrace.targets.opensearch.index.Index;
import dev.millrace.targets.opensearch.index.IndexNames;
import dev.millrace.targets.opensearch.mapping.Mapping;
import dev.millrace.targets.opensearch.mapping.StoredDocument;
import dev.millrace.targets.opensearch.writing.SearchStorage;
import dev.millrace.writer.StorageView;
import dev.millrace.writer.internal.PipelineFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads indexes for comparisons. If an index changes documents, as an ingest pipeline does, it
 * compares the hashes that Millrace has stored in them.
 */
final class SearchView extends StorageView {
  private final SearchStorage storage;
  private final IndexNames names;
  private final String pipeline;
  private final Map<Namespace, Optional<Mapping>> mappings = new HashMap<>();
  private final Map<Namespace, Boolean> usesHashes = new HashMap<>();

  /** Those of the last call of {@link #rows}, by key. */
  private final Map<String, List<MissingField>> missedFields = new HashMap<>();

  SearchView(SearchTarget target, SearchStorage storage, String pipeline) {
    super(target, storage, pipeline);
    this.storage = storage;
    this.names = target.names();
    this.pipeline = pipeline;
  }

  /** The name that users search. */
  Optional<String> indexName(Namespace collection) {
    return table(collection).map(names::index);
  }

  private Stream<Index> index(Namespace collection) {
    return indexName(collection).stream().flatMap(it -> storage.indexes().findAll(it).stream());
  }

  /** Throws if another pipeline writes the collection's index. */
  void refuseForeign(Namespace collection) {
    index(collection).forEach(names.mark()::refuseForeign);
    List<Writer> others = Owners.read(owners()).othersOf(collection);
    if (!others.isEmpty()) {
      throw Failure.fatal(
          OwnerMessages.FOREIGN,
          "the index of %s belongs to %s. Run the command for that pipeline, or first take the index over with --overwrite"
              .formatted(collection, OwnerMessages.described(others)));
    }
  }

  boolean createsNativeIndexes(Predicate<Namespace> replicates) {
    return PipelineFormat.isNative(storage, pipeline, replicates);
  }

  private boolean usesHashes(Namespace collection) {
    return usesHashes.computeIfAbsent(
        collection, it -> index(it).anyMatch(Index::rewritesDocuments));
  }

  private MissingField withCause(Namespace collection, String field) {
    return mappings
        .computeIfAbsent(collection, it -> index(it).findFirst().map(Index::mapping))
        .map(it -> it.withCause(field))
        .orElseGet(() -> Cause.MAPPING.in(field));
  }

  private static byte[] hashed(String hash) {
    return Json.of("{%s: %s}", "$hash", hash).toString().getBytes(UTF_8);
  }

  @Override
  public void spell(Namespace collection, RawValue document, JsonBuffer out) {
    if (usesHashes(collection)) {
      JsonBuffer json = new JsonBuffer();
      super.spell(collection, document, json);
      out.raw(hashed(StoredDocument.hash(json.toByteArray())));
    } else {
      super.spell(collection, document, out);
    }
  }

  @Override
  public void rows(Namespace collection, Collection<String> keys, Shown shown) {
    missedFields.clear();
    table(collection)
        .ifPresent(table -> storage.documents(table).get(keys, it -> show(collection, it, shown)));
  }

  private void show(Namespace collection, Documents.Found found, Shown shown) {
    StoredDocument document = found.document();
    if (!document.missedFields().isEmpty()) {
      missedFields.put(
          found.key(),
          document.missedFields().stream().map(it -> withCause(collection, it)).toList());
    }
    byte[] json = document.restore(found.key());
    shown.row(
        found.key(),
        usesHashes(collection)
            ? hashed(document.own(StoredDocument.HASH).orElseGet(() -> StoredDocument.hash(json)))
            : json,
        found.version());
  }

  @Override
  public List<MissingField> missingValues(Namespace collection, RawValue document) {
    RawValue id = missedFields.isEmpty() ? null : BsonBytes.valueAt(document, "_id");
    return id == null ? List.of() : missedFields.getOrDefault(key(id), List.of());
  }

  /** It refreshes the index, so a copy that has ended can be searched. */
  @Override
  public Optional<Map<MissingField, Long>> countMissingValues(Namespace collection) {
    Map<MissingField, Long> counts = new HashMap<>();
    table(collection)
        .ifPresent(table -> {
          storage.indexes().refresh(names.index(table));
          storage
              .documents(table)
              .countMissedFields()
              .forEach((field, count) -> counts.put(withCause(collection, field), count));
        });
    return Optional.of(counts);
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> countMissingValuesQuickly(
      Predicate<Namespace> collections) {
    return countMissingValues(
        collections().stream().filter(collections).collect(Collectors.toSet()));
  }

  @Override
  public void forgetColumns(Namespace collection) {
    usesHashes.remove(collection);
    mappings.remove(collection);
    super.forgetColumns(collection);
  }

  @Override
  public List<Remark> remarksOn(Predicate<Namespace> collections) {
    List<Remark> lines = new ArrayList<>();
    boolean isNative = createsNativeIndexes(collections);
    for (Namespace name : collections().stream().filter(collections).toList()) {
      List<Index> found = index(name).toList();
      if (isNative
          && !PrivateFields.isTemporary(name)
          && !found.stream().allMatch(Index::isNative)) {
        lines.add(
            Remark.of(
                "{collection}: its index is not native, and keeps its ids and types until a rebuild with --fresh",
                name));
      }
      found.stream()
          .flatMap(it -> DerivedVectors.warning(it, name).stream())
          .forEach(it -> lines.add(it.line()));
      found.stream()
          .flatMap(it -> it.mapping().maps().stream())
          .forEach(field ->
              lines.add(
                  Remark.of(
                      "{collection}: field {field} is indexed as a map, so searches find its values as keywords, without sums or numeric ranges",
                      name,
                      MissingValues.shown(field))));
    }
    return lines;
  }

  /** Counts the documents as of the index's last refresh. */
  @Override
  public OptionalLong count(Namespace collection, long limit) {
    return OptionalLong.of(table(collection).map(it -> storage.documents(it).count()).orElse(0L));
  }
}
