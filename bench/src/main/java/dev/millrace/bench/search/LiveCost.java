package dev.millrace.bench.search;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import dev.millrace.bench.process.Program;
import dev.millrace.bench.setup.Orders;
import dev.millrace.lab.ProcStat;
import dev.millrace.lab.SearchServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.bson.BsonDocument;

/**
 * The server's CPU time for a steady stream of inserts, until searches find them. Both indexes are
 * searched every few seconds, because the server stops refreshing an index without searches.
 */
final class LiveCost implements AutoCloseable {
  static final int CHANGES_PER_SECOND = 500;
  static final String DATABASE = "live";
  private static final String INDEX = DATABASE + "_" + Orders.COLLECTION;
  private static final String PEER_INDEX = DATABASE + "_peer";
  private static final int WRITES_PER_SECOND = 100;
  private static final int SECONDS_BETWEEN_SEARCHES = 5;
  private static final Duration ARRIVES_WITHIN = Duration.ofMinutes(2);

  private final SearchServer server;
  private final Orders orders;
  private final MongoCollection<BsonDocument> collection;
  private final ReadyBulks ready;
  private final Program follower;
  private final Process process;
  private long inserted = 1;
  private int peerRequests;

  private interface Write {
    void run() throws IOException;
  }

  /**
   * @param follower continues a copy of the first document of {@code orders}
   * @param model an index with at least as many documents as the peer is to send
   */
  LiveCost(SearchServer server, MongoClient mongo, Orders orders, Program follower, String model)
      throws IOException {
    this.server = server;
    this.orders = orders;
    this.collection =
        mongo.getDatabase(DATABASE).getCollection(Orders.COLLECTION, BsonDocument.class);
    this.ready = new ReadyBulks(server.api(), model, CHANGES_PER_SECOND, UnaryOperator.identity());
    ready.create(PEER_INDEX);
    this.follower = follower;
    this.process = follower.start();
  }

  double ofMillrace(int seconds) throws IOException, InterruptedException {
    int each = CHANGES_PER_SECOND / WRITES_PER_SECOND;
    return cpuSeconds(
        INDEX,
        seconds,
        WRITES_PER_SECOND,
        () -> {
          collection.insertMany(
              LongStream.range(inserted, inserted + each).mapToObj(orders::ready).toList());
          inserted += each;
        });
  }

  double ofPeer(int seconds) throws IOException, InterruptedException {
    return cpuSeconds(PEER_INDEX, seconds, 1, () -> ready.sendOne(peerRequests++, PEER_INDEX));
  }

  private double cpuSeconds(String index, int seconds, int perSecond, Write write)
      throws IOException, InterruptedException {
    long expected = server.api().count(index) + (long) seconds * CHANGES_PER_SECOND;
    double before = ProcStat.cpuSeconds(server.pid());
    long start = System.nanoTime();
    for (int i = 1; i <= seconds * perSecond; i++) {
      write.run();
      if (i % (SECONDS_BETWEEN_SEARCHES * perSecond) == 0) {
        server.api().count(index);
      }
      TimeUnit.NANOSECONDS.sleep(
          start + TimeUnit.SECONDS.toNanos(i) / perSecond - System.nanoTime());
    }
    long deadline = System.nanoTime() + ARRIVES_WITHIN.toNanos();
    do {
      follower.requireAlive(process);
      if (System.nanoTime() > deadline) {
        throw new IOException("index %s has not reached %d documents".formatted(index, expected));
      }
      // The last commit point follows the last change, and belongs to Millrace's cost.
      TimeUnit.SECONDS.sleep(2);
    } while (server.api().count(index) != expected);
    return ProcStat.cpuSeconds(server.pid()) - before;
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
    server.api().deleteIndexes(DATABASE);
  }
}
