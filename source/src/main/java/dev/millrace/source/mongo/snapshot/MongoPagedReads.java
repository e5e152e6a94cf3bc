package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import com.mongodb.connection.ClusterConnectionMode;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.PagedReads;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.ReplyRows;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Reads any number of collections in pages, with one client. Unlike {@link MongoSnapshotSource}, it
 * reads only the present. So it also works on MongoDB 4.2 and on a direct connection to a
 * secondary.
 */
public final class MongoPagedReads implements PagedReads {
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(4);

  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);

  private final MongoClient client;
  private final DocumentReads reads;
  private final SnapshotQueries queries;
  private volatile @Nullable Server server;

  private record Server(ServerFacts facts, boolean isOtherProduct) {}

  /** Connects on first use. The scope and the subset of the options have no effect. */
  public MongoPagedReads(MongoSourceOptions options) {
    this.client = MongoClients.connect(options.uri(), READ_TIMEOUT.plusSeconds(15));
    this.reads = DocumentReads.ofTap(client, options.secondaries(), options.uri());
    this.queries = new SnapshotQueries(client, reads, options, () -> server().facts().isSharded());
  }

  private Server server() {
    Server known = server;
    if (known == null) {
      known =
          new Server(
              ServerFacts.ofAnyVersion(client), ServerFacts.otherProduct(client).isPresent());
      server = known;
    }
    return known;
  }

  @Override
  public Present now(Namespace readable) {
    return call(
        "reading the current cluster time",
        session -> {
          if (server().facts().standalone()
              || !server().facts().isRecent()
              || server().isOtherProduct()) {
            return new Present(ClusterTime.NONE, false);
          }
          BsonDocument hello = ServerFacts.hello(client);
          boolean isDirect =
              client.getClusterDescription().getConnectionMode() == ClusterConnectionMode.SINGLE;
          if (isDirect && hello.getBoolean("secondary", BsonBoolean.FALSE).getValue()) {
            return lastCommitted(hello);
          }
          try {
            // A linearizable read writes an oplog entry, so even an idle change stream passes the
            // time before it.
            RawReply reply =
                RawReply.run(
                    client.getDatabase(readable.database()),
                    session,
                    ReadCommands.linearizableNoop(CONFIRM_TIMEOUT.toMillis()));
            return new Present(ClusterTime.before(reply.operationTime().getValue()), false);
          } catch (MongoCommandException e) {
            // A user with privileges on single collections may not send that read.
            if (MongoRefusals.isForbidden(e) && hello.containsKey("lastWrite")) {
              return lastCommitted(hello);
            }
            throw e;
          }
        });
  }

  private static Present lastCommitted(BsonDocument hello) {
    if (!(hello.getDocument("lastWrite").get("majorityOpTime") instanceof BsonDocument time)) {
      throw Failure.transientFailure(
          "MR-SOURCE-NO-MAJORITY",
          "this member does not know yet which writes a majority has: start the members that are down (see rs.status())",
          null);
    }
    return new Present(time.getTimestamp("ts").getValue(), true);
  }

  @Override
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
            return kindWithoutPrivilege(name);
          }
        });
  }

  /** Every user may list the names and types of the collections on which it has a privilege. */
  private Kind kindWithoutPrivilege(Namespace name) {
    BsonDocument command =
        BsonDocument.parse("{listCollections: 1, nameOnly: true, authorizedCollections: true}")
            .append("filter", new BsonDocument("name", new BsonString(name.collection())));
    BsonArray listed =
        client
            .getDatabase(name.database())
            .runCommand(command, BsonDocument.class)
            .getDocument("cursor")
            .getArray("firstBatch");
    // A collection that is not listed may still exist.
    return listed.isEmpty() ? Unpaged.UNLISTED : kindOf(listed.getFirst().asDocument());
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

  @Override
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

  @Override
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

  @Override
  public Optional<String> rejectionOf(Namespace name, BsonDocument projection) {
    try {
      find(name, BsonNull.VALUE, ClusterTime.NONE, projection);
      return Optional.empty();
    } catch (MillraceException e) {
      if (e.getCause() instanceof MongoCommandException cause
          && !MongoFailures.isTransient(cause)) {
        return Optional.of(e.failure().message());
      }
      throw e;
    }
  }

  private BsonDocument readConcern(long time) {
    return ReadCommands.after(server().facts().presentReadLevel().getValue(), time);
  }

  @Override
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
