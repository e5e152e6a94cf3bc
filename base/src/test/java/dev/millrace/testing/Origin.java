package dev.millrace.testing;

import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.RenameCollectionOptions;
import dev.millrace.lab.MongoServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/** The source's database, written to as a test wants it; knows the time of its last write. */
public final class Origin implements AutoCloseable {
  public final String name;
  private final MongoDatabase database;
  private final ClientSession session;

  public Origin(MongoServers servers, String name) {
    this(servers.client(), name);
  }

  public Origin(MongoClient client, String name) {
    this.name = name;
    this.database = client.getDatabase(name);
    this.session = client.startSession();
  }

  public MongoDatabase database() {
    return database;
  }

  public MongoCollection<BsonDocument> collection(String collection) {
    return database.getCollection(collection, BsonDocument.class);
  }

  public static BsonDocument doc(BsonValue id, String text) {
    return new BsonDocument("_id", id).append("text", new BsonString(text));
  }

  public static BsonDocument doc(int id, String text) {
    return doc(new BsonInt32(id), text);
  }

  /** Inserts the ids {@code from} to {@code to - 1}. */
  public Origin fill(String collection, int from, int to) {
    List<BsonDocument> documents = new ArrayList<>();
    for (int id = from; id < to; id++) {
      documents.add(doc(id, "as it was " + id));
    }
    collection(collection).insertMany(session, documents);
    return this;
  }

  public Origin insert(String collection, BsonDocument... documents) {
    collection(collection).insertMany(session, List.of(documents));
    return this;
  }

  public Origin insert(String collection, int id, String text) {
    return insert(collection, doc(id, text));
  }

  public Origin update(String collection, int id, String text) {
    collection(collection)
        .updateOne(
            session,
            byId(new BsonInt32(id)),
            new BsonDocument("$set", new BsonDocument("text", new BsonString(text))));
    return this;
  }

  public Origin replace(String collection, BsonDocument document) {
    collection(collection)
        .replaceOne(session, byId(Objects.requireNonNull(document.get("_id"))), document);
    return this;
  }

  public Origin delete(String collection, int id) {
    collection(collection).deleteOne(session, byId(new BsonInt32(id)));
    return this;
  }

  public Origin drop(String collection) {
    collection(collection).drop(session);
    return this;
  }

  public Origin create(String collection) {
    database.createCollection(session, collection);
    return this;
  }

  /** Also onto a name that is there already. */
  public Origin rename(String from, String to) {
    collection(from)
        .renameCollection(
            session, new MongoNamespace(name, to), new RenameCollectionOptions().dropTarget(true));
    return this;
  }

  /** All of it in one transaction. */
  public Origin together(Runnable writes) {
    session.withTransaction(() -> {
      writes.run();
      return true;
    });
    return this;
  }

  public static BsonDocument byId(BsonValue id) {
    return new BsonDocument("_id", new BsonDocument("$eq", id));
  }

  /** When the last write happened, as the server's 64 bits. */
  public long time() {
    return Objects.requireNonNull(session.getOperationTime()).getValue();
  }

  @Override
  public void close() {
    session.close();
    database.drop();
  }
}
