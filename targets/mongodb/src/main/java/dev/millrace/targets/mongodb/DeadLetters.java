package dev.millrace.targets.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.WriteModel;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.table.RowVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.bson.BsonArray;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.ByteBuf;
import org.bson.RawBsonDocument;
import org.bson.conversions.Bson;

/**
 * A pipeline's documents in {@code dead_letters}, one for each document whose newest state its
 * collection did not take. A later state that is taken, or the document's end, ends its letter as
 * well, in the same transaction. So what is here is what the collections lack.
 *
 * <p>What is known of them is of the transaction that is open: {@link #begin} and {@link #done} are
 * around it.
 */
final class DeadLetters {
  static final String NAME = "dead_letters";
  static final String PIPELINE = "pipeline";
  static final String DATABASE = "database";
  static final String COLLECTION = "collection";
  static final String ID = "id";
  static final String KEY = "key";
  static final String VERSION = "version";
  static final String CODE = "code";
  static final String REASON = "reason";
  static final String DOCUMENT = "document";
  private static final String HAPPENED_AT = "happenedAt";

  /** In that order they are listed. */
  static final BsonDocument BY_ADDRESS = order(DATABASE, COLLECTION, ID);

  private static final int MOST_AT_ONCE = 500;

  /** With the rest of the letter it is to fit into a document. */
  private static final int MAX_JSON = 15 << 20;

  private final MongoCollection<BsonDocument> letters;
  private final String pipeline;
  private final JsonBuffer json = new JsonBuffer();

  /** How many of each collection there are; for any thread. */
  private volatile Map<Namespace, Long> durable = Map.of();

  private Map<Namespace, Long> open = Map.of();

  /** Behind which one {@link #next} begins. */
  private Optional<DeadLetterId> lastSent = Optional.empty();

  DeadLetters(TargetClient target, String ownDatabase, String pipeline) {
    this.letters = target.collection(new Namespace(ownDatabase, NAME));
    this.pipeline = pipeline;
  }

  /**
   * Why a document is one.
   *
   * @param edit what was to become of it
   */
  record Letter(DocumentEdit edit, String code, String reason) {}

  static BsonDocument order(String... fields) {
    BsonDocument order = new BsonDocument();
    for (String field : fields) {
      order.append(field, new BsonInt32(1));
    }
    return order;
  }

  /** Those of a pipeline. */
  static BsonDocument of(String pipeline) {
    return new BsonDocument(PIPELINE, new BsonString(pipeline));
  }

  /** Those of a pipeline's collection. */
  static BsonDocument of(String pipeline, Namespace namespace) {
    return of(pipeline)
        .append(DATABASE, new BsonString(namespace.database()))
        .append(COLLECTION, new BsonString(namespace.collection()));
  }

  /** Those of these documents. */
  static BsonDocument of(String pipeline, Namespace namespace, Collection<String> ids) {
    BsonArray any = new BsonArray(ids.size());
    ids.forEach(id -> any.add(new BsonString(id)));
    return of(pipeline, namespace).append(ID, new BsonDocument("$in", any));
  }

  /** Those that follow in the order of {@link #BY_ADDRESS}. */
  static Bson behind(DeadLetterId address) {
    String database = address.namespace().database();
    String collection = address.namespace().collection();
    return Filters.or(
        Filters.gt(DATABASE, database),
        Filters.and(Filters.eq(DATABASE, database), Filters.gt(COLLECTION, collection)),
        Filters.and(
            Filters.eq(DATABASE, database),
            Filters.eq(COLLECTION, collection),
            Filters.gt(ID, address.id())));
  }

  /** Makes the collection where it is missing, and counts. */
  void load() {
    letters.createIndex(order(PIPELINE, DATABASE, COLLECTION, ID), new IndexOptions().unique(true));
    durable = counted(letters.aggregate(counting()));
  }

  private List<BsonDocument> counting() {
    return List.of(
        new BsonDocument("$match", of(pipeline)),
        BsonDocument.parse(
            "{$group: {_id: {database: '$database', collection: '$collection'}, n: {$sum: 1}}}"));
  }

  private static Map<Namespace, Long> counted(Iterable<BsonDocument> groups) {
    Map<Namespace, Long> counted = new HashMap<>();
    for (BsonDocument group : groups) {
      counted.put(namespace(group.getDocument("_id")), group.getNumber("n").longValue());
    }
    return counted;
  }

  static Namespace namespace(BsonDocument found) {
    return new Namespace(
        found.getString(DATABASE).getValue(), found.getString(COLLECTION).getValue());
  }

  /** How many there are, as far as is known; any thread. */
  long count() {
    return sum(durable);
  }

  private static long sum(Map<Namespace, Long> counted) {
    return counted.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * The documents of the next ones, with every call of others. For one thread, which need not be
   * that of the transactions.
   *
   * @param except collections of which none are wanted
   */
  Map<Namespace, List<BsonValue>> next(Set<Namespace> except) {
    Bson which = of(pipeline);
    List<BsonDocument> found =
        letters
            .find(lastSent.map(last -> Filters.and(which, behind(last))).orElse(which))
            .projection(Projections.include(DATABASE, COLLECTION, ID, KEY))
            .sort(BY_ADDRESS)
            .limit(MOST_AT_ONCE)
            .into(new ArrayList<>());
    lastSent =
        found.size() < MOST_AT_ONCE
            ? Optional.empty()
            : Optional.of(
                new DeadLetterId(
                    namespace(found.getLast()), found.getLast().getString(ID).getValue()));
    Map<Namespace, List<BsonValue>> documents = new HashMap<>();
    for (BsonDocument letter : found) {
      Namespace namespace = namespace(letter);
      BsonValue id = letter.get(KEY);
      if (id != null && !except.contains(namespace)) {
        documents.computeIfAbsent(namespace, any -> new ArrayList<>()).add(id);
      }
    }
    return documents;
  }

  /** A transaction begins, perhaps for the second time. */
  void begin() {
    open = durable;
  }

  /** It is durable. */
  void done() {
    durable = open;
  }

  /** How many there are at the end of this transaction: a person may have discarded some. */
  long count(ClientSession in) {
    if (!open.isEmpty()) {
      recount(in);
    }
    return sum(open);
  }

  private void recount(ClientSession in) {
    open = counted(letters.aggregate(in, counting()));
  }

  /** Whether there are any of this collection, in this transaction. */
  boolean areAny(Namespace namespace) {
    return open.containsKey(namespace);
  }

  /** Those of these documents that there are any of. */
  Set<String> among(ClientSession in, Namespace namespace, Collection<String> ids) {
    Set<String> found = new HashSet<>();
    if (areAny(namespace) && !ids.isEmpty()) {
      letters
          .find(in, of(pipeline, namespace, ids))
          .projection(new BsonDocument(ID, new BsonInt32(1)))
          .forEach(letter -> found.add(letter.getString(ID).getValue()));
    }
    return found;
  }

  /** Keeps these, each in place of an older one of its document. */
  void keep(ClientSession in, Namespace namespace, Map<String, Letter> refused) {
    if (refused.isEmpty()) {
      return;
    }
    List<WriteModel<BsonDocument>> models = new ArrayList<>();
    refused.forEach((id, letter) -> {
      BsonDocument its = of(pipeline, namespace).append(ID, new BsonString(id));
      BsonDocument rejection =
          new BsonDocument(CODE, new BsonString(letter.code()))
              .append(REASON, new BsonString(letter.reason()))
              .append(DOCUMENT, text(letter.edit()));
      if (letter.edit().isRetry()) {
        models.add(new UpdateOneModel<>(its, new BsonDocument("$set", rejection)));
        return;
      }
      String version = letter.edit().version();
      BsonDocument whole =
          its.clone()
              .append(KEY, letter.edit().id())
              .append(VERSION, new BsonString(version))
              .append(HAPPENED_AT, happenedAt(version));
      whole.putAll(rejection);
      models.add(new ReplaceOneModel<>(its, whole, new ReplaceOptions().upsert(true)));
    });
    letters.bulkWrite(in, models);
    recount(in);
  }

  private static BsonDateTime happenedAt(String version) {
    return new BsonDateTime(
        TimeUnit.SECONDS.toMillis(ClusterTime.seconds(RowVersion.time(version))));
  }

  /** These were updated further: their newest state is known to nobody here. */
  void outdate(ClientSession in, Namespace namespace, Map<String, DocumentEdit> updated) {
    updated.forEach((id, edit) -> {
      BsonDocument newer =
          new BsonDocument(VERSION, new BsonString(edit.version()))
              .append(HAPPENED_AT, happenedAt(edit.version()))
              .append(DOCUMENT, BsonNull.VALUE);
      letters.updateOne(in, of(pipeline, namespace, List.of(id)), new BsonDocument("$set", newer));
    });
  }

  /** Null where that is not known, as behind updates, or too large. */
  private BsonValue text(DocumentEdit edit) {
    RawBsonDocument document = edit.document();
    if (document == null || !edit.updates().isEmpty()) {
      return BsonNull.VALUE;
    }
    ByteBuf bytes = document.getByteBuffer();
    json.clear();
    BsonJson.document(bytes.array(), bytes.position(), JsonMode.RELAXED, json);
    byte[] text = json.toByteArray();
    return text.length > MAX_JSON
        ? BsonNull.VALUE
        : new BsonString(new String(text, StandardCharsets.UTF_8));
  }

  /** The collections have these documents as they are now, or they are gone. */
  void end(ClientSession in, Namespace namespace, Collection<String> ids) {
    if (areAny(namespace) && !ids.isEmpty()) {
      delete(in, of(pipeline, namespace, ids));
    }
  }

  private void delete(ClientSession in, BsonDocument which) {
    if (letters.deleteMany(in, which).getDeletedCount() > 0) {
      recount(in);
    }
  }

  /** What becomes of them with their collections. */
  void end(ClientSession in, CollectionStep ending) {
    if (open.isEmpty()) {
      return;
    }
    switch (ending) {
      case CollectionStep.Drop drop -> delete(in, of(pipeline, drop.namespace()));
      case CollectionStep.DropDatabase drop ->
          delete(in, of(pipeline).append(DATABASE, new BsonString(drop.database())));
      case CollectionStep.Rename rename -> {
        delete(in, of(pipeline, rename.to()));
        BsonDocument name = of(pipeline, rename.to());
        letters.updateMany(in, of(pipeline, rename.from()), new BsonDocument("$set", name));
        recount(in);
      }
      case CollectionStep.Reset reset -> {}
      case CollectionStep.Sweep sweep ->
          delete(
              in,
              of(pipeline, sweep.namespace())
                  .append(VERSION, new BsonDocument("$lt", new BsonString(sweep.version()))));
    }
  }
}
