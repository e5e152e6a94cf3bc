package dev.millrace.source.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoTimeoutException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.internal.PagedReads;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.RequestTimes;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import dev.millrace.source.mongo.snapshot.MongoPagedReads;
import dev.millrace.source.mongo.snapshot.MongoSnapshotSource;
import dev.millrace.source.mongo.stream.FilterCollations;
import dev.millrace.source.mongo.stream.Landmarks;
import dev.millrace.source.mongo.stream.MajorityWatch;
import dev.millrace.source.mongo.stream.MongoSource;
import dev.millrace.source.mongo.stream.ShardWatch;
import dev.millrace.source.mongo.stream.StreamWatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens change streams, each with a client and a session of its own. */
public final class MongoSourceOpener implements SourceOpener {
  private static final Logger LOG = LoggerFactory.getLogger(MongoSourceOpener.class);
  private static final Executor OWN_THREAD =
      Executors.newThreadPerTaskExecutor(
          LogContext.inheriting(Thread.ofPlatform().daemon().name("millrace-connect")));

  private final MongoSourceOptions options;
  private final MajorityWatch majority = new MajorityWatch(System::nanoTime);

  private final ShardWatch shards = new ShardWatch(System::nanoTime);
  private final RequestTimes streamTimes = new RequestTimes(System::nanoTime);
  private final RequestTimes snapshotTimes = new RequestTimes(System::nanoTime);
  private volatile boolean hasReachedServer;

  public MongoSourceOpener(MongoSourceOptions options) {
    this.options = options;
  }

  @Override
  public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
    return translatingErrors(() -> open(reach(newClient()), checkpoint, first, edits));
  }

  @Override
  public Connecting connect() {
    CompletableFuture<MongoClient> client =
        CompletableFuture.supplyAsync(this::newClient, OWN_THREAD);
    CompletableFuture<Server> reached = client.thenApplyAsync(this::reach, OWN_THREAD);
    return new Connecting() {
      private boolean isTaken;

      @Override
      public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
        Server server = translatingErrors(() -> await(reached));
        isTaken = true;
        return translatingErrors(
            () -> MongoSourceOpener.this.open(server, checkpoint, first, edits));
      }

      @Override
      public void close() {
        if (!isTaken) {
          var _ = client.thenAccept(MongoClient::close);
        }
      }
    };
  }

  /** A client that has reached its server. */
  private record Server(MongoClient client, ServerFacts facts) {}

  private MongoClient newClient() {
    return MongoClients.connect(options.uri(), MongoClients.USUAL_READ_TIMEOUT, streamTimes);
  }

  private Server reach(MongoClient client) {
    try {
      ServerFacts facts = ServerFacts.probe(client);
      hasReachedServer = true;
      return new Server(client, facts);
    } catch (RuntimeException e) {
      client.close();
      throw e instanceof MillraceException known ? diagnosed(known) : e;
    }
  }

  private static Server await(CompletableFuture<Server> reached) {
    try {
      return reached.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MongoFailures.closed("connecting", null);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : Failure.fault(e);
    }
  }

  private Source open(
      Server server, Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
    MongoClient client = server.client();
    boolean sharded = server.facts().isSharded();
    MongoClient cursorClient = client;
    ClientSession session = null;
    try {
      MongoSourceOptions edited = options.edited(edits);
      StreamWatch watch = sharded ? shards : majority;
      watch.opening(client);
      UnusedRules rules = new UnusedRules(client, edited);
      Stream.concat(rules.ofPrivateCollections().stream(), rules.ofAmbiguousNames().stream())
          .forEach(unused -> Warning.from(unused).log(MongoSourceOpener.class));
      if (!checkpoint.map(Checkpoint::scope).equals(Optional.of(edited.fingerprint()))) {
        Stream.concat(rules.ofExclusions().stream(), rules.ofSubsetRules().stream())
            .forEach(unused -> Warning.from(unused).log(MongoSourceOpener.class));
      }
      new FilterCollations(client, edited).checkAll();
      if (edited.requiresImages()) {
        edited = edited.leavingOut(PositionCollections.withoutImages(client, edited));
      }
      if (sharded) {
        cursorClient = MongoClients.forStreamOfShards(options.uri(), streamTimes);
      }
      session = cursorClient.startSession(MongoClients.PLAIN_SESSION);
      MongoSource.Context context =
          new MongoSource.Context(
              client, cursorClient, session, server.facts(), edited, watch, streamTimes);
      return checkpoint.isPresent() ? resume(context, checkpoint.get()) : begin(context, first);
    } catch (MongoException e) {
      close(client, cursorClient, session);
      throw diagnosed(MongoFailures.ofStream(e, "opening the change stream"));
    } catch (MillraceException e) {
      close(client, cursorClient, session);
      throw diagnosed(e);
    } catch (RuntimeException e) {
      close(client, cursorClient, session);
      throw e;
    }
  }

  /**
   * Replaces an error by a more specific one, if direct connections to the servers reveal its
   * cause. That would delay a retry, so a transient error is examined only if it is a timeout and
   * the URI has never worked.
   */
  private MillraceException diagnosed(MillraceException e) {
    boolean mayBeWrongUri = !hasReachedServer && e.getCause() instanceof MongoTimeoutException;
    return e.failure() instanceof Failure.Transient && !mayBeWrongUri
        ? e
        : Members.withWhatToType(options.uri(), e);
  }

  @Override
  public CopySource copying(CopyState.Edits edits) {
    return translatingErrors(() -> new MongoSnapshotSource(options.edited(edits), snapshotTimes));
  }

  @Override
  public Origin origin(CopyState.Edits edits) {
    return Origin.UNKNOWN;
  }

  /** Opens a reader of any collections, whatever the scope is. */
  public PagedReads paging() {
    return translatingErrors(() -> new MongoPagedReads(options));
  }

  private static <T> T translatingErrors(Supplier<T> maker) {
    return MongoFailures.opened("the source", maker);
  }

  private static Source begin(MongoSource.Context context, StartFrom first) {
    return switch (first) {
      case StartFrom.Now now -> new MongoSource(context, new From.Opening(), null);
      case StartFrom.At at -> {
        refuseFuture(at.time().getValue(), context);
        yield new MongoSource(context, new From.Time(at.time()), null);
      }
      case StartFrom.After after -> {
        refuseFuture(after.position().clusterTime(), context);
        yield openAfter(context, after.position());
      }
    };
  }

  private static Source resume(MongoSource.Context opened, Checkpoint checkpoint) {
    if (checkpoint.position().isOfScan()) {
      throw new MillraceException(
          new Failure.PositionLost(
              "MR-HISTORY-LOST", "the resume position is that of a scan, not of a change stream"),
          null);
    }
    if (opened.facts().isAnotherThan(checkpoint.deployment())) {
      throw Failure.fatal(
          "MR-POSITION-FOREIGN",
          "the resume position belongs to another MongoDB deployment (%s), but the URI connects to %s %s"
              .formatted(
                  checkpoint.deployment(),
                  opened.facts().isSharded() ? "sharded cluster" : "replica set",
                  opened.facts().deployment()));
    }
    MongoSource.Context context = opened.remembering(checkpoint.deployment());
    refuseFuture(checkpoint.position().clusterTime(), context);
    Optional.ofNullable(checkpoint.landmark()).ifPresent(new Landmarks(context)::require);
    if (checkpoint.scope().equals(context.options().fingerprint())) {
      return openAfter(context, checkpoint.position());
    }
    // If the checkpoint's scope is empty, the followed collections and their rules are unknown, so
    // do not log that they have changed.
    if (!checkpoint.scope().isEmpty()) {
      LOG.info(
          "the collections, the filter, the projection or the private fields have changed since the resume position was stored; opening the change stream at its cluster time");
    }
    // MongoDB cannot resume from an event's token if the new scope excludes that event.
    return openByTime(context, checkpoint.position());
  }

  private static Source openAfter(MongoSource.Context context, Position position) {
    try {
      return new MongoSource(context, new From.After(position), null);
    } catch (MongoCommandException e) {
      if (e.getErrorCode() != MongoFailures.CHANGE_STREAM_FATAL) {
        throw e;
      }
      LOG.info(
          "MongoDB does not find the stored resume token in this change stream; opening it at the cluster time of the token");
      return openByTime(context, position);
    }
  }

  /** Opens the stream at the position's cluster time, and skips the events up to the position. */
  private static Source openByTime(MongoSource.Context context, Position position) {
    From time = new From.Time(new BsonTimestamp(position.clusterTime()));
    return new MongoSource(context, time, position);
  }

  /**
   * Rejects a position in the future. The server would accept it, and deliver nothing until then.
   */
  private static void refuseFuture(long time, MongoSource.Context context) {
    if (!isAfter(time, context.facts().now().getValue())) {
      return;
    }
    // The known server time may come from a lagging member, so ask the primary.
    long newest = ServerFacts.newest(context.client()).getValue();
    if (isAfter(time, newest)) {
      throw Failure.fatal(
          "MR-POSITION-FUTURE",
          "the resume position (cluster time %d) is later than the newest one of this MongoDB deployment (%d)"
              .formatted(ClusterTime.seconds(time), ClusterTime.seconds(newest)));
    }
  }

  /** Whether {@code time} is in a later second than {@code newest}; false if that is unknown. */
  private static boolean isAfter(long time, long newest) {
    return newest != ClusterTime.NONE && ClusterTime.seconds(time) > ClusterTime.seconds(newest);
  }

  private static void close(
      MongoClient client, MongoClient cursorClient, @Nullable ClientSession session) {
    if (session != null) {
      session.close();
    }
    cursorClient.close();
    client.close();
  }
}
