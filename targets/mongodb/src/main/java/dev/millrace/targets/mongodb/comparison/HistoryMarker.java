package dev.millrace.targets.mongodb.comparison;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Projections;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.BsonValues;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.definitions.Catalog;
import dev.millrace.targets.mongodb.definitions.Definition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.RawBsonDocument;

/**
 * Records the current UUID, cluster time and server processes of collections, as {@link
 * HistoryMark}s. Throws the driver's exceptions.
 */
final class HistoryMarker {
  private static final int LIMIT_MILLIS = 20_000;

  private final MongoClient client;
  private final Catalog catalog;

  HistoryMarker(MongoClient client) {
    this.client = client;
    this.catalog = new Catalog(client);
  }

  /** Returns a mark for each collection, all with the same cluster time. */
  Map<Namespace, HistoryMark> mark(Set<Namespace> names) {
    Map<Namespace, String> uuids = new HashMap<>();
    listed(names)
        .forEach(it -> it.uuid().ifPresent(uuid -> uuids.put(it.name(), uuid.asUuid().toString())));
    HistoryMark.Servers servers = servers();
    long time = uuids.isEmpty() ? ClusterTime.NONE : now(uuids.keySet());
    return names.stream()
        .collect(
            Collectors.toMap(
                name -> name,
                name -> new HistoryMark(name, uuids.getOrDefault(name, ""), time, servers)));
  }

  /**
   * Returns the definitions of those collections that exist. A single collection is looked up by
   * name instead of by listing its database: the audit asks for one collection at a time, and a
   * database can have thousands.
   */
  private Stream<Definition> listed(Set<Namespace> names) {
    return names.size() == 1
        ? catalog.listed(names.iterator().next()).stream()
        : names.stream()
            .map(Namespace::database)
            .distinct()
            .flatMap(database -> catalog.list(database).values().stream())
            .filter(it -> names.contains(it.name()));
  }

  /**
   * Returns a cluster time that includes all acknowledged writes, and that a change stream reaches
   * without waiting.
   *
   * <p>A linearizable read appends a no-op to the oplog, so the time just before that entry
   * qualifies. Shards have separate clocks, so a second read waits until each has reached the
   * latest of their times.
   */
  private long now(Set<Namespace> existing) {
    BsonDocument confirmed = new BsonDocument("level", new BsonString("linearizable"));
    if (!catalog.isSharded()) {
      return ClusterTime.before(read(existing.iterator().next(), confirmed));
    }
    long latest =
        existing.stream()
            .mapToLong(name -> read(name, confirmed))
            .reduce(ClusterTime.NONE, ClusterTime::later);
    BsonDocument reached =
        new BsonDocument("level", new BsonString("majority"))
            .append("afterClusterTime", new BsonTimestamp(latest));
    existing.forEach(name -> read(name, reached));
    return ClusterTime.before(latest);
  }

  /** Reads one id from each shard of the collection, and returns the time of the reply. */
  private long read(Namespace name, BsonDocument concern) {
    BsonDocument command =
        new BsonDocument("find", new BsonString(name.collection()))
            .append("projection", TargetClient.BY_ID)
            .append("limit", new BsonInt32(1))
            .append("singleBatch", BsonBoolean.TRUE)
            .append("readConcern", concern)
            .append("maxTimeMS", new BsonInt32(LIMIT_MILLIS));
    return client
        .getDatabase(name.database())
        .runCommand(command, RawBsonDocument.class)
        .getTimestamp("operationTime")
        .getValue();
  }

  static BsonDocument hello(MongoClient client) {
    return client
        .getDatabase("admin")
        .runCommand(new BsonDocument("hello", new BsonInt32(1)), BsonDocument.class);
  }

  private HistoryMark.Servers servers() {
    BsonDocument hello = hello(client);
    List<String> answering =
        Stream.ofNullable(hello.get("topologyVersion"))
            .map(it -> it.asDocument().getObjectId("processId").getValue().toHexString())
            .toList();
    Stream<String> monitored =
        client.getClusterDescription().getServerDescriptions().stream()
            .flatMap(it -> Stream.ofNullable(it.getTopologyVersion()))
            .map(it -> it.getProcessId().toHexString());
    List<String> known = Stream.concat(answering.stream(), monitored).distinct().toList();
    return catalog.isSharded()
        ? new HistoryMark.Servers(shards(), known, known)
        : new HistoryMark.Servers(
            BsonValues.text(BsonValues.only(hello, List.of("setVersion"))), answering, known);
  }

  /** Hashes the list of shards. Adding or removing a shard changes a {@code topologyTime} in it. */
  private String shards() {
    return BsonValues.hash(
        String.join(
            "",
            catalog
                .collection(new Namespace("config", "shards"))
                .find()
                .projection(Projections.include("topologyTime"))
                .sort(TargetClient.BY_ID)
                .map(BsonValues::text)));
  }
}
