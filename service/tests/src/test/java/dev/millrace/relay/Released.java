package dev.millrace.relay;

import com.mongodb.MongoNamespace;
import com.mongodb.MongoSocketReadException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.NatsServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.RawBsonDocument;

/**
 * Servers and files as a released Millrace left them: {@code src/test/resources/fixtures} has them,
 * and says how they are made. The source has its oplog again, so the stored positions are valid as
 * they are.
 */
final class Released implements AutoCloseable {
  private static final int OPLOG_BYTES = 64 << 20;

  final Path folder;
  final MongoServers mongo;
  final NatsServer nats;
  private final String version;
  private final String database = Lab.freshName("released");

  /**
   * @param version the commit that was released
   * @param folder an empty one
   */
  Released(String version, Path folder) throws IOException, SQLException {
    this.version = version;
    this.folder = folder;
    unzip("files/", folder);
    mongo = startMongo();
    nats = startNats();
    Lab.postgres().createDatabase(database);
    try (Connection connection = DriverManager.getConnection(postgres());
        Statement statement = connection.createStatement()) {
      // Lines with a backslash are for psql.
      statement.execute(
          Files.readString(file("postgres.sql"))
              .lines()
              .filter(line -> !line.startsWith("\\"))
              .collect(Collectors.joining("\n")));
    }
  }

  /** A file among the fixtures, never to be written. */
  Path file(String name) {
    URL found = Released.class.getResource("/fixtures/%s/%s".formatted(version, name));
    try {
      return Path.of(Objects.requireNonNull(found, name).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** How JDBC reaches the restored tables. */
  String postgres() {
    return Lab.postgres().url(database);
  }

  /** What the configuration among the fixtures refers to. */
  Map<String, String> variables() {
    return new HashMap<>(
        Map.of(
            "SOURCE", mongo.uri(),
            "NATS", nats.url(),
            "POSTGRES", Lab.postgres().uri(database),
            "FOLDER", folder.toString(),
            "HTTP_PORT", "0"));
  }

  private void unzip(String below, Path target) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file("files.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().startsWith(below)) {
          Path file = target.resolve(entry.getName().substring(below.length()));
          Files.createDirectories(Objects.requireNonNull(file.getParent()));
          Files.copy(zip, file);
        }
      }
    }
  }

  private NatsServer startNats() throws IOException {
    NatsServer server = NatsServer.builder().start();
    server.kill();
    unzip("nats/", server.logFile().resolveSibling("store"));
    server.restart();
    return server;
  }

  /** The oplog can be written only while the server is no member of a replica set. */
  private MongoServers startMongo() throws IOException {
    Path data = folder.resolve("mongo");
    try (MongoServers alone =
        MongoServers.builder().kind(MongoServers.Kind.STANDALONE).folder(data).start()) {
      load(alone);
      try {
        alone.run(0, BsonDocument.parse("{shutdown: 1, force: true}"));
      } catch (MongoSocketReadException e) {
        // It is gone, which is the answer.
      }
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !alone.isAlive(0));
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

  private void load(MongoServers servers) throws IOException {
    byte[] bytes;
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file("mongodb.bson.gz")))) {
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

  @Override
  public void close() {
    mongo.close();
    nats.close();
  }
}
