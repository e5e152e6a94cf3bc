package dev.millrace.source.mongo.internal.snapshot;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import com.mongodb.connection.ClusterConnectionMode;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.internal.connection.MongoClients;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import dev.millrace.source.mongo.internal.connection.MongoRefusals;
import dev.millrace.source.mongo.internal.connection.ServerFacts;
import dev.millrace.source.mongo.internal.protocol.DocumentReads;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import dev.millrace.source.mongo.internal.protocol.ReadCommands;
import dev.millrace.source.mongo.internal.protocol.ReplyRows;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Reads any number of collections in pages, with one client. Unlike {@link MongoSnapshotSource}, it
 * reads only the present. So it also works on MongoDB 4.2 and on a direct connection to a
 * secondary. Each method throws {@code MillraceException} if its request fails. Thread-safe.
 */
public final class PagedReads implements AutoCloseable {
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(4);

  private final MongoClient client;
  private final DocumentReads reads;
  private final SnapshotQueries queries;
  private volatile @Nullable Server server;

  /** What a name stands for. */
  public sealed interface Kind {}

  /** A collection that can be read in pages. */
  public record Paged(UUID uuid) implements Kind {}

  /** The kinds that {@link #read} cannot read. */
  public enum Unpaged implements Kind {
    ABSENT,
    VIEW,
    TIME_SERIES,
    /**
     * A collection that the user may not list, or one of a product without MongoDB's index bounds.
     */
    OTHER
  }

  /**
   * @param time a cluster time at or after all writes that the server has
   * @param isLastWrite whether the oplog may end at that time, so that a change stream cannot pass
   *     it
   */
  public record Present(long time, boolean isLastWrite) {}

  private record Server(ServerFacts facts, boolean isOtherProduct) {}

  /** Connects on first use. The scope and the subset of the options have no effect. */
  public PagedReads(MongoSourceOptions options) {
    this.client = MongoClients.connect(options.uri(), READ_TIMEOUT.plusSeconds(15));
    this.reads = DocumentReads.ofSnapshots(client, options);
    this.queries = new SnapshotQueries(client, reads, options, () -> server().facts().isSharded());
  }

  private Server server() {
    Server known = server;
    if (known == null) {
      known = new Server(ServerFacts.ofAnyVersion(client), ServerFacts.isOtherProduct(client));
      server = known;
    }
    return known;
  }

  /**
   * Returns the present; its time is {@code ClusterTime.NONE} on a server without change streams.
   */
  public Present now(Namespace readable) {
    return call(
        "reading the current cluster time",
        session -> {
          if (server().facts().standalone()
              || !server().facts().isRecent()
              || server().isOtherProduct()) {
            return new Present(ClusterTime.NONE, false);
          }
          if (client.getClusterDescription().getConnectionMode() == ClusterConnectionMode.SINGLE) {
            BsonDocument hello = ServerFacts.hello(client);
            if (hello.getBoolean("secondary", BsonBoolean.FALSE).getValue()) {
              return new Present(
                  hello
                      .getDocument("lastWrite")
                      .getDocument("opTime")
                      .getTimestamp("ts")
                      .getValue(),
                  true);
            }
          }
          // A linearizable read writes an oplog entry, so even an idle change stream passes the
          // time before it.
          RawReply reply =
              RawReply.run(
                  client.getDatabase(readable.database()),
                  session,
                  ReadCommands.linearizableNoop(MongoClients.USUAL_READ_TIMEOUT.toMillis()));
          return new Present(ClusterTime.before(reply.operationTime().getValue()), false);
        });
  }

  public Kind kindOf(Namespace name) {
    return call(
        "looking for " + name,
        session -> {
          try {
            return kindOf(
                client
                    .getDatabase(name.database())
                    .listCollections(session, BsonDocument.class)
                    .filter(Filters.eq("name", name.collection()))
                    .first());
          } catch (MongoCommandException e) {
            MongoRefusals.requireRefusal(
                e, "listCollections", "an interrupted read of a collection begins again");
            return Unpaged.OTHER;
          }
        });
  }

  private Kind kindOf(@Nullable BsonDocument listed) {
    if (listed == null) {
      return Unpaged.ABSENT;
    }
    return switch (listed.getString("type", new BsonString("collection")).getValue()) {
      case "view" -> Unpaged.VIEW;
      case "timeseries" -> Unpaged.TIME_SERIES;
      default ->
          listed.getDocument("info", new BsonDocument()).get("uuid") instanceof BsonBinary uuid
                  && !server().isOtherProduct()
              ? new Paged(uuid.asUuid())
              : Unpaged.OTHER;
    };
  }

  /**
   * Reads the next page of a span with an upper bound.
   *
   * @param projection as {@code find} accepts it, also with expressions
   */
  public CopySource.Outcome read(CopySource.Chunk chunk, BsonDocument projection) {
    return call(
        "reading " + chunk.namespace(),
        session -> {
          BsonDocument command =
              ReadCommands.read(chunk, Subset.ALL, READ_TIMEOUT.toMillis())
                  .append("projection", projection);
          if (server().facts().isRecent()) {
            return queries.read(session, chunk, command, false);
          }
          // An older server cannot check the UUID as a part of the read, so compare it afterwards.
          command.append("readConcern", readConcern(chunk.at())).remove("collectionUUID");
          CopySource.Outcome outcome = queries.read(session, chunk, command, false);
          return kindOf(chunk.namespace()).equals(new Paged(chunk.uuid()))
              ? outcome
              : new CopySource.Outcome.Gone(chunk.at());
        });
  }

  /** Returns the document with exactly this {@code _id}, as it is at a cluster time or later. */
  public Optional<CopySource.Row> find(
      Namespace name, BsonValue id, long time, BsonDocument projection) {
    return call(
        "reading " + name,
        session -> {
          BsonDocument command =
              new BsonDocument("find", new BsonString(name.collection()))
                  .append("filter", new BsonDocument("_id", new BsonDocument("$eq", id)))
                  .append("projection", projection)
                  .append("limit", new BsonInt32(1))
                  .append("singleBatch", BsonBoolean.TRUE)
                  .append("readConcern", readConcern(time));
          for (CopySource.Row row :
              new ReplyRows(
                  reads.run(name.database(), session, command),
                  1,
                  null,
                  UnaryOperator.identity())) {
            // The collection's collation may match another id too.
            if (CanonicalKey.of(row.id()).equals(CanonicalKey.of(id))) {
              return Optional.of(row);
            }
          }
          return Optional.empty();
        });
  }

  private BsonDocument readConcern(long time) {
    return ReadCommands.after(server().facts().presentReadLevel().getValue(), time);
  }

  /**
   * @param database null for all databases
   */
  public boolean mayWatch(@Nullable String database) {
    return call(
        "opening the change stream",
        session -> {
          try {
            (database == null ? client.watch(session) : client.getDatabase(database).watch(session))
                .batchSize(1)
                .withDocumentClass(RawBsonDocument.class)
                .cursor()
                .close();
            return true;
          } catch (MongoException e) {
            MongoFailures.throwIfWorthRetrying(e);
            return false;
          }
        });
  }

  private <T> T call(String doing, Function<ClientSession, T> request) {
    return MongoFailures.translating(
        doing,
        () -> {
          try (ClientSession session = client.startSession(MongoClients.PLAIN_SESSION)) {
            return request.apply(session);
          }
        });
  }

  @Override
  public void close() {
    MongoClients.closePromptly(client::close);
  }
}
