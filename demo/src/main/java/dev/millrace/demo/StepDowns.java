package dev.millrace.demo;

import com.mongodb.MongoException;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ServerUnavailable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.BsonDocument;

/** Has the primary of each MongoDB step down again and again, one after the other. */
final class StepDowns implements AutoCloseable {
  private static final String STEP_DOWN = "{replSetStepDown: 5, force: true}";

  private final List<MongoServers> servers;
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("step-downs").factory());

  private int next;
  private final AtomicInteger done = new AtomicInteger();

  /**
   * @param every of each one; nothing happens where there is none
   */
  StepDowns(List<MongoServers> servers, Duration every) {
    this.servers = servers;
    if (!servers.isEmpty()) {
      long pause = every.toMillis() / servers.size();
      clock.scheduleWithFixedDelay(this::stepDown, pause, pause, TimeUnit.MILLISECONDS);
    }
  }

  private void stepDown() {
    MongoServers one = servers.get(next++ % servers.size());
    try {
      one.runOnPrimary(BsonDocument.parse(STEP_DOWN));
      done.incrementAndGet();
    } catch (MongoException | ServerUnavailable e) {
      // It is between two primaries, which is as good.
    }
  }

  int done() {
    return done.get();
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
