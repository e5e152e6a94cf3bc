package dev.millrace.demo;

import com.mongodb.client.MongoClient;
import dev.millrace.demo.WatchedPipeline.PipelineStatus;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.DemoWorkload;
import dev.millrace.lab.Workload;
import dev.millrace.lab.WorkloadBuilder;
import java.io.PrintStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;

/**
 * Writes a workload to the source, shows its replication live, and compares source and target at
 * the end.
 */
public final class Demo implements AutoCloseable {
  /** Shows the number of writes and kills beside the pipeline's status. */
  public interface StatusLine {
    void show(long operations, int kills);

    void last(long operations, int kills);
  }

  private static final long TICK_MILLIS = 250;
  private static final long SHORT_TICK_MILLIS = 20;

  private final DemoServers servers;
  private final DemoWork work;
  private final PrintStream out;
  private final MongoClient client;
  private final DemoWorkload workload;
  private final Kills kills;
  private volatile boolean stopped;
  private boolean started;
  private double seconds;
  private long relayed;
  private long copied;
  private long viewRows;

  public Demo(DemoServers servers, DemoWork work, PrintStream out) {
    this.servers = servers;
    this.work = work;
    this.out = out;
    this.client = servers.client();
    WorkloadBuilder builder =
        Workload.builder(client, servers.database()).seed(work.seed()).rate(work.rate());
    servers.cluster().ifPresent(builder::shardedOn);
    if (work.documents() > 0) {
      builder.documents(work.documents());
    } else {
      builder.endless();
    }
    this.workload = work.awkward() ? builder.build() : builder.buildShop();
    if (servers.viewSinkName().isPresent()) {
      ShopViews.create(client.getDatabase(servers.database()), servers.cluster().isPresent());
    }
    this.kills = new Kills(work.kills(), work.seed());
  }

  /** Writes the documents that the snapshot will find. */
  public void preload() {
    if (work.preload() > 0) {
      out.println("writing %,d documents before replication starts".formatted(work.preload()));
      workload.preload(work.preload());
    }
  }

  /** Ends the workload and {@code relay} early. Any thread may call it. */
  public void stop() {
    stopped = true;
    workload.stop();
  }

  public boolean isStopped() {
    return stopped;
  }

  /**
   * Runs the workload beside the pipeline. Returns if the demo or the pipeline stops or, with
   * {@link DemoWork#untilOver}, when the whole workload is delivered.
   *
   * @param kill kills and restarts the pipeline; called as often as {@link DemoWork#kills} requires
   * @return whether all changes were delivered
   */
  public boolean relay(WatchedPipeline relay, StatusLine line, Runnable kill)
      throws InterruptedException {
    if (!awaitRunning(relay)) {
      return false;
    }
    started = true;
    out.println("replicating database " + servers.database() + " to " + servers.sinkName());
    servers
        .viewSinkName()
        .ifPresent(it ->
            out.println(
                "keeping its views "
                    + String.join(" and ", ShopViews.NAMES)
                    + " current in "
                    + it));
    if (!work.untilOver()) {
      out.println("watch it at " + relay.page() + " and end it with Ctrl-C");
    }
    long startedNanos = System.nanoTime();
    CompletableFuture<Void> writing = workload.start();
    try {
      long newest = -1;
      while (true) {
        boolean finished = finished(writing, tick());
        if (stopped) {
          line.last(workload.operations(), kills.done());
          return false;
        }
        if (finished && newest < 0) {
          newest = newestTime();
        }
        if (kills.isDue(progress(relay), () -> relay.status().isRunning(), System.nanoTime())) {
          kill.run();
        }
        line.show(workload.operations(), kills.done());
        PipelineStatus status = relay.status();
        if (status.isStopped()) {
          out.println(status.detail());
          return false;
        }
        if (finished && work.untilOver() && kills.isOver() && status.hasDelivered(newest)) {
          seconds = (System.nanoTime() - startedNanos) / 1e9;
          relayed = status.events();
          copied = status.copied();
          line.last(workload.operations(), kills.done());
          return true;
        }
      }
    } finally {
      workload.stop();
    }
  }

  private long tick() {
    return work.untilOver() ? SHORT_TICK_MILLIS : TICK_MILLIS;
  }

  /** The combined progress of snapshot and workload, from 0 to 1. */
  private double progress(WatchedPipeline relay) {
    if (kills.isOver()) {
      return 1;
    }
    int toWrite = work.documents() - work.preload();
    double written =
        toWrite <= 0 ? 1 : (workload.documentsTouched() - work.preload()) / (double) toWrite;
    return (written + relay.status().snapshotProgress()) / 2;
  }

  private boolean awaitRunning(WatchedPipeline relay) throws InterruptedException {
    while (!relay.status().isRunning()) {
      if (stopped || relay.status().isStopped()) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(10);
    }
    return true;
  }

  /** Returns whether writing has finished. Pauses even if it had, to pace the caller's loop. */
  private static boolean finished(CompletableFuture<Void> writing, long millis)
      throws InterruptedException {
    if (writing.isDone()) {
      TimeUnit.MILLISECONDS.sleep(millis);
    }
    try {
      writing.get(millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException goesOn) {
      return false;
    } catch (java.util.concurrent.ExecutionException e) {
      throw new IllegalStateException("the workload failed: " + e.getCause(), e);
    }
  }

  /** Returns a cluster time at or after the workload's last write. */
  private long newestTime() {
    BsonDocument hello =
        client
            .getDatabase("admin")
            .runCommand(new BsonDocument("hello", new BsonInt32(1)), BsonDocument.class);
    return hello.getTimestamp("operationTime").getValue();
  }

  /** Compares the target with the source, document by document, and with the shop's view. */
  public Comparison compare() throws Exception {
    Comparison ofCollections = servers.compare(client);
    Optional<Comparison> ofView = servers.compareView(client);
    viewRows = ofView.map(Comparison::documents).orElse(0L);
    return ofView.map(it -> withDifferencesOf(it, ofCollections)).orElse(ofCollections);
  }

  /**
   * The view's messages do not count, because a target may get a view's row any number of times.
   */
  private static Comparison withDifferencesOf(Comparison view, Comparison collections) {
    return new Comparison(
        collections.documents(),
        collections.missing() + view.missing(),
        collections.stale() + view.stale(),
        collections.extra() + view.extra(),
        collections.events(),
        collections.duplicates(),
        collections.outOfOrder(),
        Stream.concat(collections.examples().stream(), view.examples().stream()).toList());
  }

  /** Prints a query of the shop in the target, with its result. */
  public void showExample() throws Exception {
    if (started && !work.awkward()) {
      servers.example().ifPresent(example -> out.println("\n" + example));
    }
  }

  /**
   * Returns the outcome as one line of JSON. {@code documents} counts those that the workload
   * touched, {@code events} the delivered changes, and {@code present} the documents left in the
   * source. {@code seconds} runs from the first write after the start to the last delivery. {@code
   * view_rows} counts the compared rows of the view.
   */
  public String report(Comparison found) {
    return new BsonDocument("documents", new BsonInt64(workload.documentsTouched()))
        .append("preloaded", new BsonInt64(work.preload()))
        .append("copied", new BsonInt64(copied))
        .append("events", new BsonInt64(relayed))
        .append("kills", new BsonInt64(kills.done()))
        .append("step_downs", new BsonInt64(servers.stepDowns()))
        .append("missing", new BsonInt64(found.missing()))
        .append("stale", new BsonInt64(found.stale()))
        .append("extra", new BsonInt64(found.extra()))
        .append("duplicates", new BsonInt64(found.duplicates()))
        .append("out_of_order", new BsonInt64(found.outOfOrder()))
        .append("seconds", new BsonDouble(Math.round(seconds * 1000) / 1000.0))
        .append("present", new BsonInt64(found.documents()))
        .append("view_rows", new BsonInt64(viewRows))
        .toJson();
  }

  @Override
  public void close() {
    client.close();
  }
}
