package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoCursor;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetCollection;
import dev.millrace.targets.mongodb.state.StateDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * The documents of a target collection that were not written since its snapshot began.
 *
 * @param writtenIds the helper collection with the ids of all other documents
 */
record StaleDocuments(
    TargetClient target,
    StateDocument state,
    TargetCollection collection,
    TargetCollection writtenIds) {
  private static final int IDS_AT_ONCE = 1_000;

  void forEachKey(Consumer<String> keys) {
    forEachPage(ids ->
        target
            .inTransaction(
                "looking for deleted documents of " + collection.name() + " in",
                session -> staleAmong(session, ids))
            .forEach(id -> keys.accept(CanonicalKey.of(id))));
  }

  /** Deletes those whose canonical keys are allowed. */
  void delete(Predicate<String> isAllowed) {
    forEachPage(ids ->
        target.inTransaction(
            "deleting documents of " + collection.name() + " in",
            session -> {
              List<BsonValue> stale = staleAmong(session, ids);
              delete(
                  session,
                  stale.stream().filter(id -> isAllowed.test(CanonicalKey.of(id))).toList());
              return true;
            }));
  }

  private void forEachPage(Consumer<List<BsonValue>> pages) {
    try (MongoCursor<RawBsonDocument> all = ids()) {
      List<BsonValue> ids = new ArrayList<>();
      while (all.hasNext()) {
        ids.add(ExactBson.id(all.next()));
        if (ids.size() == IDS_AT_ONCE || !all.hasNext()) {
          pages.accept(ids);
          ids.clear();
          target.noteProgress();
        }
      }
    }
  }

  private MongoCursor<RawBsonDocument> ids() {
    FindIterable<RawBsonDocument> all =
        target
            .collection(collection.name())
            .find(RawBsonDocument.class)
            .projection(TargetClient.BY_ID)
            .batchSize(IDS_AT_ONCE);
    try {
      return all.noCursorTimeout(true).iterator();
    } catch (MongoCommandException e) {
      MongoRefusals.requireRefusal(
          e, "noCursorTimeout", "a slow search for deleted documents may begin again");
      return all.noCursorTimeout(false).iterator();
    }
  }

  private List<BsonValue> staleAmong(ClientSession session, List<BsonValue> ids) {
    // Another instance may have completed this sweep and dropped the recorded ids. Fail then, or
    // every document would look outdated.
    state.requireWriter(session);
    target.requireCollection(session, writtenIds);
    Set<String> writtenKeys = target.keysOf(session, writtenIds.name(), ids);
    return ids.stream().filter(id -> !writtenKeys.contains(CanonicalKey.of(id))).toList();
  }

  private void delete(ClientSession session, List<BsonValue> ids) {
    if (ids.isEmpty()) {
      return;
    }
    BsonDocument among = ExactBson.encode(new BsonDocument("$in", new BsonArray(ids)));
    BsonDocument delete =
        new BsonDocument("q", new BsonDocument("_id", among)).append("limit", new BsonInt32(0));
    target.write(
        session,
        collection,
        "delete",
        "deletes",
        List.of(new TargetClient.Statement(null, delete, IDS_AT_ONCE)));
  }
}
