package dev.millrace.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableView;
import dev.millrace.testing.SinkContractTest;
import dev.millrace.writer.storage.RowBatch;
import dev.millrace.writer.storage.TableStorage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/**
 * The contract of all sinks, for a {@link TableTarget}. A subclass only returns its target. It also
 * overrides {@link #asHeld} if the storage changes the values of documents.
 */
public abstract class StorageContractTest extends SinkContractTest {
  protected static final String PIPELINE = "test";

  /** The same target each time within a test, which is empty at first. */
  protected abstract TableTarget target();

  /** Reads a collection's documents as {@code millrace verify} does, by their keys. */
  public static Map<String, BsonDocument> documents(
      TableTarget target, String pipeline, Namespace collection) {
    return documents(target, pipeline, collection, BsonDocument::parse);
  }

  /** For a target whose JSON the driver cannot parse. */
  protected static Map<String, BsonDocument> documents(
      TableTarget target,
      String pipeline,
      Namespace collection,
      Function<String, BsonDocument> parser) {
    Map<String, BsonDocument> documents = new HashMap<>();
    try (TableView view = target.parts().tables().orElseThrow().open(pipeline)) {
      List<String> keys = new ArrayList<>();
      List<String> page;
      do {
        page = view.keys(collection, keys.isEmpty() ? null : keys.getLast(), 2_000);
        keys.addAll(page);
      } while (page.size() == 2_000);
      view.rows(
          collection,
          keys,
          (key, json, version) -> {
            BsonDocument document = parser.apply(new String(json, UTF_8));
            documents.put(
                key.startsWith("{\"$sha256\"") ? CanonicalKey.of(document.get("_id")) : key,
                document);
          });
    }
    return documents;
  }

  @Override
  protected Sink openSink() {
    return target().open(context(PIPELINE));
  }

  @Override
  protected Kind kind() {
    return Kind.TABLES;
  }

  @Override
  protected Set<Trait> lacks() {
    return Set.of(Trait.KEEPS_POSITION, Trait.TAKES_PATCHES, Trait.STALLS);
  }

  @Override
  protected Map<String, BsonDocument> documents(Namespace collection) {
    return documents(target(), PIPELINE, collection);
  }

  private List<BsonDocument> rows(String table) {
    List<BsonDocument> rows = new ArrayList<>();
    try (TableStorage storage = target().openStorage(PIPELINE)) {
      if (storage.listTables().contains(table)) {
        storage.readRows(
            table,
            storage.readKeys(table, null, 100),
            (key, json, version) -> rows.add(BsonDocument.parse(new String(json, UTF_8))));
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    return rows;
  }

  @Override
  protected Optional<CommitPoint> committed() {
    return rows("millrace_commits").stream()
        .findFirst()
        .map(it ->
            new CommitPoint(
                it.isString("cluster_time")
                    ? RowVersion.time(it.getString("cluster_time").getValue())
                    : 0,
                it.getBoolean("consistent").getValue(),
                it.getString("reason").getValue(),
                it.getArray("excluded").stream().map(name -> name.asString().getValue()).toList()));
  }

  @Override
  protected void assertKeptBesideRenamed(BsonDocument kept, BsonDocument renamed) {
    assertHolds(ITEMS, renamed);
    try (TableStorage storage = target().openStorage(PIPELINE)) {
      List<String> aside =
          storage.listTables().stream().filter(it -> it.startsWith("items_until_")).toList();
      assertThat(aside).flatMap(this::rows).containsExactly(asHeld(kept));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Override
  protected void loseAll() throws Exception {
    try (TableStorage storage = target().openStorage(PIPELINE)) {
      for (String table : storage.listTables()) {
        storage.dropTable(table);
      }
    }
  }

  // The cases above reach the storage through the writer. These call it directly.

  private record Batch(Namespace collection, Map<String, Row> rows, boolean areRefreshed)
      implements RowBatch {
    @Override
    public boolean isRefreshed(String key) {
      return areRefreshed;
    }

    @Override
    public void reject(String key, String reason) {
      rejectNow(key, reason);
    }

    @Override
    public String rejectNow(String key, String reason) {
      throw new AssertionError("the storage rejected %s: %s".formatted(key, reason));
    }

    @Override
    public List<String> reportMissingValues(String key, List<String> fields) {
      return fields;
    }

    @Override
    public List<MissingField> reportMissingFields(String key, List<MissingField> fields) {
      return fields;
    }
  }

  private static Row put(long time) {
    return new Row.Put(RowVersion.afterAll(time), "{\"_id\": 1}".getBytes(UTF_8));
  }

  private static Row gone(long time) {
    return new Row.Gone(RowVersion.afterAll(time));
  }

  private static void write(TableStorage storage, String table, String key, Row row)
      throws Exception {
    storage.writeRows(table, new Batch(ORDERS, Map.of(key, row), false));
    storage.makeVisible();
  }

  private static List<String> versions(TableStorage storage, String table, String key)
      throws Exception {
    List<String> versions = new ArrayList<>();
    storage.readRows(table, List.of(key), (any, json, version) -> versions.add(version));
    return versions;
  }

  @Test
  void replacesAHigherVersionOnlyWithARefreshedRow() throws Exception {
    try (TableStorage storage = target().openStorage(PIPELINE)) {
      storage.createTable("orders");
      write(storage, "orders", "1", put(10));
      write(storage, "orders", "1", put(9));
      write(storage, "orders", "1", gone(9));
      assertThat(versions(storage, "orders", "1")).containsExactly(put(10).version());

      storage.writeRows("orders", new Batch(ORDERS, Map.of("1", put(9)), true));
      storage.makeVisible();
      assertThat(versions(storage, "orders", "1")).containsExactly(put(9).version());

      write(storage, "orders", "1", gone(9));
      assertThat(versions(storage, "orders", "1")).isEmpty();
    }
  }

  @Test
  void readsEachKeyOnceEvenIfTheLastOneOfAPageIsDeleted() throws Exception {
    try (TableStorage storage = target().openStorage(PIPELINE)) {
      // A collation may confuse these, and UTF-8 sorts the last two unlike Java.
      List<String> keys =
          List.of(
              "a",
              "A",
              "á",
              "a b",
              "10",
              "9",
              "\"'/\\%",
              "k".repeat(storage.maxKeyBytes()),
              "ｚ",
              "😀");
      storage.createTable("orders");
      for (String key : keys) {
        write(storage, "orders", key, put(1));
      }
      for (boolean deletes : List.of(false, true)) {
        List<String> read = new ArrayList<>();
        for (int size : List.of(4, 4, 2)) {
          List<String> page = storage.readKeys("orders", read.isEmpty() ? null : read.getLast(), 4);
          assertThat(page).hasSize(size);
          read.addAll(page);
          if (deletes) {
            write(storage, "orders", page.getLast(), gone(2));
          }
        }
        assertThat(read).containsExactlyInAnyOrderElementsOf(keys);
      }
    }
  }

  @Test
  void createsAndDropsATableTwiceAndThenFailsToWriteToIt() throws Exception {
    try (TableStorage storage = target().openStorage(PIPELINE)) {
      String table = storage.tableName("1 order".repeat(40));
      storage.createTable(table);
      write(storage, table, "1", put(1));
      storage.createTable(table);
      assertThat(storage.readKeys(table, null, 10)).containsExactly("1");

      storage.dropTable(table);
      storage.dropTable(table);
      assertThatException().isThrownBy(() -> write(storage, table, "1", put(2)));
      assertThat(storage.listTables()).doesNotContain(table);
    }
  }
}
