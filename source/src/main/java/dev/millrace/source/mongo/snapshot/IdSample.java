package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoCommandException;
import com.mongodb.ReadConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Sorts;
import com.mongodb.connection.ClusterType;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.Indexes;
import dev.millrace.source.mongo.protocol.ReadCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * Finds the ids that split a collection into ranges of about equal size, from a random sample or by
 * interpolation between the ends of a range.
 */
final class IdSample {
  /** With this many sampled ids for each part, sizes differ by about 10 %. */
  private static final int PER_PART = 400;

  /**
   * With this many sampled ids for each part, sizes differ by about 40 %. Each sampled id may cost
   * a disk read.
   */
  private static final int PER_ROUGH_PART = 25;

  /** {@code $sample} scans the whole collection if it selects one document in 20, or more. */
  private static final int FULL_SCAN_RATIO = 20;

  /** Reading an index key costs about as much as reading this many bytes of a document. */
  private static final int KEY_BYTES = 1_000;

  private static final long MAX_SECONDS = 30;

  private final MongoClient client;
  private final ClientSession session;
  private final MongoCollection<BsonDocument> collection;

  IdSample(MongoClient client, DocumentReads reads, ClientSession session, Namespace namespace) {
    this.client = client;
    this.session = session;
    this.collection =
        reads
            .database(namespace.database())
            .getCollection(namespace.collection(), BsonDocument.class);
  }

  /** Returns up to {@code parts - 1} split keys. */
  List<BsonValue> cuts(Span span, int parts) {
    List<BsonValue> even = evenCuts(span, parts);
    return even.isEmpty() ? sampledCuts(span, parts, PER_PART * parts) : even;
  }

  /** As {@link #cuts}, but always from a small sample, so the parts are less even. */
  List<BsonValue> roughCuts(Span span, int parts) {
    return sampledCuts(span, parts, PER_ROUGH_PART * parts);
  }

  /**
   * Computes evenly spaced split keys for the unread rest of a slow range; none if reading has not
   * begun, or the ids are neither ObjectIds nor integers. A new sample would be as skewed as the
   * one that chose the range: {@code $sample} can miss most of a collection's newest documents.
   */
  private List<BsonValue> evenCuts(Span span, int parts) {
    BsonValue after = span.after();
    if (after == null || !EvenCuts.canDivideFrom(after)) {
      return List.of();
    }
    BsonDocument bounds = new BsonDocument("$gt", after);
    if (span.to() != null) {
      bounds.append("$lt", span.to());
    }
    BsonDocument last =
        collection
            .find(session, ExactBson.encode(new BsonDocument("_id", bounds)))
            .projection(Projections.include("_id"))
            .sort(Sorts.descending("_id"))
            .maxTime(MAX_SECONDS, TimeUnit.SECONDS)
            .first();
    BsonValue high = last == null ? null : last.get("_id");
    return high == null ? List.of() : EvenCuts.between(after, high, parts);
  }

  private List<BsonValue> sampledCuts(Span span, int parts, int size) {
    List<RawBsonDocument> ids =
        collection
            .withReadConcern(ReadConcern.MAJORITY)
            .aggregate(
                session,
                ReadCommands.sample(span, size, isIndexCheaper(size)).stream()
                    .map(ExactBson::encode)
                    .toList(),
                RawBsonDocument.class)
            .allowDiskUse(true)
            // Fetch all ids in one reply: behind a load balancer, getMore may reach another mongos.
            .batchSize(size + 1)
            .maxTime(MAX_SECONDS, TimeUnit.SECONDS)
            .into(new ArrayList<>());
    List<BsonValue> cuts = new ArrayList<>();
    int before = 0;
    for (int part = 1; part < parts; part++) {
      int at = (int) ((long) part * ids.size() / parts);
      if (at > before) {
        cuts.add(ExactBson.id(ids.get(at)));
        before = at;
      }
    }
    return cuts;
  }

  /** Whether an index scan is faster than random reads, as with few or large documents. */
  private boolean isIndexCheaper(long size) {
    long count = 0;
    long bytes = 0;
    try {
      if (!indexHasIds()) {
        return false;
      }
      for (BsonDocument shard :
          collection
              .aggregate(session, ReadCommands.size())
              .maxTime(MAX_SECONDS, TimeUnit.SECONDS)) {
        count += shard.getNumber("count", new BsonInt64(0)).longValue();
        bytes += shard.getNumber("size", new BsonInt64(0)).longValue();
      }
    } catch (MongoCommandException e) {
      MongoRefusals.doWithout(e, "$collStats", "it may divide a collection more slowly");
      return false;
    }
    return count <= FULL_SCAN_RATIO * size || count * KEY_BYTES < size * (bytes / count);
  }

  /**
   * Whether the index alone can supply ids. It cannot on shards, which read documents to check
   * ownership, nor with a collation or in a clustered collection.
   */
  private boolean indexHasIds() {
    if (client.getClusterDescription().getType() == ClusterType.SHARDED) {
      return false;
    }
    return collection.listIndexes(session, BsonDocument.class).into(new ArrayList<>()).stream()
        .filter(index -> index.getString("name").getValue().equals("_id_"))
        .anyMatch(index -> !Indexes.hasCollation(index) && !index.containsKey("clustered"));
  }
}
