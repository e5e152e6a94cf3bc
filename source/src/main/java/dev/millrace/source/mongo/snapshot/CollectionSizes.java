package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoCommandException;
import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ClusterType;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.ReadCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt64;

/** Reads MongoDB's estimates of the sizes of collections. Thread-safe. */
final class CollectionSizes {
  /** Both are -1 if they are unknown. */
  record Size(long rows, long bytes) {
    static final Size UNKNOWN = new Size(-1, -1);
  }

  private final MongoClient client;
  private final long maxMillis;
  private volatile boolean hasDataSize;

  CollectionSizes(MongoClient client, long maxMillis) {
    this.client = client;
    this.maxMillis = maxMillis;
    this.hasDataSize = client.getClusterDescription().getType() == ClusterType.REPLICA_SET;
  }

  Size of(Namespace name) {
    long rows = 0;
    long bytes = 0;
    try {
      for (BsonDocument shard : sizes(name)) {
        rows += shard.getNumber("count", new BsonInt64(0)).longValue();
        bytes += shard.getNumber("size", new BsonInt64(0)).longValue();
      }
    } catch (MongoCommandException e) {
      // If the collection was dropped, the change stream reports that.
      MongoRefusals.doWithout(e, "$collStats", "a snapshot shows no percentage, and may be slower");
      return Size.UNKNOWN;
    }
    return new Size(rows, bytes);
  }

  /** Prefers {@code dataSize}: it is eight times as fast, but not available everywhere. */
  private List<BsonDocument> sizes(Namespace name) {
    if (hasDataSize) {
      try {
        BsonDocument size =
            client
                .getDatabase(name.database())
                .runCommand(
                    ReadCommands.dataSize(name, maxMillis),
                    ReadPreference.primary(),
                    BsonDocument.class);
        return List.of(size.append("count", size.getNumber("numObjects")));
      } catch (MongoCommandException e) {
        MongoRefusals.doWithout(e, "dataSize", "it measures collections more slowly");
        hasDataSize = e.getErrorCode() == MongoFailures.UNAUTHORIZED;
      }
    }
    return statistics(name);
  }

  private List<BsonDocument> statistics(Namespace name) {
    return client
        .getDatabase(name.database())
        .getCollection(name.collection(), BsonDocument.class)
        .withReadPreference(ReadPreference.primary())
        .aggregate(ReadCommands.size())
        .maxTime(maxMillis, TimeUnit.MILLISECONDS)
        .into(new ArrayList<>());
  }
}
