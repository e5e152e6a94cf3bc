package dev.millrace.source.mongo.stream;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Batch;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Landmark;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.source.FullDocument;
import dev.millrace.source.Source;
import dev.millrace.source.SourceTraits;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.internal.rounds.PollEnd;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.RequestTimes;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.CollectionLookahead;
import dev.millrace.source.mongo.lookup.CollectionReader;
import dev.millrace.source.mongo.lookup.DocumentLookup;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.QueryExpression;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import dev.millrace.source.parts.MemoryLimits;
import dev.millrace.source.parts.SourceParts;
import java.time.Duration;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * MongoDB's change stream as the source of a pipeline. This class creates the objects that read
 * events, decode them and look up their documents, and it owns their connections. {@link
 * ResumingCursor} does the reading. On a sharded cluster, this class holds batches back until their
 * transactions are complete.
 */
public final class MongoSource implements Source, MemoryLimits {
  private static final Duration REPORTS_SILENCE_AFTER = Duration.ofSeconds(20);

  private final MongoClient client;
  private final MongoClient cursorClient;
  private final StreamCursors cursors;
  private final ResumingCursor cursor;
  private final DocumentLookup lookup;

  /** Reports as of which cluster times documents were looked up; empty if that is unknown. */
  private final Optional<DocumentTimes> documentTimes;

  /** Finds later creates, drops and renames of collections; null unless the source is sharded. */
  private final @Nullable CollectionLookahead lookahead;

  /** Holds batches until their transactions are complete; null unless the source is sharded. */
  private final @Nullable ShardTransactions transactions;

  private final MongoSourceOptions options;
  private final ServerFacts facts;
  private final RequestTimes times;
  private final String fingerprint;
  private final SourceTraits traits;
  private final Position opened;
  private final Landmarks landmarks;

  /**
   * The error that ended the stream. It is thrown after the batches that were read before it have
   * been returned.
   */
  private @Nullable MillraceException failure;

  /**
   * Opens the stream.
   *
   * @param skipThrough events up to this position are skipped; null skips none
   * @throws MongoException if the server rejects the stream
   */
  public MongoSource(Context context, From from, @Nullable Position skipThrough) {
    this.client = context.client;
    this.facts = context.facts;
    this.landmarks = new Landmarks(context);
    this.times = context.times;
    this.cursorClient = context.cursorClient;
    Scope scope = context.options.scope();
    this.options = context.options;
    this.fingerprint = context.options.fingerprint();
    SourceTraits usual = SourceTraits.USUAL.withPrivateFields(options.privateFingerprints());
    this.traits = facts.isSharded() ? usual : usual.withIdleDelay(Duration.ZERO);
    String databaseName = scope.database() == null ? "admin" : scope.database();
    SecondaryStream secondary =
        options.secondaries().serveStream()
            ? new SecondaryStream(client, cursorClient, options, System::nanoTime)
            : null;
    MongoDatabase database =
        secondary == null
            ? cursorClient.getDatabase(databaseName)
            : secondary.database(databaseName);
    this.lookahead = facts.isSharded() ? lookahead(context) : null;
    this.transactions = facts.isSharded() ? new ShardTransactions() : null;
    PositionCollections positions =
        new PositionCollections(
            DocumentReads.ofStream(client, options), scope, options.subset().isAll());
    this.lookup =
        new DocumentLookup(
            new CollectionReader(client, options, lookahead),
            new ConcurrentRequests(client, options.uri()),
            positions,
            options);
    MongoSourceOptions serverOptions =
        DocumentLookup.canReplaceServerLookup(client, options) ? options.withoutLookup() : options;
    QueryExpression queries =
        new QueryExpression(
            facts.nullMatchesUndefined(),
            options.subset().filtersAny()
                && facts.nullMatchesInArrays(client.getDatabase(databaseName)));
    StreamCommands commands = new StreamCommands(serverOptions, facts.splitsLargeEvents(), queries);
    ChangeDecoder decoder =
        new ChangeDecoder(
            scope,
            context.options.operations(),
            context.options.fullDocument(),
            new CollectionChanges(client, lookahead),
            lookup,
            positions,
            context.options.newRewriter(),
            options.subset(),
            new FilterCollations(client, options)::check,
            context.options.rules());
    this.cursors =
        new StreamCursors(
            new CursorSession(
                cursorClient, database, context.session, facts.sessionTimeout(), getMore(context)),
            commands,
            allowsSecondCursor(serverOptions, facts)
                ? new Backlog()
                : StreamCursors.Planner.ONE_CURSOR);
    // The server either looks documents up or sends post-images. So only a stream whose documents
    // Millrace looks up can have both.
    ImageWatch images =
        new ImageWatch(
            context,
            options.rules().prefersImages()
                && serverOptions.fullDocument() != options.fullDocument());
    this.cursor =
        new ResumingCursor(
            context,
            new ResumingCursor.Readers(
                databaseName, cursors, commands, decoder, lookup, images, secondary),
            from,
            skipThrough);
    // A stream that starts at a cluster time, rather than a resume token, can begin before
    // skipThrough. The events up to there are skipped, so report skipThrough as the start.
    this.opened = skipThrough != null ? skipThrough : cursor.at();
    // The engine needs the time of each looked-up document to know whether a commit leaves the
    // target in a state that MongoDB really had. Two cases prevent that. On shards, the events of
    // one transaction have different times, so a read at an event's time may see a part of the
    // transaction. And if the server looks documents up itself, it does not report when.
    this.documentTimes =
        facts.isSharded() || serverOptions.fullDocument() == FullDocument.LOOKUP
            ? Optional.empty()
            : Optional.of(new LookupTimes(context, lookup, cursor::reopenWithImages));
  }

  /**
   * The connections and settings of a stream.
   *
   * @param cursorClient the client that reads the change stream, and to which {@code session}
   *     belongs; may be the same as {@code client}
   * @param watch detects a stream that is silent because MongoDB cannot report changes
   * @param times measures how long requests take, and derives time limits from that
   */
  public record Context(
      MongoClient client,
      MongoClient cursorClient,
      ClientSession session,
      ServerFacts facts,
      MongoSourceOptions options,
      StreamWatch watch,
      RequestTimes times) {
    /**
     * Returns a context that falls back to this deployment id, stored by an earlier run, if the
     * user may no longer read the id from the server.
     */
    public Context remembering(String deployment) {
      return new Context(
          client, cursorClient, session, facts.remembering(deployment), options, watch, times);
    }
  }

  /**
   * Creates the reader that looks for later creates, drops and renames on a sharded cluster. It
   * gets its own {@code ShardWatch} to detect a hanging shard. The main stream cannot be relied on
   * for that, because it is not read while its queue is full.
   */
  private static CollectionLookahead lookahead(Context context) {
    ShardWatch shards = new ShardWatch(System::nanoTime);
    return new CollectionLookahead(
        context.client,
        () -> MongoClients.forStreamOfShards(context.options.uri(), context.times),
        at -> shards.quiet(at, context.client));
  }

  /**
   * Chooses how to wait for {@code getMore}. A replica set may scan its oplog for minutes before it
   * answers, so the wait lasts as long as it works on the request. mongos needs no special wait: it
   * answers in time, without events, while its shards scan their oplogs.
   */
  static CursorSession.Request getMore(Context context) {
    Duration usual = MongoClients.readTimeout(context.options.uri());
    return context.facts.isSharded() || usual.isZero()
        ? RawReply::run
        : new OplogScanWait(context.cursorClient, () -> context.times.limit(usual));
  }

  /**
   * Whether a second cursor may read from further ahead in the stream, to catch up faster. That
   * needs at least three connections in the pool, and no configured batch size. It is not allowed
   * on mongos, which would open another cursor on every shard. Nor is it allowed if the server
   * looks up documents: the second cursor reads later events sooner, so they could get an older
   * version of a document than the events before them.
   */
  private static boolean allowsSecondCursor(MongoSourceOptions options, ServerFacts facts) {
    Integer connections = ConnectionStrings.parse(options.uri()).getMaxConnectionPoolSize();
    return !facts.isSharded()
        && options.fullDocument() != FullDocument.LOOKUP
        && (connections == null || connections == 0 || connections > 2)
        && options.batchSize() == 0;
  }

  /** The start position. {@code poll} returns the changes after it. */
  @Override
  public Position opened() {
    return opened;
  }

  private Landmark landmark(long floor) {
    long until =
        ClusterTime.later(facts.now().getValue(), ClusterTime.before(opened.clusterTime()));
    try {
      return landmarks.newest(floor, until, options.scope().database());
    } catch (MongoException e) {
      throw MongoFailures.of(e, "looking for the newest change");
    }
  }

  @Override
  public String deployment() {
    return facts.deployment();
  }

  /** A fingerprint of the settings that select the stream's collections, documents and fields. */
  @Override
  public String scope() {
    return fingerprint;
  }

  @Override
  public SourceTraits traits() {
    return traits;
  }

  @Override
  public SourceParts parts() {
    SourceParts parts =
        SourceParts.NONE
            .withRestoreCheck(this::landmark)
            .withMemoryLimits(this)
            .withPollReport(this::lastPollEnd)
            .withSilenceReport(this::silence);
    return documentTimes.map(parts::withDocumentTimes).orElse(parts);
  }

  /** Limits buffers to the supplied fraction of their full size, which is 1 if memory suffices. */
  @Override
  public void limitMemory(DoubleSupplier fraction) {
    cursor.limitMemory(fraction);
    lookup.limitMemory(fraction);
  }

  /** Sets a callback that waits for free memory before an oversized document is looked up. */
  @Override
  public void beforeLargeDocument(Runnable awaitRoom) {
    lookup.beforeLargeDocument(awaitRoom);
  }

  @Override
  public Batch poll(long waitMillis) {
    return transactions == null
        ? cursor.next(waitMillis)
        : nextAfterTransactionsEnd(transactions, waitMillis);
  }

  private PollEnd lastPollEnd() {
    boolean releasesBatch = transactions != null && transactions.isReady();
    return releasesBatch ? PollEnd.UNFINISHED : cursor.lastPollEnd();
  }

  private Batch nextAfterTransactionsEnd(ShardTransactions heldBatches, long waitMillis) {
    if (failure == null && !heldBatches.isReady()) {
      try {
        Batch read = cursor.next(waitMillis);
        heldBatches.add(read, cursor.at().clusterTime());
        if (!heldBatches.isReady()) {
          return new EmptyBatch(null, ClusterTime.NONE, read.sourceTime());
        }
      } catch (MillraceException e) {
        if (e.failure() instanceof Failure.Transient) {
          throw e;
        }
        // An operator may skip the failing change, so deliver all earlier changes first.
        failure = e;
      }
    }
    if (failure != null && heldBatches.isEmpty()) {
      throw failure;
    }
    return heldBatches.take();
  }

  @Override
  public void keepAlive() {
    try {
      cursors.keepAlive();
    } catch (MongoException e) {
      throw MongoFailures.of(e, "keeping the session alive");
    }
  }

  /** Returns an error to display if a running request has waited unusually long for MongoDB. */
  private Optional<Failure> silence() {
    Duration waited = times.longestWait();
    return waited.compareTo(REPORTS_SILENCE_AFTER) < 0
        ? Optional.empty()
        : Optional.of(
            new Failure.Transient(
                "MR-SOURCE-SILENT",
                "MongoDB has not answered for %d s. Check its load with db.currentOp(), and the network"
                    .formatted(waited.toSeconds())));
  }

  /** Closes the stream and its clients. */
  @Override
  public void close() {
    MongoClients.closePromptly(this::disconnect);
  }

  private void disconnect() {
    try (client;
        cursorClient;
        lookahead;
        lookup) {
      cursors.close();
    }
  }
}
