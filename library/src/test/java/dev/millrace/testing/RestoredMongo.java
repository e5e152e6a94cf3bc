package dev.millrace.testing;

import com.mongodb.MongoNamespace;
import com.mongodb.MongoSocketReadException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.RawBsonDocument;

/**
 * A replica set with the collections and the oplog of a fixture, so that resume positions that a
 * released version stored are valid.
 */
public final class RestoredMongo {
  private static final int OPLOG_BYTES = 64 << 20;

  private RestoredMongo() {}

  /** The oplog can be written only while the server is no member of a replica set. */
  public static MongoServers start(Path dump, Path folder) throws IOException {
    Path data = folder.resolve("mongo");
    try (MongoServers alone =
        MongoServers.builder().kind(MongoServers.Kind.STANDALONE).folder(data).start()) {
      load(dump, alone);
      try {
        alone.run(0, BsonDocument.parse("{shutdown: 1, force: true}"));
      } catch (MongoSocketReadException e) {
        // It is gone, which is the answer.
      }
      Awaitility.await().until(() -> !alone.isAlive(0));
    }
    MongoServers member =
        MongoServers.builder().kind(MongoServers.Kind.UNINITIATED).folder(data).start();
    try (MongoClient direct = MongoClients.create(member.directUri(0))) {
      BsonDocument config =
          Objects.requireNonNull(
              direct
                  .getDatabase("local")
                  .getCollection("system.replset", BsonDocument.class)
                  .find()
                  .first());
      BsonDocument self = config.getArray("members").getFirst().asDocument();
      self.put("host", new BsonString("127.0.0.1:" + member.port(0)));
      member.run(0, new BsonDocument("replSetReconfig", config).append("force", BsonBoolean.TRUE));
    }
    member.awaitPrimary();
    return member;
  }

  /** Adds the collections and views of a dump without an oplog to a running server. */
  public static void load(Path dump, MongoServers servers) throws IOException {
    byte[] bytes;
    try (InputStream in = new GZIPInputStream(Files.newInputStream(dump))) {
      bytes = in.readAllBytes();
    }
    ByteBuffer lengths = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    MongoNamespace namespace = new MongoNamespace("none.yet");
    List<RawBsonDocument> documents = new ArrayList<>();
    for (int at = 0; at < bytes.length; at += lengths.getInt(at)) {
      RawBsonDocument next = new RawBsonDocument(bytes, at, lengths.getInt(at));
      if (next.containsKey("d")) {
        documents.add((RawBsonDocument) next.getDocument("d"));
      } else {
        insert(servers, namespace, documents);
        documents.clear();
        namespace = new MongoNamespace(next.getString("ns").getValue());
        create(servers, namespace, next);
      }
    }
    insert(servers, namespace, documents);
  }

  /** With the UUID that it had: events name their collection by that. */
  private static void create(MongoServers servers, MongoNamespace namespace, BsonDocument begin) {
    if (begin.containsKey("uuid")) {
      BsonDocument operation =
          new BsonDocument("op", new BsonString("c"))
              .append("ns", new BsonString(namespace.getDatabaseName() + ".$cmd"))
              .append("ui", begin.get("uuid"))
              .append("o", begin.get("create"));
      servers.run(0, new BsonDocument("applyOps", new BsonArray(List.of(operation))));
      if (begin.containsKey("indexes")) {
        servers
            .client()
            .getDatabase(namespace.getDatabaseName())
            .runCommand(
                new BsonDocument("createIndexes", new BsonString(namespace.getCollectionName()))
                    .append("indexes", begin.get("indexes")));
      }
    } else if (begin.containsKey("create")) {
      // A view has no UUID.
      servers
          .client()
          .getDatabase(namespace.getDatabaseName())
          .runCommand(begin.getDocument("create"));
    } else if (namespace.getCollectionName().equals("oplog.rs")) {
      servers
          .client()
          .getDatabase(namespace.getDatabaseName())
          .runCommand(
              new BsonDocument("create", new BsonString(namespace.getCollectionName()))
                  .append("capped", BsonBoolean.TRUE)
                  .append("size", new BsonInt32(OPLOG_BYTES)));
    }
  }

  private static void insert(
      MongoServers servers, MongoNamespace namespace, List<RawBsonDocument> documents) {
    if (!documents.isEmpty()) {
      MongoCollection<RawBsonDocument> collection =
          servers
              .client()
              .getDatabase(namespace.getDatabaseName())
              .getCollection(namespace.getCollectionName(), RawBsonDocument.class);
      collection.insertMany(documents);
    }
  }
}
