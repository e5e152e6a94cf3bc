package dev.millrace.targets.mongodb.state;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.Bookmark;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.writer.batch.StoredSuspensions;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/** Stores a pipeline's suspensions in the collection {@code suspended}. */
public final class SuspendedCollections extends StoredSuspensions<ClientSession, RuntimeException> {
  private final Namespace namespace;
  private final MongoCollection<BsonDocument> records;
  private final BsonString pipeline;

  public SuspendedCollections(TargetClient target, String ownDatabase, String pipeline) {
    this.namespace = new Namespace(ownDatabase, "suspended");
    this.records = target.collection(namespace);
    this.pipeline = new BsonString(pipeline);
  }

  public Namespace namespace() {
    return namespace;
  }

  public void load() {
    Map<Namespace, Suspension> stored = new HashMap<>();
    for (BsonDocument it : records.find(new BsonDocument("_id.pipeline", pipeline))) {
      stored.put(
          Namespace.parse(it.getDocument("_id").getString("source").getValue()),
          new Suspension(
              Reason.decode(it.getString("reason").getValue()),
              it.getTimestamp("clusterTime").getValue(),
              it.getString("bookmark", new BsonString(Bookmark.NONE)).getValue()));
    }
    restore(stored);
  }

  @Override
  protected void store(
      ClientSession session, Namespace collection, @Nullable Suspension suspension) {
    if (suspension == null) {
      records.deleteOne(session, id(collection));
      return;
    }
    long millis = TimeUnit.SECONDS.toMillis(ClusterTime.seconds(suspension.time()));
    BsonDocument record =
        id(collection)
            .append("reason", new BsonString(suspension.reason().encoded()))
            .append("since", new BsonDateTime(millis))
            .append("clusterTime", new BsonTimestamp(suspension.time()))
            .append("bookmark", new BsonString(suspension.bookmark()));
    records.replaceOne(session, id(collection), record, new ReplaceOptions().upsert(true));
  }

  private BsonDocument id(Namespace collection) {
    BsonString source = new BsonString(collection.toString());
    return new BsonDocument("_id", new BsonDocument("pipeline", pipeline).append("source", source));
  }
}
