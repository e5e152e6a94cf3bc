package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import com.sun.management.ThreadMXBean;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * What it costs to read a change, counted instead of timed, so that each run has the same result.
 * The limits are a third above the figures of today; {@code ./bench/run stream} measures the speed.
 */
@NeedsServers
@SystemTest
class CostPerChangeTest {
  private static final int DOCUMENTS = 20_000;
  private static final int BYTES = 1_000;

  private static MongoServers mongo;
  private static MongoCollection<BsonDocument> orders;

  private final AtomicLong delivered = new AtomicLong();
  private volatile String position;

  @BeforeAll
  static void start() {
    mongo = MongoServers.replicaSet();
    mongo.putClusterTimeAnHourAhead();
    MongoDatabase shop = mongo.client().getDatabase("shop");
    shop.runCommand(BsonDocument.parse("{profile: 0, slowms: -1}"));
    orders = shop.getCollection("orders", BsonDocument.class);
  }

  @AfterAll
  static void stop() {
    mongo.close();
  }

  private Replication changes() {
    return Replication.builder("cost", mongo.uri("shop"))
        .closeWithin(Patience.LIMIT)
        .changesOnly()
        .lastPosition(() -> position)
        .start(batch -> {
          for (ChangeEvent change : batch) {
            if (change.documentJson() == null) {
              throw new IllegalStateException("a change without its document");
            }
          }
          position = batch.position();
          delivered.addAndGet(batch.size());
        });
  }

  private static void insert(int from, int to) {
    List<BsonDocument> documents = new ArrayList<>();
    for (int i = from; i < to; i++) {
      documents.add(
          new BsonDocument("_id", new BsonInt32(i))
              .append("text", new BsonString("x".repeat(BYTES))));
    }
    orders.insertMany(documents);
  }

  private static long allocated() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
  }

  /**
   * From the log: the server's counters include its own queries, and one request for each idle
   * second.
   */
  private static long requests() {
    try (Stream<String> log = Files.lines(mongo.logFile(0))) {
      return log.filter(
              Pattern.compile("\"appName\":\"millrace\".*\"nreturned\":[1-9]").asPredicate())
          .count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * @param bytes allocated for a change, by all threads
   * @param requests that bring data from MongoDB, for all of them together
   */
  private record Cost(long bytes, long requests) {}

  /** Of changes that wait when the replication starts. */
  private Cost of(int changes, Runnable writes) {
    try (Replication warm = changes()) {
      await().until(() -> warm.state().name().equals("running"));
      int next = (int) orders.countDocuments();
      insert(next, next + 100);
      await().until(() -> position != null);
    }
    writes.run();
    delivered.set(0);
    long requests = requests();
    long before = allocated();
    try (Replication replication = changes()) {
      await().until(() -> delivered.get() >= changes || replication.end().isDone());
    }
    return new Cost((allocated() - before) / changes, requests() - requests);
  }

  @Test
  void insertsTakeLittleMemoryAndFewRequests() {
    Cost cost = of(DOCUMENTS, () -> insert(1_000_000, 1_000_000 + DOCUMENTS));
    assertThat(cost.bytes()).isLessThan(7_700);
    assertThat(cost.requests()).isBetween(1L, 11L);
  }

  @Test
  void updatesAreLookedUpTogether() {
    insert(2_000_000, 2_000_000 + DOCUMENTS);
    Cost cost =
        of(DOCUMENTS, () -> orders.updateMany(Filters.gte("_id", 2_000_000), Updates.set("n", 1)));
    assertThat(cost.bytes()).isLessThan(12_400);
    assertThat(cost.requests()).isBetween(1L, 39L);
  }
}
