package dev.millrace.targets.mongodb.definitions;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.targets.mongodb.client.BsonValues;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the definitions (options, indexes, shard keys and views) of a deployment. Throws the
 * driver's exceptions. Thread-safe.
 */
public final class Catalog {
  /**
   * The fingerprint of a time series whose UUID is unknown. Older versions of Millrace stored it
   * for every time series.
   */
  static final String ANY_TIME_SERIES = "time series";

  private static final String BUCKETS = "system.buckets.";

  private final MongoClient client;
  private final boolean readsShardKeys;
  private volatile @Nullable Boolean sharded;

  public Catalog(MongoClient client) {
    this(client, true);
  }

  private Catalog(MongoClient client, boolean readsShardKeys) {
    this.client = client;
    this.readsShardKeys = readsShardKeys;
  }

  /** Returns the catalog for a running pipeline, which sees shard keys only if it copies them. */
  static Catalog of(MongoClient client, DefinitionScope scope) {
    return new Catalog(client, scope != DefinitionScope.DEFAULT);
  }

  /**
   * Lists the collections, views and time series of a database with one request, without indexes
   * and shard keys.
   */
  public Map<Namespace, Definition> list(String database) {
    return list(database, new BsonDocument());
  }

  private Map<Namespace, Definition> list(String database, BsonDocument filter) {
    Map<Namespace, Definition> all = new TreeMap<>();
    for (BsonDocument each :
        client.getDatabase(database).listCollections(BsonDocument.class).filter(filter)) {
      Namespace name = new Namespace(database, each.getString("name").getValue());
      Definition.Kind kind =
          switch (each.getString("type").getValue()) {
            case "view" -> Definition.Kind.VIEW;
            case "timeseries" -> Definition.Kind.TIME_SERIES;
            default -> Definition.Kind.COLLECTION;
          };
      Optional<BsonBinary> uuid =
          Optional.ofNullable(each.getDocument("info", new BsonDocument()).get("uuid"))
              .filter(any -> kind == Definition.Kind.COLLECTION)
              .map(BsonValue::asBinary);
      BsonDocument options = each.getDocument("options", new BsonDocument());
      all.put(
          name,
          new Definition(name, kind, uuid, options, List.of(), new Definition.ShardKey.None()));
    }
    return all;
  }

  /** The names in a database; none if the user may not list them. */
  public Set<Namespace> visibleNames(String database) {
    return MongoRefusals.unlessRefused(
            "listCollections in " + database,
            "it overlooks the collections there",
            () -> list(database).keySet())
        .orElse(Set.of());
  }

  /** Looks up one name, without indexes and shard key. */
  public Optional<Definition> listed(Namespace name) {
    BsonDocument filter = new BsonDocument("name", new BsonString(name.collection()));
    return Optional.ofNullable(list(name.database(), filter).get(name));
  }

  /** Reads the whole definition. */
  public Optional<Definition> read(Namespace name) {
    return listed(name).flatMap(this::withIndexesAndShardKey);
  }

  /** Adds indexes and shard key to a listed definition; empty if it was dropped meanwhile. */
  Optional<Definition> withIndexesAndShardKey(Definition listed) {
    if (listed.kind() == Definition.Kind.VIEW) {
      return Optional.of(listed);
    }
    List<IndexSpec> indexes =
        collection(listed.name())
            .listIndexes(BsonDocument.class)
            .map(IndexSpec::new)
            .into(new ArrayList<>());
    // No indexes means that the collection was dropped, because only a time series can have none.
    if (indexes.isEmpty() && listed.kind() == Definition.Kind.COLLECTION) {
      return Optional.empty();
    }
    indexes.removeIf(IndexSpec::isBuiltIn);
    return Optional.of(listed.with(listed.options(), indexes, shardKey(listed)));
  }

  /**
   * Identifies an existing view by its definition, and a time series by the UUID of its buckets.
   */
  public String fingerprint(Definition present) {
    if (present.kind() == Definition.Kind.VIEW) {
      return present.viewFingerprint();
    }
    Namespace name = present.name();
    BsonDocument buckets =
        client
            .getDatabase(name.database())
            .listCollections(BsonDocument.class)
            .filter(
                Filters.and(
                    Filters.in("name", name.collection(), BUCKETS + name.collection()),
                    Filters.exists("info.uuid")))
            .first();
    return buckets == null
        ? ANY_TIME_SERIES
        : "buckets " + buckets.getDocument("info").getBinary("uuid").asUuid();
  }

  public MongoCollection<BsonDocument> collection(Namespace name) {
    return client.getDatabase(name.database()).getCollection(name.collection(), BsonDocument.class);
  }

  public record Size(long documents, long bytes) {}

  /** Reads a collection's size from the statistics of all its shards. */
  public Size size(Namespace name) {
    long documents = 0;
    long bytes = 0;
    for (BsonDocument shard :
        collection(name)
            .aggregate(List.of(BsonDocument.parse("{$collStats: {storageStats: {}}}")))) {
      BsonDocument statistics = shard.getDocument("storageStats");
      documents += BsonValues.number(statistics, "count").orElse(0L);
      bytes += BsonValues.number(statistics, "size").orElse(0L);
    }
    return new Size(documents, bytes);
  }

  /** Whether a collection exceeds the size or count limit of {@code capped}, by its statistics. */
  public boolean exceeds(Namespace name, Definition capped) {
    Size size = size(name);
    // A single document never exceeds the cap, because a capped collection always keeps its newest
    // document.
    return size.documents() > 1
        && (BsonValues.number(capped.options(), "size").filter(it -> size.bytes() > it).isPresent()
            || BsonValues.number(capped.options(), "max")
                .filter(it -> it > 0 && size.documents() > it)
                .isPresent());
  }

  public boolean isSharded() {
    Boolean known = sharded;
    if (known == null) {
      known = ServerFacts.hello(client).containsKey("msg");
      sharded = known;
    }
    return known;
  }

  private Definition.ShardKey shardKey(Definition listed) {
    if (!readsShardKeys || !isSharded()) {
      return new Definition.ShardKey.None();
    }
    Namespace name = listed.name();
    BsonDocument entry;
    try {
      entry =
          collection(new Namespace("config", "collections"))
              .find(
                  Filters.in(
                      "_id", name.toString(), name.database() + "." + BUCKETS + name.collection()))
              .first();
    } catch (MongoCommandException e) {
      MongoRefusals.requireRefusal(
          e, "reads of config.collections", "it does not know the shard keys");
      return new Definition.ShardKey.Unknown();
    }
    // MongoDB 8.0 lists an unsharded collection as "unsplittable" if it was moved to another shard.
    // Such an entry counts as having no shard key.
    if (entry == null || entry.getBoolean("unsplittable", BsonBoolean.FALSE).getValue()) {
      return new Definition.ShardKey.None();
    }
    BsonDocument key = entry.getDocument("key");
    return new Definition.ShardKey.By(
        listed.kind() == Definition.Kind.TIME_SERIES
            ? ofMeasurements(key, listed.options().getDocument(Definition.TIME_SERIES))
            : key);
  }

  /** Converts the stored shard key of a time series from bucket fields to the user's fields. */
  private static BsonDocument ofMeasurements(BsonDocument ofBuckets, BsonDocument series) {
    BsonDocument key = new BsonDocument();
    ofBuckets.forEach((field, kind) ->
        key.append(
            field.startsWith("meta")
                ? series.getString("metaField").getValue() + field.substring("meta".length())
                : series.getString("timeField").getValue(),
            kind));
    return key;
  }
}
