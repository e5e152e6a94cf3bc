package dev.millrace.embedded;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.MillraceException;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Snapshot;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.Secondaries;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the documents and changes of a MongoDB to this program: first all existing documents,
 * while changes already arrive, then changes only. It runs from {@link Builder#start} to {@link
 * #close}, on threads of its own, which keep the program alive.
 *
 * <p><b>Positions.</b> There are two ways to resume after a restart:
 *
 * <ul>
 *   <li>By default Millrace stores the position in the source, in the collection {@code
 *       millrace_positions}, after the handler has returned. Every change arrives at least once.
 *       After a crash or an error the last changes may arrive again.
 *   <li>With {@link Builder#lastPosition} the program stores {@link ChangeBatch#position} in the
 *       same transaction as its data. Then every change takes effect exactly once, also after
 *       {@code kill -9}, and Millrace stores nothing in the source.
 * </ul>
 *
 * <p><b>Errors.</b> If MongoDB or the handler fails, Millrace tries again after 100 ms to 5 s, for
 * as long as it takes; {@link #state} shows the error. A permanent error, such as a wrong password
 * at the first start or a {@link StopReplicationException}, ends the replication, and completes
 * {@link #end} with an exception.
 *
 * <p>All methods may be called by any thread.
 */
public final class Replication implements AutoCloseable {
  private final Supervisor supervisor;
  private final HandlerThread handler;
  private final Duration closeWithin;
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private volatile @Nullable PipelineState last;

  private Replication(Supervisor supervisor, HandlerThread handler, Duration closeWithin) {
    this.supervisor = supervisor;
    this.handler = handler;
    this.closeWithin = closeWithin;
  }

  /**
   * Returns a builder for a replication.
   *
   * @param name the name under which the position is stored. If another instance starts with the
   *     same name, it takes over, and this one ends.
   * @param uri the URI of a replica set or a sharded cluster, such as {@code
   *     mongodb://127.0.0.1:27017/shop?replicaSet=rs0}. Millrace follows the database in the path;
   *     without one, all databases.
   * @throws IllegalArgumentException if the URI is not valid
   */
  public static Builder builder(String name, String uri) {
    return new Builder(name, uri);
  }

  private void start() {
    supervisor
        .end()
        .thenAccept(state -> {
          last = state;
          onOtherThread("end", () -> finish(state));
        });
    supervisor.start();
  }

  private void finish(PipelineState state) {
    supervisor.close();
    handler.close();
    if (state instanceof PipelineState.Stopped stopped) {
      end.completeExceptionally(new MillraceException(stopped.failure(), handler.lastError()));
    } else {
      end.complete(null);
    }
  }

  private void onOtherThread(String role, Runnable work) {
    Thread.ofPlatform()
        .name("millrace-" + supervisor.name() + "-" + role)
        .start(LogContext.ofPipeline(supervisor.name(), work));
  }

  /**
   * Returns the current state. {@code Retrying} and {@code Stopped} name the error, and {@link
   * PipelineState#advice} has the remedy.
   */
  public PipelineState state() {
    PipelineState state = last;
    return state == null ? supervisor.state() : state;
  }

  /**
   * Completes when the replication has ended: normally after {@link #close}, and with a {@link
   * MillraceException} after a permanent error. If the handler caused that error, the handler's
   * exception is attached as the cause.
   */
  public CompletableFuture<Void> end() {
    return end.copy();
  }

  /**
   * Ends the replication: no further batch is handed over. Waits until the handler has finished its
   * batch and the position is stored; interrupts the handler if that takes longer than {@link
   * Builder#closeWithin}. If the handler itself calls this, it returns at once.
   */
  @Override
  public void close() {
    handler.endAfterBatch();
    if (handler.isCurrent()) {
      onOtherThread("close", supervisor::close);
      return;
    }
    supervisor.close();
    try {
      end.get(closeWithin.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // Callers get the outcome from end().
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Configures a replication, which {@link #start} then starts. Not thread-safe. */
  public static final class Builder {
    private static final String POSITIONS = "millrace_positions";
    private static final String DATABASE_OF_POSITIONS = "millrace";
    private static final int READERS = 4;
    private static final long BUFFER_BYTES = 32L << 20;
    private static final long TRANSACTION_BYTES = 16L << 20;
    private static final Duration SAVE_EVERY = Duration.ofMillis(300);

    private final String name;
    private final String uri;
    private final @Nullable String database;
    private List<String> collections = List.of();
    private Snapshot snapshot = Snapshot.INITIAL;
    private @Nullable Callable<@Nullable String> lastPosition;
    private Duration closeWithin = Duration.ofSeconds(10);
    private Secondaries secondaries = Secondaries.NONE;
    private ScanLimit scanLimit = ScanLimit.NONE;
    private FullDocument fullDocument = FullDocument.LOOKUP;

    private Builder(String name, String uri) {
      if (name.isBlank()) {
        throw new IllegalArgumentException("the name of the replication is empty");
      }
      this.name = name;
      this.uri = uri;
      this.database = databaseIn(uri);
      var problems = ConnectionStrings.problems(uri);
      if (!problems.isEmpty()) {
        throw new IllegalArgumentException("the MongoDB URI has " + problems.getFirst().sentence());
      }
    }

    /** Returns the URI's database. Hides the driver's error, which may quote the password. */
    private static @Nullable String databaseIn(String uri) {
      try {
        return ConnectionStrings.parse(uri).getDatabase();
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "the MongoDB URI is not valid; expected: mongodb://host:27017/database, with special"
                + " characters in user name and password percent-encoded");
      }
    }

    /**
     * Follows these collections only. {@code *} matches any text, so {@code orders_*} also follows
     * collections that are created later. If the URI has no database, write {@code
     * database.collection}.
     *
     * @throws IllegalArgumentException if a name is invalid
     */
    public Builder collections(String... names) {
      for (String each : names) {
        int dot = each.indexOf('.');
        if (each.isBlank() || each.contains("$")) {
          throw new IllegalArgumentException("\"" + each + "\" cannot be a collection's name");
        }
        if (database == null && (dot < 1 || dot == each.length() - 1)) {
          throw new IllegalArgumentException(
              "\"%s\" has no database: write database.%s, or name the database in the URI"
                  .formatted(each, each));
        }
      }
      collections = List.of(names);
      return this;
    }

    /**
     * Leaves out existing documents. At the very first start, changes arrive from the moment at
     * which Millrace has connected, which is after {@link #start} has returned. If a write must not
     * be missed, make it only when {@link Replication#state} is {@code Running}. Later starts
     * resume from the stored position.
     *
     * <p>If the program is down for longer than MongoDB's oplog covers, the replication then ends
     * with {@code MR-HISTORY-LOST}, instead of taking a new snapshot.
     */
    public Builder changesOnly() {
      snapshot = Snapshot.NEVER;
      return this;
    }

    /**
     * Delivers each update with the document exactly as that update left it, as an audit log needs.
     * This works for the collections that have {@code changeStreamPreAndPostImages} enabled in
     * MongoDB.
     *
     * <p>Without this option, or if MongoDB has no image of an update, Millrace looks the document
     * up. It can then find a later state, and the update arrives as a delete if the document no
     * longer exists.
     */
    public Builder postImages() {
      fullDocument = FullDocument.POST_IMAGE_WHEN_AVAILABLE;
      return this;
    }

    /**
     * Resumes from the position that the program stores with its data. The program must store
     * {@link ChangeBatch#position} of every batch, also of one without changes, in the transaction
     * that stores the changes, and must not run twice at the same time.
     *
     * @param read returns the last position that was stored, or null if there is none. The thread
     *     of the {@link BatchHandler} calls it at each start and after each error; its exceptions
     *     are treated like those of the handler.
     */
    public Builder lastPosition(Callable<@Nullable String> read) {
      lastPosition = read;
      return this;
    }

    /**
     * Reads from secondaries instead of the primary. While no matching one is available, {@link
     * Replication#state} shows {@code MR-SOURCE-NO-SECONDARY}.
     */
    public Builder secondaries(Secondaries members) {
      secondaries = members;
      return this;
    }

    /** Limits how fast existing documents are read. Changes are not limited. */
    public Builder scanLimit(ScanLimit limit) {
      scanLimit = limit;
      return this;
    }

    /** How long {@link Replication#close} may take; 10 s by default. */
    public Builder closeWithin(Duration limit) {
      closeWithin = limit;
      return this;
    }

    /** Starts, and returns at once: errors of MongoDB appear in {@link Replication#state}. */
    public Replication start(BatchHandler handler) {
      HandlerThread thread = new HandlerThread(name, handler, lastPosition);
      Supervisor supervisor =
          new Supervisor(
              plan(thread), new SoloLeadership(), new Owner(UUID.randomUUID().toString(), ""));
      Replication replication = new Replication(supervisor, thread, closeWithin);
      replication.start();
      return replication;
    }

    private PipelinePlan plan(HandlerThread handler) {
      Namespace positions =
          new Namespace(database == null ? DATABASE_OF_POSITIONS : database, POSITIONS);
      MongoSourceOptions options =
          new MongoSourceOptions(
              uri,
              new Scope(database, collections, Set.of(positions)),
              Subset.ALL,
              EnumSet.allOf(Operation.class),
              fullDocument,
              PreImage.WHEN_AVAILABLE,
              0);
      return new PipelinePlan(
          name,
          new ScanLimiter(scanLimit).ofSnapshots(new MongoSourceOpener(options.with(secondaries))),
          SinkOpener.of(TargetTraits.USUAL, _ -> new HandlerSink(handler, this::follows)),
          () -> store(handler, positions),
          new StartFrom.Now(),
          EnumSet.allOf(Operation.class),
          BUFFER_BYTES,
          TRANSACTION_BYTES,
          SAVE_EVERY,
          closeWithin,
          snapshot == Snapshot.NEVER
              ? CopyPlan.none()
              : new CopyPlan(snapshot, READERS, BUFFER_BYTES, false, HistoryLost.RESNAPSHOT));
    }

    private CheckpointStore store(HandlerThread handler, Namespace positions) {
      return handler.storesPositions()
          ? new HandlerPositions(handler)
          : MongoFailures.opened(
              "the checkpoint store", () -> new MongoCheckpointStore(uri, positions, name));
    }

    private boolean follows(Namespace namespace) {
      String found = database == null ? namespace.toString() : namespace.collection();
      return (database == null || database.equals(namespace.database()))
          && (collections.isEmpty() || NamePattern.matchesAny(collections, found));
    }
  }
}
