package dev.millrace.views.query;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.connection.ServerType;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Topology;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.ViewMemory.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Runs the stages of views. Thread-safe. Its methods throw the driver's exceptions, which {@link
 * #translated} makes fit for a log.
 */
public final class Aggregations {
  /** MongoDB's error for a query whose collection or index was dropped or renamed meanwhile. */
  public static final int PLAN_KILLED = 175;

  /** More than fit into a reply, so that the server sees the end and closes the cursor. */
  private static final int ALL_ROWS = 1_000_000;

  /** The size of a first reply, whose documents tell how many fit into the next. */
  private static final int FIRST_ROWS = 101;

  /** Limits the harm of first documents that are much smaller than the later ones. */
  private static final int GROWTH_OF_REPLIES = 16;

  private static final long LARGEST_REPLY_BYTES = 4 << 20;

  /**
   * A reply is in the heap twice: in our array, and in the buffer that the driver has read it into.
   */
  private static final int COPIES_OF_REPLY = 2;

  private static final int WIRE_VERSION_OF_8 = 25;

  private final MongoClient client;
  private final ResolvedViews views;
  private final Duration limit;

  private final int firstRows;

  /**
   * @param exactlyAt the cluster time that the whole result shows; 0 if there is none
   * @param readAt no document is newer than this cluster time
   * @param isComplete false if the caller has stopped early
   */
  public record Read(long exactlyAt, long readAt, boolean isComplete) {}

  /**
   * @param limit how long MongoDB may work for one query. The client must wait longer than that.
   */
  public Aggregations(MongoClient client, ResolvedViews views, Duration limit) {
    this(client, views, limit, FIRST_ROWS);
  }

  private Aggregations(MongoClient client, ResolvedViews views, Duration limit, int firstRows) {
    this.firstRows = firstRows;
    this.client = client;
    this.views = views;
    this.limit = limit;
  }

  Duration limit() {
    return limit;
  }

  public Aggregations limitedTo(Duration shorter) {
    return shorter.compareTo(limit) < 0
        ? new Aggregations(client, views, shorter, firstRows)
        : this;
  }

  /** Makes the first reply large enough for this many small documents, which saves a round trip. */
  public Aggregations expecting(int rows) {
    return new Aggregations(client, views, limit, Math.max(FIRST_ROWS, rows + 1));
  }

  public List<BsonDocument> indexesOf(Namespace collection) {
    return client
        .getDatabase(collection.database())
        .getCollection(collection.collection())
        .listIndexes(BsonDocument.class)
        .into(new ArrayList<>());
  }

  /** Asks for the plan of a view's query, without running it. */
  BsonDocument explain(View view) {
    BsonDocument query =
        command(
            new BsonString(view.root().collection()), view.query().pipeline(), new BsonDocument());
    BsonDocument command =
        Bson.of("explain", query).append("verbosity", new BsonString("queryPlanner"));
    return client.getDatabase(views.database()).runCommand(command, BsonDocument.class);
  }

  public boolean isAtLeastVersion8() {
    return client.getClusterDescription().getServerDescriptions().stream()
        .anyMatch(it -> it.getMaxWireVersion() >= WIRE_VERSION_OF_8);
  }

  Topology topology() {
    return views.topology();
  }

  public RowIds rowIds(View view) {
    return new RowIds(view, views.options().hiding());
  }

  public void requireSameDefinitions() {
    views.requireCurrent(client);
  }

  /** Subtracts the network's share from the time of one request. */
  long workNanos(long elapsedNanos) {
    return ServerTime.withoutRoundTrip(client, elapsedNanos);
  }

  /**
   * Reads at this cluster time or later. It prefers to read all collections at one time, so that no
   * row has half of a transaction.
   *
   * @param query gets the read concern. It may be called again, and must then begin from scratch.
   */
  public <T> T after(long time, Function<BsonDocument, T> query) {
    if (topology() == Topology.SCANNED) {
      return query.apply(new BsonDocument());
    }
    try {
      return query.apply(ReadCommands.after("snapshot", time));
    } catch (MongoCommandException e) {
      if (!MongoFailures.isNotAtThatTime(e) && e.getCode() != PLAN_KILLED) {
        MongoRefusals.requireRefusal(
            e, "snapshot reads", "a row of a view can briefly show a part of a transaction");
      }
      return query.apply(ReadCommands.concern(time, false));
    }
  }

  /** Runs stages on the view's root collection, to their end. */
  public Read run(
      View view, List<BsonDocument> pipeline, BsonDocument concern, Consumer<RawValue> each) {
    BsonDocument command = command(new BsonString(view.root().collection()), pipeline, concern);
    Optional.ofNullable(view.query().collation()).ifPresent(it -> command.append("collation", it));
    return read(view.root(), command, true, each);
  }

  /**
   * @param readsAll false to give up if the result exceeds one reply
   */
  public Read run(
      Namespace on,
      List<BsonDocument> pipeline,
      BsonDocument concern,
      boolean readsAll,
      Consumer<RawValue> each) {
    BsonDocument command = command(new BsonString(on.collection()), pipeline, concern);
    return read(on, readsAll ? command : withFirstRows(command, ALL_ROWS), readsAll, each);
  }

  /** Runs stages on documents that need not be stored any more. */
  Read onDocuments(BsonArray documents, List<BsonDocument> stages, Consumer<RawValue> each) {
    return onDocuments(documents, stages, new BsonDocument(), each);
  }

  /**
   * @param concern applies to the collections that the stages join
   */
  public Read onDocuments(
      BsonArray documents,
      List<BsonDocument> stages,
      BsonDocument concern,
      Consumer<RawValue> each) {
    List<BsonDocument> pipeline = new ArrayList<>(stages);
    // Without $literal, a text such as "$5" would be the path of a field.
    pipeline.addFirst(Bson.of("$documents", Bson.of("$literal", documents)));
    return read(
        new Namespace(views.database(), "$cmd.aggregate"),
        command(Bson.ONE, pipeline, concern),
        true,
        each);
  }

  private BsonDocument command(BsonValue on, List<BsonDocument> pipeline, BsonDocument concern) {
    BsonDocument command =
        Bson.of("aggregate", on)
            .append("pipeline", new BsonArray(pipeline))
            .append("allowDiskUse", BsonBoolean.TRUE)
            .append("maxTimeMS", new BsonInt64(limit.toMillis()));
    return withFirstRows(
        concern.isEmpty() ? command : command.append("readConcern", concern),
        readsThroughRouter() ? ALL_ROWS : firstRows);
  }

  /**
   * Only the mongos that opened a cursor knows it, and behind a load balancer the pool's next
   * connection may lead to another mongos. So such a read asks for as few replies as possible.
   */
  private boolean readsThroughRouter() {
    return topology() == Topology.SHARDED
        || client.getClusterDescription().getServerDescriptions().stream()
            .anyMatch(it -> it.isShardRouter() || it.getType() == ServerType.LOAD_BALANCER);
  }

  private static BsonDocument withFirstRows(BsonDocument command, int rows) {
    return command.append("cursor", Bson.of("batchSize", new BsonInt32(rows)));
  }

  private Read read(Namespace on, BsonDocument command, boolean readsAll, Consumer<RawValue> each) {
    MongoDatabase database = client.getDatabase(on.database());
    try (ClientSession session = client.startSession(MongoClients.PLAIN_SESSION);
        Claim memory = ViewMemory.OF_PROCESS.claim(ViewMemory.Use.BUFFERS)) {
      RawReply reply = ServerTime.counting(client, () -> RawReply.run(database, session, command));
      long exactlyAt = reply.atClusterTime;
      if (reply.cursorId != 0 && !readsAll) {
        RawReply.run(database, session, ReadCommands.killCursor(on, reply.cursorId));
        return new Read(exactlyAt, reply.readAt(), false);
      }
      while (true) {
        memory.hold((long) COPIES_OF_REPLY * reply.bytes.length);
        long rows = 0;
        for (ReplyOffsets offsets = new ReplyOffsets(reply); offsets.hasNext(); rows++) {
          int at = offsets.next();
          try {
            each.accept(RawValue.document(reply.bytes, at, BsonBytes.readInt32(reply.bytes, at)));
          } catch (RuntimeException e) {
            if (reply.cursorId != 0) {
              RawReply.run(database, session, ReadCommands.killCursor(on, reply.cursorId));
            }
            throw e;
          }
        }
        if (reply.cursorId == 0) {
          return new Read(exactlyAt, reply.readAt(), true);
        }
        int next = readsThroughRouter() ? ALL_ROWS : nextRows(rows, reply.bytes.length, memory);
        BsonDocument more = ReadCommands.more(on, reply.cursorId, next);
        reply = ServerTime.counting(client, () -> RawReply.run(database, session, more));
      }
    }
  }

  /** How many rows to ask for, after a reply with so many rows and bytes. */
  private static int nextRows(long rows, long bytes, Claim memory) {
    long allowed = Math.min(LARGEST_REPLY_BYTES, memory.room() / COPIES_OF_REPLY);
    return Math.clamp(rows * Math.min(allowed, GROWTH_OF_REPLIES * bytes) / bytes, 1, ALL_ROWS);
  }

  /** Returns the first rows of a view, or none if MongoDB needs longer than the limit for them. */
  public List<Row> preview(View view, int count) {
    List<BsonDocument> pipeline = new ArrayList<>(view.query().pipeline());
    pipeline.add(Bson.of("$limit", new BsonInt32(count)));
    RowIds ids = rowIds(view);
    List<Row> rows = new ArrayList<>();
    try {
      run(view, pipeline, new BsonDocument(), it -> rows.add(ids.of(it).row()));
    } catch (MongoExecutionTimeoutException e) {
      return List.of();
    }
    Map<String, Integer> counts = new HashMap<>();
    rows.replaceAll(
        it -> RowIds.numbered(it, counts.merge(CanonicalKey.of(it.id()), 1, Integer::sum)));
    return rows;
  }

  /**
   * Returns the reason if MongoDB rejects the view's stages, or the user may not read its
   * collections. It opens a cursor, but asks for no row.
   */
  Optional<String> rejection(View view) {
    List<BsonDocument> pipeline = new ArrayList<>(view.query().pipeline());
    if (view.way() instanceof Way.ByRow) {
      // MongoDB tries its plans on documents, and one that fails must cost only its own row.
      pipeline.addFirst(Bson.of("$match", ViewQueries.withIds(List.of())));
    }
    BsonDocument command =
        withFirstRows(
            command(new BsonString(view.root().collection()), pipeline, new BsonDocument()), 0);
    Optional.ofNullable(view.query().collation()).ifPresent(it -> command.append("collation", it));
    try {
      read(view.root(), command, false, row -> {});
      return Optional.empty();
    } catch (MongoExecutionTimeoutException e) {
      // MongoDB has accepted the stages, and was trying plans for them.
      return Optional.empty();
    } catch (MongoCommandException e) {
      MongoFailures.throwIfWorthRetrying(e);
      return Optional.of(reason(e));
    }
  }

  /** Runs queries, and translates their errors. MongoDB's messages can quote values. */
  public <T> T translated(String doing, Supplier<T> queries) {
    try {
      return queries.get();
    } catch (MongoException e) {
      throw MongoFailures.of(redacted(e), doing);
    } catch (IllegalStateException e) {
      throw MongoFailures.closed(doing, e);
    }
  }

  /** Why MongoDB has rejected a query, in its own words unless they can have a private value. */
  public String reason(MongoException e) {
    return redacted(e) instanceof MongoCommandException it
        ? "%s (code %d)".formatted(it.getErrorMessage(), it.getCode())
        : "it needs more than %d s".formatted(limit.toSeconds());
  }

  private MongoException redacted(MongoException e) {
    boolean mayQuote = !views.options().privateFields().isNone() && !MongoRefusals.isForbidden(e);
    return mayQuote && e instanceof MongoCommandException it ? MongoFailures.withoutText(it) : e;
  }
}
