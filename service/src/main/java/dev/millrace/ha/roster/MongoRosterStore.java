package dev.millrace.ha.roster;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoException;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.UpdateOptions;
import dev.millrace.ha.roster.Roster.Group;
import dev.millrace.ha.roster.Roster.Instance;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster's {@link Roster}: one document beside the pipelines' positions, {@code {_id:
 * {cluster: name}, format, group: {id, members: {ID: address}}, instances: {ID: {raft, http, since,
 * seen}}}}.
 */
public final class MongoRosterStore implements RosterStore {
  /**
   * The version of the stored format. Increase it if you change the format so that older versions
   * of Millrace cannot read it.
   */
  private static final int FORMAT = 1;

  private static final WriteConcern MAJORITY =
      WriteConcern.MAJORITY.withWTimeout(10, TimeUnit.SECONDS);

  private final MongoClient client;
  private final MongoCollection<BsonDocument> collection;
  private final BsonDocument id;

  /** Creates a store that has its own client, and connects on first use. */
  public MongoRosterStore(String uri, Namespace namespace, String cluster) {
    this.client = MongoClients.connect(uri);
    this.collection =
        client
            .getDatabase(namespace.database())
            .getCollection(namespace.collection(), BsonDocument.class)
            .withReadConcern(ReadConcern.MAJORITY)
            .withWriteConcern(MAJORITY);
    this.id = new BsonDocument("_id", new BsonDocument("cluster", new BsonString(cluster)));
  }

  @Override
  public Optional<Roster> read() {
    BsonDocument found =
        translatingErrors(
            "reading the instances of the cluster",
            () ->
                collection
                    .aggregate(
                        List.of(
                            new BsonDocument("$match", id),
                            new BsonDocument(
                                "$set", new BsonDocument("now", new BsonString("$$NOW")))))
                    .first());
    return found == null ? Optional.empty() : Optional.of(rosterIn(found));
  }

  private static Roster rosterIn(BsonDocument found) {
    int format = Format.of(found);
    if (format > FORMAT) {
      throw Failure.outdated(
          "the other instances of the cluster run a newer version of Millrace (format %d, this version reads up to %d): upgrade this instance"
              .formatted(format, FORMAT));
    }
    Map<String, Instance> instances = new LinkedHashMap<>();
    found
        .getDocument("instances", new BsonDocument())
        .forEach((name, value) -> {
          BsonDocument one = value.asDocument();
          instances.put(
              name,
              new Instance(
                  name,
                  text(one, "raft"),
                  text(one, "http"),
                  time(one, "since"),
                  time(one, "seen")));
        });
    Optional<Group> group =
        Optional.ofNullable(found.get("group"))
            .map(BsonValue::asDocument)
            .map(it -> {
              Map<String, String> members = new LinkedHashMap<>();
              it.getDocument("members")
                  .forEach((name, address) -> members.put(name, address.asString().getValue()));
              return new Group(UUID.fromString(text(it, "id")), members);
            });
    return new Roster(group, instances, time(found, "now"));
  }

  private static String text(BsonDocument document, String key) {
    return document.getString(key, new BsonString("")).getValue();
  }

  private static Instant time(BsonDocument document, String key) {
    BsonValue time = document.get(key);
    return time == null ? Instant.EPOCH : Instant.ofEpochMilli(time.asDateTime().getValue());
  }

  @Override
  public void seen(String instance, String raft, String http, boolean first) {
    String at = "instances." + instance + ".";
    BsonDocument now = new BsonDocument(at + "seen", BsonBoolean.TRUE);
    if (first) {
      now.append(at + "since", BsonBoolean.TRUE);
    }
    BsonDocument update =
        new BsonDocument(
                "$set",
                new BsonDocument(at + "raft", new BsonString(raft))
                    .append(at + "http", new BsonString(http)))
            // A newer instance may have raised the format since this one read the roster.
            .append("$max", new BsonDocument("format", new BsonInt32(FORMAT)))
            .append("$currentDate", now);
    translatingErrors(
        "registering this instance",
        () -> {
          try {
            return collection.updateOne(id, update, new UpdateOptions().upsert(true));
          } catch (MongoWriteException e) {
            if (e.getError().getCategory() != ErrorCategory.DUPLICATE_KEY) {
              throw e;
            }
            // Another instance created the document at the same time, so update that one.
            return collection.updateOne(id, update);
          }
        });
  }

  @Override
  public void form(Roster roster, Map<String, String> members) {
    BsonDocument update = setting(new Group(UUID.randomUUID(), members));
    BsonDocument forgotten = new BsonDocument();
    for (Instance one : roster.instances().values()) {
      if (roster.isMember(one.id()) && !members.containsKey(one.id())) {
        forgotten.append("instances." + one.id(), BsonBoolean.TRUE);
      }
    }
    if (!forgotten.isEmpty()) {
      update.append("$unset", forgotten);
    }
    replaceGroup(roster.group(), update);
  }

  @Override
  public void restore(Group group) {
    replaceGroup(Optional.empty(), setting(group));
  }

  private static BsonDocument setting(Group group) {
    BsonDocument addresses = new BsonDocument();
    group.members().forEach((name, address) -> addresses.append(name, new BsonString(address)));
    return new BsonDocument(
        "$set",
        new BsonDocument(
            "group",
            new BsonDocument("id", new BsonString(group.id().toString()))
                .append("members", addresses)));
  }

  /** Applies the update only if the stored group is the expected one. */
  private void replaceGroup(Optional<Group> expected, BsonDocument update) {
    BsonDocument before = id.clone();
    before.append(
        "group.id",
        expected
            .<BsonValue>map(it -> new BsonString(it.id().toString()))
            .orElse(new BsonDocument("$exists", BsonBoolean.FALSE)));
    translatingErrors(
        "storing the members of the cluster", () -> collection.updateOne(before, update));
  }

  @Override
  public void forget(String instance) {
    String at = "instances." + instance;
    BsonDocument update = new BsonDocument("$unset", new BsonDocument(at, BsonBoolean.TRUE));
    translatingErrors("removing an instance", () -> collection.updateOne(id, update));
  }

  @Override
  public void close() {
    client.close();
  }

  @SuppressWarnings("TypeParameterUnusedInFormals")
  private static <T extends @Nullable Object> T translatingErrors(
      String doing, Supplier<T> action) {
    try {
      return action.get();
    } catch (MongoException e) {
      throw MongoFailures.of(e, doing);
    } catch (IllegalStateException e) {
      // The driver throws this if the client is closed.
      throw MongoFailures.closed(doing, e);
    }
  }
}
