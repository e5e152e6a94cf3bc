package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.Lab;
import dev.millrace.lab.QuickJvm;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.Repeats;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A program that stores the position with its data gets every change once, wherever it is killed:
 * in a snapshot, between two batches, before and after its own commit.
 */
@NeedsServers
@GuardsData
class ExactlyOnceTest {
  private static final List<String> COLLECTIONS = List.of("a", "b", "c");
  private static final int DOCUMENTS = 3_000;

  private final String database = Lab.freshName("once");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);

  @TempDir Path folder;

  @AfterEach
  void drop() {
    source.drop();
  }

  private MongoCollection<BsonDocument> in(String collection) {
    return source.getCollection(collection, BsonDocument.class);
  }

  private void fill() {
    for (String name : COLLECTIONS) {
      in(name)
          .insertMany(
              IntStream.range(0, DOCUMENTS)
                  .mapToObj(i -> new BsonDocument("_id", new BsonInt32(i)))
                  .toList());
    }
  }

  /** Changes at random, with a collection that is dropped now and then. */
  private void write(Random random, IntPredicate continues) {
    for (int i = 0; continues.test(i); i++) {
      String name = COLLECTIONS.get(random.nextInt(COLLECTIONS.size()));
      BsonDocument id = new BsonDocument("_id", new BsonInt32(random.nextInt(DOCUMENTS * 2)));
      if (random.nextInt(500) == 0) {
        in(name).drop();
      } else if (random.nextInt(4) == 0) {
        in(name).deleteOne(id);
      } else {
        in(name)
            .replaceOne(
                id, id.clone().append("n", new BsonInt32(i)), new ReplaceOptions().upsert(true));
      }
    }
  }

  private Map<String, BsonDocument> present(String collection) {
    Map<String, BsonDocument> documents = new HashMap<>();
    in(collection)
        .find()
        .forEach(it -> documents.put(CanonicalKey.of(it.get("_id", BsonNull.VALUE)), it));
    return documents;
  }

  private void awaitAll(DocumentStore store) {
    await()
        .untilAsserted(() -> {
          for (String name : COLLECTIONS) {
            assertThat(store.documents(new Namespace(database, name))).isEqualTo(present(name));
          }
        });
  }

  /** A token for a change; for a document of a snapshot, which one. */
  private static void assertOnce(List<ChangeEvent> events) {
    Set<Object> seen = new HashSet<>();
    Map<String, Integer> snapshots = new HashMap<>();
    for (ChangeEvent change : events) {
      String name = change.collection();
      BsonDocument raw = change.rawEvent();
      Object identity =
          switch (change.operation()) {
            case SNAPSHOT_START, SNAPSHOT_END ->
                change.operation() + name + snapshots.merge(name, 1, Integer::sum);
            case READ -> List.of(name, snapshots.getOrDefault(name, 0), change.id());
            case DROP -> {
              snapshots.merge(name, 1, Integer::sum);
              yield Objects.requireNonNull(raw).getDocument("_id");
            }
            default -> Objects.requireNonNull(raw).getDocument("_id");
          };
      assertThat(seen.add(identity)).as("%s comes once", change).isTrue();
    }
  }

  /** One run of the program, from its start to its death. Then nothing of it gets through. */
  private static final class Life implements BatchHandler {
    private final DocumentStore store;
    private final boolean commits;
    private final CountDownLatch batches;

    /**
     * @param commits whether it dies after its last commit rather than before it
     */
    Life(DocumentStore store, int batches, boolean commits) {
      this.store = store;
      this.batches = new CountDownLatch(batches);
      this.commits = commits;
    }

    @Nullable String position() {
      assertThat(batches.getCount()).isPositive();
      return store.position();
    }

    @Override
    public void handle(ChangeBatch batch) {
      boolean dead = batches.getCount() == 0;
      boolean dies = batches.getCount() == 1;
      if (!dead && (!dies || commits)) {
        store.store(batch);
      }
      batches.countDown();
      assertThat(dead || dies).as("killed").isFalse();
    }
  }

  @Test
  void everyChangeTakesEffectOnceOverManyDeaths() throws Exception {
    Random random = new Random(20_261_220);
    fill();
    DocumentStore store = new DocumentStore();
    int fewest = Repeats.of(2_000, 6_000);
    // Without writes, a life would wait ten seconds or more for each batch.
    AtomicBoolean dying = new AtomicBoolean(true);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> write(new Random(7), i -> i < fewest || dying.get()));
    try {
      for (int death = 0; death < Repeats.of(8, 15); death++) {
        Life life = new Life(store, 1 + random.nextInt(12), random.nextBoolean());
        Replication replication = start(life::position, life);
        life.batches.await();
        replication.close();
      }
    } finally {
      dying.set(false);
    }
    writer.join();
    try (Replication last = start(store::position, store::store)) {
      awaitAll(store);
      assertThat(last.end()).isNotDone();
    }
    assertOnce(store.events());
  }

  private Replication start(Callable<@Nullable String> position, BatchHandler handler) {
    return Replication.builder("once", Lab.mongo().uri(database))
        .closeWithin(Patience.LIMIT)
        .lastPosition(position)
        .start(handler);
  }

  /**
   * A program of its own. A line of its file is a batch with its position; without its end, it was
   * not stored.
   */
  static final class Program {
    private Program() {}

    /** Takes a URI and a file, and prints a line when a batch is stored. */
    public static void main(String[] args) throws IOException {
      Path file = Path.of(args[1]);
      Files.writeString(file, whole(file));
      Replication.builder("killed", args[0])
          .lastPosition(() -> {
            List<BsonDocument> batches = batches(file);
            return batches.isEmpty() ? null : batches.getLast().getString("position").getValue();
          })
          .start(batch -> {
            BsonArray changes = new BsonArray();
            batch.forEach(change -> changes.add(stored(change)));
            String line =
                new BsonDocument("position", new BsonString(batch.position()))
                    .append("changes", changes)
                    .toJson();
            Files.writeString(
                file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            System.out.println(batch.size());
          })
          .end()
          .join();
    }

    /** What makes it another change than all others. */
    private static BsonDocument stored(ChangeEvent change) {
      BsonDocument raw = change.rawEvent();
      return new BsonDocument("operation", new BsonString(change.operation().name()))
          .append("collection", new BsonString(change.collection()))
          .append("id", change.id() == null ? BsonNull.VALUE : change.id())
          .append("token", raw == null ? BsonNull.VALUE : raw.getDocument("_id"));
    }

    private static String whole(Path file) throws IOException {
      String text = Files.exists(file) ? Files.readString(file) : "";
      return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    static List<BsonDocument> batches(Path file) throws IOException {
      return whole(file).lines().map(BsonDocument::parse).toList();
    }

    static List<BsonDocument> changes(Path file) throws IOException {
      return batches(file).stream()
          .flatMap(batch -> batch.getArray("changes").stream())
          .map(BsonValue::asDocument)
          .toList();
    }
  }

  @Test
  void everyChangeTakesEffectOnceWhenTheProcessIsKilled() throws Exception {
    Path file = folder.resolve("batches");
    Random random = new Random(5);
    fill();
    for (int kill = 0; kill < Repeats.of(2, 3); kill++) {
      Process program = program(file);
      try (BufferedReader lines = program.inputReader()) {
        for (int batches = 1 + random.nextInt(6); batches > 0; batches--) {
          in("a").insertOne(new BsonDocument("kill", new BsonInt32(kill)));
          assertThat(lines.lines().filter(line -> line.matches("\\d+")).findFirst()).isPresent();
        }
      } finally {
        program.destroyForcibly().waitFor();
      }
    }
    Process last = program(file);
    try {
      await()
          .untilAsserted(() -> {
            for (String name : COLLECTIONS) {
              assertThat(idsIn(name, Program.changes(file))).isEqualTo(present(name).keySet());
            }
          });
    } finally {
      last.destroyForcibly().waitFor();
    }
    assertThat(Program.changes(file)).doesNotHaveDuplicates();
  }

  private Process program(Path file) throws IOException {
    return new ProcessBuilder(
            QuickJvm.command(
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                Lab.mongo().uri(database),
                file.toString()))
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private static Set<String> idsIn(String collection, List<BsonDocument> changes) {
    Set<String> ids = new HashSet<>();
    for (BsonDocument change : changes) {
      BsonValue id = change.get("id", BsonNull.VALUE);
      if (!id.isNull() && change.getString("collection").getValue().equals(collection)) {
        ids.add(CanonicalKey.of(id));
      }
    }
    return ids;
  }
}
