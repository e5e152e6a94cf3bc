package dev.millrace.targets.mongodb.comparison;

import static dev.millrace.targets.mongodb.comparison.UnambiguousJson.ID;

import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Projections;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.KeyReader;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.OwnedTables;
import dev.millrace.owner.OwnerStore;
import dev.millrace.source.mongo.DocumentsById;
import dev.millrace.table.Proofs;
import dev.millrace.table.TableView;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.definitions.DocumentCopy;
import dev.millrace.targets.mongodb.state.DeadLetters;
import dev.millrace.targets.mongodb.state.MongoOwnerStore;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.SuspendedCollections;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import dev.millrace.targets.mongodb.writing.CollectionErrors;
import dev.millrace.targets.mongodb.writing.CollectionSteps;
import dev.millrace.targets.mongodb.writing.ExistingDocuments;
import dev.millrace.targets.mongodb.writing.TargetCollections;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.bson.BsonDocument;
import org.bson.BsonMaxKey;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/** Reads the target's documents as {@link UnambiguousJson}, for {@code millrace verify}. */
public final class MongoTableView implements OwnedTables {
  private static final BsonValue MAX_KEY = new BsonMaxKey();

  private final MongoSettings config;
  private final TargetClient target;
  private final TargetNames names;
  private final WrittenCollections written;
  private final StateDocument state;
  private final TargetCollections collections;
  private final SuspendedCollections suspended;
  private final Namespace deadLetters;
  private final String pipeline;
  private final JsonBuffer json = new JsonBuffer();
  private @Nullable MongoProofs proofs;

  /**
   * The last {@code _id} that {@link #keys} returned for each collection, after which the next page
   * begins. The caller passes that id back only as text, from which not every id can be restored
   * exactly. Views from {@link #another} share this map.
   */
  private final Map<Namespace, BsonValue> lastListed;

  /** Connects on first use. */
  public MongoTableView(MongoSettings config, String pipeline) {
    this(config, pipeline, new ConcurrentHashMap<>());
  }

  private MongoTableView(
      MongoSettings config, String pipeline, Map<Namespace, BsonValue> lastListed) {
    this.config = config;
    this.lastListed = lastListed;
    this.target = new TargetClient(config);
    this.names = new TargetNames(config.namespaces());
    this.written = new WrittenCollections(target, config.database(), pipeline);
    this.state = new StateDocument(target, config.states(), pipeline);
    this.collections =
        new TargetCollections(target, names, config.database(), Optional::empty, () -> {});
    this.suspended = new SuspendedCollections(target, config.database(), pipeline);
    this.deadLetters = new Namespace(config.database(), DeadLetters.NAME);
    this.pipeline = pipeline;
  }

  @Override
  public JsonMode json() {
    return JsonMode.CANONICAL;
  }

  @Override
  public void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    UnambiguousJson.document(document.bytes(), document.offset(), out);
  }

  @Override
  public String key(RawValue id) {
    return CanonicalKey.of(id);
  }

  @Override
  public Set<Namespace> collections() {
    return target.translatingErrors("listing the collections in", () -> written.read().keySet());
  }

  @Override
  public List<String> keys(Namespace namespace, @Nullable String after, int limit) {
    BsonValue last = lastListed.get(namespace);
    BsonValue from =
        after == null
            ? null
            : last != null && CanonicalKey.of(last).equals(after) ? last : KeyReader.read(after);
    if (MAX_KEY.equals(from)) {
      return List.of();
    }
    List<BsonValue> ids =
        target.translatingErrors(
            "reading keys from",
            () -> idsAfter(target.collection(names.of(namespace)), from, limit));
    if (!ids.isEmpty()) {
      lastListed.put(namespace, ids.getLast());
    }
    return ids.stream().map(CanonicalKey::of).toList();
  }

  /**
   * Returns up to {@code limit} ids after {@code from}, or the first ids if it is null. Scans the
   * {@code _id} index with {@code min()} as the lower bound: {@code $gt} would match only ids of
   * the same type, and {@code $expr} makes the server fetch each document.
   */
  private static List<BsonValue> idsAfter(
      MongoCollection<BsonDocument> collection, @Nullable BsonValue from, int limit) {
    FindIterable<RawBsonDocument> query =
        collection
            .find(RawBsonDocument.class)
            .projection(TargetClient.BY_ID)
            .sort(TargetClient.BY_ID)
            .batchSize(limit + 1);
    if (from == null) {
      return query.limit(limit).map(ExactBson::id).into(new ArrayList<>());
    }
    String listed = CanonicalKey.of(from);
    List<BsonValue> ids = new ArrayList<>();
    // Set no limit on the query, because an unknown number of results must be skipped: the lower
    // bound is inclusive, and each shard can have a document with that id.
    try (MongoCursor<RawBsonDocument> found =
        query
            .hint(TargetClient.BY_ID)
            .min(ExactBson.encode(new BsonDocument("_id", from)))
            .cursor()) {
      while (ids.size() < limit && found.hasNext()) {
        BsonValue id = ExactBson.id(found.next());
        if (!ids.isEmpty() || !CanonicalKey.of(id).equals(listed)) {
          ids.add(id);
        }
      }
    }
    // With a lower bound, the server stops before MaxKey, unless the collection is clustered. So
    // look up a document whose _id is MaxKey separately.
    if (ids.size() < limit
        && !ids.contains(MAX_KEY)
        && collection.find(new BsonDocument("_id", MAX_KEY)).projection(TargetClient.BY_ID).first()
            != null) {
      ids.add(MAX_KEY);
    }
    return ids;
  }

  @Override
  public OptionalLong count(Namespace namespace, long limit) {
    return OptionalLong.of(
        target.translatingErrors(
            "counting documents in",
            () -> target.collection(names.of(namespace)).estimatedDocumentCount()));
  }

  /**
   * Returns the keys of the documents whose bytes are equal in source and target. These need no
   * comparison as JSON.
   */
  @Override
  public Set<String> knownEqual(Namespace namespace, Map<String, RawValue> documents) {
    Map<String, Boolean> same = new HashMap<>();
    read(
        namespace,
        documents.keySet(),
        (key, found) -> {
          RawValue wanted = documents.get(key);
          same.put(
              key, !same.containsKey(key) && wanted != null && bytes(wanted).equals(bytes(found)));
        });
    same.values().removeIf(isSame -> !isSame);
    return same.keySet();
  }

  private static ByteBuffer bytes(RawValue document) {
    return ByteBuffer.wrap(document.bytes(), document.offset(), document.length());
  }

  @Override
  public void rows(Namespace namespace, Collection<String> keys, Shown shown) {
    Set<String> seen = new HashSet<>();
    // Two shards can have the same id. Report the second document without content, so that verify
    // shows a difference.
    read(namespace, keys, (key, found) -> shown.row(key, seen.add(key) ? text(found) : null, null));
  }

  private void read(
      Namespace namespace, Collection<String> keys, BiConsumer<String, RawValue> found) {
    if (keys.isEmpty()) {
      return;
    }
    List<BsonValue> ids = keys.stream().map(KeyReader::read).toList();
    target.translatingErrors(
        "reading documents from",
        () -> {
          DocumentsById.find(target.client(), names.of(namespace), ids)
              .map(DocumentCopy::bytesOf)
              .forEach(document -> found.accept(keyOf(document), document));
          return true;
        });
  }

  /** Returns the key of the document's {@code _id}, without decoding other fields. */
  private static String keyOf(RawValue document) {
    int field = BsonBytes.findField(document.bytes(), document.offset(), ID);
    return CanonicalKey.of(document.bytes()[field], document.bytes(), field + ID.length + 2);
  }

  private byte[] text(RawValue document) {
    json.clear();
    UnambiguousJson.document(document.bytes(), document.offset(), json);
    return json.toByteArray();
  }

  @Override
  public Set<String> deadLetters(Namespace namespace, Collection<String> keys) {
    return target.translatingErrors(
        "reading dead letters from",
        () -> {
          Set<String> found = new HashSet<>();
          target
              .collection(deadLetters)
              .find(DeadLetters.of(pipeline, namespace, keys))
              .projection(Projections.include(DeadLetters.ID))
              .forEach(deadLetter -> found.add(deadLetter.getString(DeadLetters.ID).getValue()));
          return found;
        });
  }

  /**
   * Whether the collection is suspended, or the last transaction planned an operation on it that is
   * unfinished: a drop, a rename, or the start or end of a snapshot. Suspensions are read last,
   * because an unfinished operation can fail and suspend the collection between the two reads.
   */
  @Override
  public boolean isBehind(Namespace namespace) {
    return target.translatingErrors(
        "reading the state of the pipeline from",
        () -> {
          if (CollectionSteps.isAnyUnfinished(state.steps(), namespace, collections)) {
            return true;
          }
          suspended.load();
          return suspended.contains(namespace);
        });
  }

  @Override
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> sources, boolean includesRecorded) {
    return target.translatingErrors(
        "looking for existing documents in",
        () -> {
          written.read();
          CollectionErrors errors =
              new CollectionErrors(target, collections, config.uri().reveal());
          return new ExistingDocuments(
                  collections, written, new MongoOwnerStore(target, config, pipeline), errors)
              .filledTables(sources, includesRecorded);
        });
  }

  @Override
  public OwnerStore owners() {
    return new MongoOwnerStore(target, config, pipeline);
  }

  @Override
  public Optional<TableView> another() {
    return Optional.of(new MongoTableView(config, pipeline, lastListed));
  }

  @Override
  public Optional<Proofs> proofs() {
    if (proofs == null) {
      proofs = new MongoProofs(config, pipeline, target);
    }
    return Optional.of(proofs);
  }

  @Override
  public void close() {
    if (proofs != null) {
      proofs.close();
    }
    target.close();
  }
}
