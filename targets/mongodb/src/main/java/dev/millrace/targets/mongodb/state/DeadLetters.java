package dev.millrace.targets.mongodb.state;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.WriteModel;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.mongodb.client.DocumentEdit;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.bson.BsonArray;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.ByteBuf;
import org.bson.RawBsonDocument;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/** Stores a pipeline's dead letters in the collection {@code dead_letters}. */
public final class DeadLetters extends DeadLetterRules<ClientSession, RuntimeException> {
  public static final String NAME = "dead_letters";
  static final String PIPELINE = "pipeline";
  static final String DATABASE = "database";
  static final String COLLECTION = "collection";
  public static final String ID = "id";
  static final String KEY = "key";
  static final String VERSION = "version";
  static final String CODE = "code";
  static final String REASON = "reason";
  static final String DOCUMENT = "document";
  private static final String HAPPENED_AT = "happenedAt";

  /** Leaves room for the other fields within MongoDB's limit of 16 MiB. */
  private static final int MAX_JSON = 15 << 20;

  private final MongoCollection<BsonDocument> deadLetters;
  private final String pipeline;
  private final JsonBuffer json = new JsonBuffer();

  public DeadLetters(TargetClient target, String ownDatabase, String pipeline) {
    this.deadLetters = target.collection(new Namespace(ownDatabase, NAME));
    this.pipeline = pipeline;
  }

  /** Returns the filter for a pipeline's dead letters. */
  public static BsonDocument of(String pipeline) {
    return new BsonDocument(PIPELINE, new BsonString(pipeline));
  }

  static BsonDocument of(String pipeline, Namespace namespace) {
    return of(pipeline)
        .append(DATABASE, new BsonString(namespace.database()))
        .append(COLLECTION, new BsonString(namespace.collection()));
  }

  public static BsonDocument of(String pipeline, Namespace namespace, Collection<String> ids) {
    BsonArray any = new BsonArray(ids.size());
    ids.forEach(id -> any.add(new BsonString(id)));
    return of(pipeline, namespace).append(ID, new BsonDocument("$in", any));
  }

  static BsonDocument of(String pipeline, DeadLetterId address) {
    return of(pipeline, address.namespace()).append(ID, new BsonString(address.id()));
  }

  static Namespace namespace(BsonDocument stored) {
    return new Namespace(
        stored.getString(DATABASE).getValue(), stored.getString(COLLECTION).getValue());
  }

  /** Creates the collection if it is missing, and counts the dead letters. */
  public void load() {
    deadLetters.createIndex(
        Sorts.ascending(PIPELINE, DATABASE, COLLECTION, ID), new IndexOptions().unique(true));
    restore(countWith(pipeline, deadLetters::aggregate));
  }

  @Override
  protected Map<Namespace, Long> countStored(ClientSession session) {
    return countWith(pipeline, stages -> deadLetters.aggregate(session, stages));
  }

  static Map<Namespace, Long> countWith(
      String pipeline, Function<List<Bson>, Iterable<BsonDocument>> aggregate) {
    Bson match = new BsonDocument("$match", of(pipeline));
    Bson group =
        BsonDocument.parse(
            "{$group: {_id: {database: '$database', collection: '$collection'}, n: {$sum: 1}}}");
    Map<Namespace, Long> counts = new HashMap<>();
    for (BsonDocument count : aggregate.apply(List.of(match, group))) {
      counts.put(namespace(count.getDocument("_id")), count.getNumber("n").longValue());
    }
    return counts;
  }

  @Override
  public Set<String> among(ClientSession session, Namespace collection, Collection<String> ids) {
    return ids.isEmpty()
        ? Set.of()
        : deadLetters
            .find(session, of(pipeline, collection, ids))
            .projection(Projections.include(ID))
            .map(deadLetter -> deadLetter.getString(ID).getValue())
            .into(new HashSet<>());
  }

  public DeadLetter deadLetter(
      DeadLetterId address, DocumentEdit edit, String code, String reason) {
    return DeadLetter.ofRow(
        address, Optional.of(edit.id()), edit.version(), code, reason, text(edit));
  }

  /**
   * Returns the document as JSON, or null if the JSON is too large, or the edit is a delete or
   * includes partial updates.
   */
  private @Nullable String text(DocumentEdit edit) {
    RawBsonDocument document = edit.document();
    if (document == null || !edit.updates().isEmpty()) {
      return null;
    }
    ByteBuf bytes = document.getByteBuffer();
    json.clear();
    BsonJson.document(bytes.array(), bytes.position(), JsonMode.RELAXED, json);
    return json.size() > MAX_JSON ? null : json.toString();
  }

  @Override
  protected void put(ClientSession session, List<DeadLetter> rejected) {
    List<WriteModel<BsonDocument>> writes = new ArrayList<>();
    for (DeadLetter deadLetter : rejected) {
      BsonDocument filter = of(pipeline, deadLetter.address());
      BsonDocument stored =
          filter.clone().append(KEY, RawValue.of(deadLetter.key().orElseThrow()).toValue());
      stored.putAll(versionFields(deadLetter.version()));
      stored.putAll(reasonFields(deadLetter));
      writes.add(new ReplaceOneModel<>(filter, stored, new ReplaceOptions().upsert(true)));
    }
    deadLetters.bulkWrite(session, writes);
  }

  @Override
  protected void updateReasons(ClientSession session, List<DeadLetter> retried) {
    List<WriteModel<BsonDocument>> writes = new ArrayList<>();
    for (DeadLetter deadLetter : retried) {
      writes.add(
          new UpdateOneModel<>(of(pipeline, deadLetter.address()), set(reasonFields(deadLetter))));
    }
    deadLetters.bulkWrite(session, writes);
  }

  /**
   * Updates the dead letters of documents that received a partial update: sets their version to
   * that of the update, and removes the stored JSON, which is outdated.
   */
  public void outdate(
      ClientSession session, Namespace collection, Map<String, DocumentEdit> updated) {
    updated.forEach((id, edit) -> {
      BsonDocument fields = versionFields(edit.version()).append(DOCUMENT, BsonNull.VALUE);
      deadLetters.updateOne(session, of(pipeline, collection, List.of(id)), set(fields));
    });
  }

  private static BsonDocument versionFields(String version) {
    long millis = TimeUnit.SECONDS.toMillis(ClusterTime.seconds(RowVersion.time(version)));
    return new BsonDocument(VERSION, new BsonString(version))
        .append(HAPPENED_AT, new BsonDateTime(millis));
  }

  private static BsonDocument reasonFields(DeadLetter deadLetter) {
    String document = deadLetter.document();
    return new BsonDocument(CODE, new BsonString(deadLetter.code()))
        .append(REASON, new BsonString(deadLetter.reason()))
        .append(DOCUMENT, document == null ? BsonNull.VALUE : new BsonString(document));
  }

  private static Bson set(BsonDocument fields) {
    return new BsonDocument("$set", fields);
  }

  @Override
  protected boolean delete(ClientSession session, Namespace collection, Collection<String> ids) {
    return deadLetters.deleteMany(session, of(pipeline, collection, ids)).getDeletedCount() > 0;
  }

  @Override
  protected void deleteAll(ClientSession session, Namespace collection) {
    deadLetters.deleteMany(session, of(pipeline, collection));
  }

  @Override
  protected void deleteOlder(ClientSession session, Namespace collection, String version) {
    deadLetters.deleteMany(
        session, Filters.and(of(pipeline, collection), Filters.lt(VERSION, version)));
  }

  @Override
  protected void move(ClientSession session, Namespace from, Namespace to) {
    deadLetters.updateMany(session, of(pipeline, from), set(of(pipeline, to)));
  }
}
