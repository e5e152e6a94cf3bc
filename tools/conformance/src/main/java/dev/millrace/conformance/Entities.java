package dev.millrace.conformance;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.conformance.Case.Entity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;

/** The clients, databases and collections of one case, by their ids. */
final class Entities implements AutoCloseable {
  /** The object of operations that the test runner executes itself. */
  static final String RUNNER = "testRunner";

  private final Deployment deployment;
  private final Map<String, Client> clients = new HashMap<>();
  private final Map<String, MongoDatabase> databases = new HashMap<>();
  private final Map<String, MongoCollection<BsonDocument>> collections = new HashMap<>();

  /**
   * A client under test.
   *
   * @param observed the kinds of events that the case checks; all are recorded for the failure
   *     report
   */
  record Client(MongoClient client, EventRecorder recorder, Set<String> observed) {}

  Entities(Deployment deployment) {
    this.deployment = deployment;
  }

  void create(List<Entity> entities) {
    for (Entity entity : entities) {
      switch (entity) {
        case Entity.Client client -> clients.put(client.id(), open(client));
        case Entity.Database database ->
            databases.put(
                database.id(), client(database.client()).client().getDatabase(database.name()));
        case Entity.Collection collection ->
            collections.put(collection.id(), collection(collection));
      }
    }
  }

  private Client open(Entity.Client client) {
    EventRecorder recorder = new EventRecorder();
    MongoClient opened =
        MongoClients.create(
            deployment
                .underTest(client.options(), client.allRouters())
                .addCommandListener(recorder)
                .applyToConnectionPoolSettings(pool -> pool.addConnectionPoolListener(recorder))
                .build());
    return new Client(opened, recorder, client.observed());
  }

  private MongoCollection<BsonDocument> collection(Entity.Collection entity) {
    MongoCollection<BsonDocument> collection =
        database(entity.database()).getCollection(entity.name(), BsonDocument.class);
    return entity.w().map(w -> collection.withWriteConcern(new WriteConcern(w))).orElse(collection);
  }

  Client client(String id) {
    return known(clients, id);
  }

  MongoDatabase database(String id) {
    return known(databases, id);
  }

  MongoCollection<BsonDocument> collection(String id) {
    return known(collections, id);
  }

  private static <T> T known(Map<String, T> entities, String id) {
    T entity = entities.get(id);
    if (entity == null) {
      throw new Fields.NotUnderstood("the entity " + id + " here");
    }
    return entity;
  }

  /** The commands of all clients with their outcomes, for the failure report. */
  List<String> lines() {
    return clients.values().stream().flatMap(client -> client.recorder().lines().stream()).toList();
  }

  @Override
  public void close() {
    clients.values().forEach(client -> client.client().close());
  }
}
