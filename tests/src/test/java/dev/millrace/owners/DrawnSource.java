package dev.millrace.owners;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.RenameCollectionOptions;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.lab.MongoServers;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.bson.Document;

/**
 * A source of {@link MistakesTest}. Both sources use the same ids, so that their rows collide. The
 * field {@code label} shows from which source and which write a row comes.
 */
final class DrawnSource implements AutoCloseable {
  static final List<String> COLLECTIONS = List.of("orders", "products", "upload");
  static final String VIEW = "report";
  static final String VIEWED = "orders";

  /** Every pipeline of collections selects this name, and another program has a table of it. */
  static final String OCCUPIED = "contracts";

  private static final int IDS = 5;

  final String name;
  final String uri;
  private final MongoDatabase database;
  private final Map<String, Set<String>> labels = new TreeMap<>();
  private int writes;

  DrawnSource(String name, MongoServers servers, String database) {
    this.name = name;
    this.uri = servers.uri(database);
    this.database = servers.client().getDatabase(database);
  }

  /** The labels that the table of this collection or view should have. */
  Set<String> rows(String table) {
    return labels.getOrDefault(table.equals(VIEW) ? VIEWED : table, Set.of());
  }

  boolean hasWritten(String label) {
    return label.startsWith(name);
  }

  /** Deletes one id and writes two, so no existing collection is empty. */
  void write(String collection, Random random) {
    database.getCollection(collection).deleteOne(Filters.eq(random.nextInt(IDS)));
    put(collection, random.nextInt(IDS));
    put(collection, random.nextInt(IDS));
    labels.put(
        collection,
        database.getCollection(collection).distinct("label", String.class).into(new TreeSet<>()));
  }

  /** Returns the document's new label. */
  String put(String collection, int id) {
    String label = name + "-" + ++writes;
    database
        .getCollection(collection)
        .replaceOne(
            Filters.eq(id), new Document("label", label), new ReplaceOptions().upsert(true));
    return label;
  }

  void rename(String from, String to) {
    database
        .getCollection(from)
        .renameCollection(
            new MongoNamespace(database.getName(), to),
            new RenameCollectionOptions().dropTarget(true));
    labels.put(to, labels.remove(from));
  }

  void out(String from, String to) {
    database.getCollection(from).aggregate(List.of(Aggregates.out(to))).toCollection();
    labels.put(to, rows(from));
  }

  void drop(String collection) {
    database.getCollection(collection).drop();
    labels.remove(collection);
  }

  /** The pipelines of views define their own view of this name, which stays. */
  void createAndDropView() {
    database.createView(VIEW, VIEWED, List.of());
    database.getCollection(VIEW).drop();
  }

  void dropDatabase() {
    database.drop();
    labels.clear();
  }

  @Override
  public void close() {
    dropDatabase();
  }
}
