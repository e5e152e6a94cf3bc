package dev.millrace.owners;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.lab.MongoServers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;

/** The source of a {@link CarefulOperator}, and the rows that its tables must have. */
final class MovingSource implements AutoCloseable {
  static final List<String> COLLECTIONS = List.of("orders", "products");

  private final String name;
  private final CarefulOperator.Kind kind;
  private final Deque<Server> servers;
  private final Map<String, Map<Integer, String>> rows = new HashMap<>();
  private int writes;
  private int movedAt;

  /**
   * @param uri has the pipelines' user
   */
  record Server(MongoServers servers, String uri) {}

  MovingSource(String name, CarefulOperator.Kind kind, List<Server> servers) {
    this.name = name;
    this.kind = kind;
    this.servers = new ArrayDeque<>(servers);
    COLLECTIONS.forEach(it -> rows.put(it, new HashMap<>()));
  }

  String uri() {
    return servers.getFirst().uri() + "&appName=" + name;
  }

  Collection<String> labels(String table) {
    return rows.get(table).values();
  }

  private MongoCollection<Document> collection(String collection) {
    return servers.getFirst().servers().client().getDatabase(name).getCollection(collection);
  }

  /** Deletes, replaces and inserts documents in each collection. */
  void write(Random random) {
    for (String each : COLLECTIONS) {
      // Only a snapshot can replace the rows of a server whose clock was ahead.
      List<Integer> ids =
          collection(each)
              .distinct(
                  "_id",
                  Filters.gte("_id", kind == CarefulOperator.Kind.STREAM ? movedAt : 0),
                  Integer.class)
              .into(new ArrayList<>());
      Collections.shuffle(ids, random);
      if (ids.size() > 1) {
        collection(each).deleteOne(Filters.eq(ids.getFirst()));
        if (kind != CarefulOperator.Kind.ARCHIVE) {
          rows.get(each).remove(ids.getFirst());
        }
        put(each, ids.getLast());
      }
      put(each, writes);
      put(each, writes);
    }
  }

  private void put(String collection, int id) {
    String label = id + "-" + writes++;
    collection(collection)
        .replaceOne(
            Filters.eq(id), new Document("label", label), new ReplaceOptions().upsert(true));
    rows.get(collection).put(id, label);
  }

  /** Drops all collections, and fills them with new documents. */
  void rebuild() {
    for (String each : COLLECTIONS) {
      collection(each).drop();
      if (kind != CarefulOperator.Kind.ARCHIVE) {
        rows.get(each).clear();
      }
      put(each, writes);
    }
  }

  void moveToNextServer() {
    List<MongoCollection<Document>> former = COLLECTIONS.stream().map(this::collection).toList();
    servers.addLast(servers.removeFirst());
    for (MongoCollection<Document> each : former) {
      collection(each.getNamespace().getCollectionName())
          .insertMany(each.find().into(new ArrayList<>()));
      each.drop();
    }
    movedAt = writes;
  }

  /** Makes the server refuse the pipelines' reads with the error HostUnreachable. */
  void duringOutage(Runnable work) {
    MongoServers server = servers.getFirst().servers();
    server.failPoint(
        "failCommand",
        new BsonString("alwaysOn"),
        BsonDocument.parse(
            "{failCommands: ['getMore', 'aggregate', 'listCollections'], errorCode: 6, appName: '%s'}"
                .formatted(name)));
    try {
      work.run();
    } finally {
      server.failPointOff("failCommand");
    }
  }

  @Override
  public void close() {
    servers.forEach(it -> it.servers().client().getDatabase(name).drop());
  }
}
