package dev.millrace.source.mongo.connection;

import com.mongodb.MongoInterruptedException;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerDescription;
import dev.millrace.internal.log.LogContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs short requests for many collections at once, so that their round trips overlap. The farther
 * away the server is, the more requests are under way, so its load does not depend on the distance.
 * Thread-safe; a request must not use the same instance again.
 */
public final class ConcurrentRequests {
  private static final int MIN_CONCURRENCY = 4;
  private static final int MAX_CONCURRENCY = 64;

  /** The estimated server time of a short request. */
  private static final long REQUEST_NANOS = 250_000;

  private static final long DISTANT_NANOS = 3_000_000;

  /** The connections to leave free in the pool, for the two cursors of a change stream. */
  private static final int SPARE_CONNECTIONS = 2;

  private static final Pattern POOL_SIZE =
      Pattern.compile("(?i)[?&;]maxPoolSize=0*([1-9]\\d{0,8})");

  private final MongoClient client;
  private final int maxConcurrency;
  private final Semaphore connections;

  /**
   * @param uri the client's connection string
   */
  public ConcurrentRequests(MongoClient client, String uri) {
    Matcher pool = POOL_SIZE.matcher(uri);
    this.client = client;
    this.maxConcurrency =
        pool.find()
            ? Math.clamp(Long.parseLong(pool.group(1)) - SPARE_CONNECTIONS, 1, MAX_CONCURRENCY)
            : MAX_CONCURRENCY;
    this.connections = new Semaphore(maxConcurrency);
  }

  /** As {@link #forEach(List, Consumer)}, with the results in the order of the items. */
  public <T, R> List<R> map(List<T> items, Function<T, R> request) {
    AtomicReferenceArray<R> results = new AtomicReferenceArray<>(items.size());
    List<Integer> places = IntStream.range(0, items.size()).boxed().toList();
    forEach(places, place -> results.set(place, request.apply(items.get(place))));
    return places.stream().map(results::get).toList();
  }

  /**
   * Runs the request for all items, and waits. After an exception, no further request starts, and
   * this method throws too.
   */
  public <T> void forEach(List<T> items, Consumer<T> request) {
    forEach(items, 1, request);
  }

  /**
   * As {@link #forEach(List, Consumer)}, for requests that wait for the server's storage.
   *
   * @param leastAtOnce this many run at once even near the server, if the pool has the connections
   */
  public <T> void forEach(List<T> items, int leastAtOnce, Consumer<T> request) {
    if (items.size() <= 1) {
      items.forEach(request);
      return;
    }
    AtomicInteger taken = new AtomicInteger();
    AtomicReference<Throwable> failure = new AtomicReference<>();
    Runnable work =
        () -> {
          try {
            for (int i = taken.getAndIncrement();
                i < items.size() && failure.get() == null;
                i = taken.getAndIncrement()) {
              connections.acquire();
              try {
                request.accept(items.get(i));
              } finally {
                connections.release();
              }
            }
          } catch (InterruptedException e) {
            failure.compareAndSet(null, interrupted(e));
          } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
          }
        };
    runOnThreads(Math.min(Math.max(concurrency(), leastAtOnce), items.size()), work);
    switch (failure.get()) {
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      case null, default -> {}
    }
  }

  private static void runOnThreads(int count, Runnable work) {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      threads.add(Thread.ofVirtual().name("millrace-request").start(LogContext.inherited(work)));
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      threads.forEach(Thread::interrupt);
      Thread.currentThread().interrupt();
      throw interrupted(e);
    }
  }

  private int concurrency() {
    return Math.clamp(
        roundTripNanos(client) / REQUEST_NANOS,
        Math.min(MIN_CONCURRENCY, maxConcurrency),
        maxConcurrency);
  }

  /** Whether a round trip costs so much that it pays to ask for more than is needed yet. */
  public static boolean isDistant(MongoClient client) {
    return roundTripNanos(client) >= DISTANT_NANOS;
  }

  public long roundTripNanos() {
    return roundTripNanos(client);
  }

  private static long roundTripNanos(MongoClient client) {
    ClusterDescription cluster = client.getClusterDescription();
    if (cluster.getType() == ClusterType.LOAD_BALANCED) {
      // The driver measures no round-trip time through a load balancer, so assume one that is long
      // enough for the highest concurrency.
      return MAX_CONCURRENCY * REQUEST_NANOS;
    }
    return cluster.getServerDescriptions().stream()
        .mapToLong(ServerDescription::getRoundTripTimeNanos)
        .max()
        .orElse(0);
  }

  /** The error with which the driver reports an interrupt. */
  public static MongoInterruptedException interrupted(InterruptedException e) {
    return new MongoInterruptedException("interrupted while waiting for MongoDB", e);
  }
}
