package dev.millrace.source.mongo.stream;

import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.protocol.RawReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@code getMore} without the usual timeout, and waits as long as the server works on it. A
 * replica set answers only when it has a batch of events or has reached the end of its oplog,
 * whatever {@code maxTimeMS} is. After many writes to other databases, that scan takes minutes. A
 * timeout would not help, because the next cursor would scan the same oplog entries again.
 */
final class OplogScanWait implements CursorSession.Request {
  private static final Logger LOG = LoggerFactory.getLogger(OplogScanWait.class);

  private final MongoClient client;
  private final Supplier<Duration> limit;

  /**
   * @param limit the longest wait without a sign that the server works on the request
   */
  OplogScanWait(MongoClient client, Supplier<Duration> limit) {
    this.client = client;
    this.limit = limit;
  }

  @Override
  public RawReply run(MongoDatabase database, ClientSession session, BsonDocument getMore) {
    MongoDatabase unlimited = database.withTimeout(0, TimeUnit.MILLISECONDS);
    FutureTask<RawReply> reply = new FutureTask<>(() -> RawReply.run(unlimited, session, getMore));
    // Use a virtual thread, so that cancel(true) below ends a blocked read from the socket. A
    // platform thread would ignore the interrupt during that read.
    Thread.ofVirtual().name("millrace-get-more").start(LogContext.inherited(reply));
    try {
      return await(reply, () -> isRunning(database, getMore.getInt64("getMore")));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MongoFailures.closed("reading the change stream", null);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : Failure.fault(e);
    } finally {
      reply.cancel(true);
    }
  }

  private RawReply await(Future<RawReply> reply, BooleanSupplier isRunning)
      throws InterruptedException, ExecutionException {
    Duration longest = limit.get();
    long deadline = System.nanoTime() + longest.toNanos();
    boolean reported = false;
    while (true) {
      try {
        return reply.get(
            Math.min(longest.toNanos() / 2, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (System.nanoTime() - deadline >= 0) {
          throw Failure.transientFailure(
              "MR-SOURCE-UNAVAILABLE",
              "MongoDB cannot be reached while reading the change stream: it did not respond in time",
              e);
        }
      }
      if (isRunning.getAsBoolean()) {
        deadline = System.nanoTime() + longest.toNanos();
        if (!reported) {
          reported = true;
          Warning.of(
                  "MR-SOURCE-SILENT",
                  "changes are delayed, because MongoDB is still searching its oplog for the next ones. Millrace waits")
              .log(OplogScanWait.class);
        }
      }
    }
  }

  /**
   * Whether the server is still working on the cursor's request. Users may list their own
   * operations without a privilege.
   */
  private boolean isRunning(MongoDatabase database, BsonValue cursor) {
    try {
      return client
              .getDatabase("admin")
              .withReadPreference(database.getReadPreference())
              .withReadConcern(ReadConcern.DEFAULT)
              .aggregate(
                  List.of(
                      new BsonDocument("$currentOp", new BsonDocument()),
                      Aggregates.match(Filters.eq("command.getMore", cursor)),
                      Aggregates.count()))
              .first()
          != null;
    } catch (MongoException e) {
      LOG.debug("could not ask whether MongoDB works on the change stream", e);
      return false;
    }
  }
}
