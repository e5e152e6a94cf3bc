package dev.millrace.cli.copy;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.bson.BsonDocument;
import org.bson.Document;

/** A MongoDB of its own, and what happens to it between two copies. It always has a collection. */
final class ChangingSource implements AutoCloseable {
  static final List<String> NAMES = List.of("users", "orders", "carts", "archive");
  private static final String DATABASE = "shop";

  /** Enough for a snapshot of several batches, so that a kill can leave a table half filled. */
  private static final int MANY_DOCUMENTS = 3_000;

  private final MongoServers.Kind kind;
  private final Path folder;
  private final Random random;
  private MongoServers server;
  private int lastId;

  ChangingSource(MongoServers.Kind kind, Path folder, Random random) {
    this.kind = kind;
    this.folder = folder;
    this.random = random;
    this.server = start();
  }

  private MongoServers start() {
    return MongoServers.builder().kind(kind).folder(folder.resolve("server")).start();
  }

  String uri() {
    return server.uri(DATABASE);
  }

  private MongoDatabase database() {
    return server.client().getDatabase(DATABASE);
  }

  Set<String> collections() {
    return database().listCollectionNames().into(new TreeSet<>());
  }

  /** Each document as {@code id|name|total}. */
  Set<String> rows(String collection) {
    return database()
        .getCollection(collection)
        .find()
        .projection(new Document("note", 0))
        .map(it -> it.get("_id") + "|" + it.get("name") + "|" + it.get("total"))
        .into(new TreeSet<>());
  }

  /** How many reads the server has received. */
  long requests() {
    BsonDocument commands =
        server
            .run(0, new Document("serverStatus", 1))
            .getDocument("metrics")
            .getDocument("commands");
    return Stream.of("find", "aggregate", "getMore", "listCollections")
        .filter(commands::containsKey)
        .mapToLong(it -> commands.getDocument(it).getNumber("total").longValue())
        .sum();
  }

  String anyCollection() {
    List<String> all = List.copyOf(collections());
    return all.get(random.nextInt(all.size()));
  }

  void fill() {
    insert("users", 20);
    insert("orders", MANY_DOCUMENTS);
    insert("carts", 5);
  }

  private void insert(String collection, int count) {
    database()
        .getCollection(collection)
        .insertMany(
            IntStream.range(0, count)
                .mapToObj(i ->
                    new Document("_id", ++lastId)
                        .append("name", "n" + random.nextInt(1_000))
                        .append("total", random.nextInt(1_000))
                        .append("note", "x".repeat(1_000)))
                .toList());
  }

  /** Changes each collection, and sometimes creates one. */
  void write() {
    for (String name : collections()) {
      MongoCollection<Document> collection = database().getCollection(name);
      collection.updateMany(Filters.mod("_id", 17, random.nextInt(17)), Updates.inc("total", 1));
      collection.deleteMany(Filters.mod("_id", 29, random.nextInt(29)));
      insert(name, 1 + random.nextInt(5));
    }
    insert(NAMES.get(random.nextInt(NAMES.size())), 3);
  }

  void drop(String collection) {
    database().getCollection(collection).drop();
    if (collections().isEmpty()) {
      fill();
    }
  }

  /** Returns the new name, which may replace another collection. */
  String rename(String collection) {
    List<String> others = new ArrayList<>(NAMES);
    others.remove(collection);
    String to = others.get(random.nextInt(others.size()));
    server.runOnPrimary(
        new Document("renameCollection", DATABASE + "." + collection)
            .append("to", DATABASE + "." + to)
            .append("dropTarget", true));
    return to;
  }

  void dropDatabaseAndFill() {
    database().drop();
    fill();
  }

  /** Replaces the server with a new one, whose documents reuse the ids. */
  void wipeDiskAndFill() throws IOException {
    server.close();
    Folders.delete(folder.resolve("server"));
    server = start();
    lastId = 0;
    fill();
    // The old backup names the old port as its replica set's member.
    backUp();
    write();
  }

  /** Locks the server, which is much faster than the restart of {@link MongoServers#backUp}. */
  void backUp() throws IOException {
    Path disk = folder.resolve("server/node0/data");
    Folders.delete(backup());
    server.run(0, new Document("fsync", 1).append("lock", true));
    try (Stream<Path> files = Files.walk(disk)) {
      // The server prepares further journal files even while it is locked.
      for (Path file : files.filter(it -> !it.toString().matches(".*(Prep|Tmp)log.*")).toList()) {
        Files.copy(file, backup().resolve(disk.relativize(file)));
      }
    } finally {
      server.run(0, new Document("fsyncUnlock", 1));
    }
  }

  void restore() throws IOException {
    server.restore(0, backup());
    Awaitility.await().ignoreExceptions().until(() -> !collections().isEmpty());
  }

  private Path backup() {
    return folder.resolve("backup");
  }

  @Override
  public void close() {
    server.close();
  }
}
