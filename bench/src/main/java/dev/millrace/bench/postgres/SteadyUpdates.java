package dev.millrace.bench.postgres;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Updates;
import dev.millrace.bench.setup.Lags;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.bson.Document;
import org.bson.types.ObjectId;

/**
 * The application: it updates the orders in a shuffled cycle. Update number n sets {@code revision}
 * to n, so a row shows which update wrote it.
 */
final class SteadyUpdates {
  private static final int MOST_UNDER_WAY = 16;

  private final MongoCollection<Document> orders;
  private final List<ObjectId> ids;
  private final List<Long> sentMicros = new ArrayList<>();

  SteadyUpdates(MongoCollection<Document> orders) {
    this.orders = orders.withWriteConcern(WriteConcern.MAJORITY);
    this.ids =
        orders
            .find()
            .projection(Projections.include("_id"))
            .map(order -> order.getObjectId("_id"))
            .into(new ArrayList<>());
    Collections.shuffle(ids, new Random(1));
  }

  /**
   * Spaces the updates evenly. Several can be under way, because a costly contender would otherwise
   * slow down the application, and get less work than the others.
   */
  void send(long count, long perSecond) {
    Deque<CompletableFuture<Void>> underWay = new ArrayDeque<>();
    long start = System.nanoTime();
    for (long i = 1; i < count; i++) {
      if (underWay.size() == MOST_UNDER_WAY) {
        underWay.remove().join();
      }
      underWay.add(CompletableFuture.runAsync(nextUpdate(), Thread::startVirtualThread));
      LockSupport.parkNanos(start + TimeUnit.SECONDS.toNanos(i) / perSecond - System.nanoTime());
    }
    // The last update follows all others, so a table that has it is complete.
    underWay.forEach(CompletableFuture::join);
    sendOne();
  }

  void sendOne() {
    nextUpdate().run();
  }

  private Runnable nextUpdate() {
    sentMicros.add(Lags.now());
    ObjectId order = lastOrder();
    int revision = lastRevision();
    return () -> orders.updateOne(Filters.eq(order), Updates.set("revision", revision));
  }

  int lastRevision() {
    return sentMicros.size();
  }

  ObjectId lastOrder() {
    return ids.get(lastRevision() % ids.size());
  }

  /** The time of {@link Lags#now} before that update. */
  long sentMicros(int revision) {
    return sentMicros.get(revision - 1);
  }
}
