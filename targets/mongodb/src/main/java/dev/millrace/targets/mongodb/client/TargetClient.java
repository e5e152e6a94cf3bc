package dev.millrace.targets.mongodb.client;

import com.mongodb.ClientSessionOptions;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoTimeoutException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.ServerAddress;
import com.mongodb.TransactionOptions;
import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.connection.ServerType;
import dev.millrace.internal.log.LogContext;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.sink.internal.Escalation.Cure;
import dev.millrace.sink.internal.TransactionLock;
import dev.millrace.source.mongo.Members;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.HandshakeFailures;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions on the target, one at a time in one session. The driver repeats a transaction
 * after an election or a broken connection. If the outcome is unknown, it repeats the commit with
 * the same transaction number, so the writes are applied once.
 */
public final class TargetClient implements AutoCloseable {
  /** Projects or sorts by {@code _id}. */
  public static final BsonDocument BY_ID = new BsonDocument("_id", new BsonInt32(1));

  public static final int UNAUTHORIZED = 13;
  private static final int USER_WRITES_BLOCKED = 371;

  /** The mongosh command that ends a write block. */
  public static final String ALLOW_WRITES =
      "db.adminCommand({setUserWriteBlockMode: 1, global: false})";

  /** The wire version of MongoDB 8.0. */
  private static final int BULK_WRITE_WIRE_VERSION = 25;

  /** The read timeout for commands whose duration grows with the collection's size. */
  public static final Duration LONGEST_COMMAND = Duration.ofDays(7);

  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

  private static final int OUT_OF_DISK_SPACE = 14031;

  /** Keeps a command within MongoDB's document size limit. A larger statement is sent alone. */
  private static final long COMMAND_BYTES = 12L << 20;

  private static final TransactionOptions TRANSACTION_OPTIONS =
      TransactionOptions.builder()
          .readPreference(ReadPreference.primary())
          .readConcern(ReadConcern.SNAPSHOT)
          .writeConcern(WriteConcern.MAJORITY)
          .build();

  private final MongoClient client;
  private final ClientSession session;
  private final TransactionLock transactions = new TransactionLock();
  private final String name;
  private final Secret uri;
  private final AtomicBoolean progressed = new AtomicBoolean();
  private final Escalation escalation;
  private volatile boolean closed;
  private boolean refusesBulkWrite;

  /** Connects when first used. */
  public TargetClient(MongoSettings config) {
    this(config, new Escalation(), MongoClients::connect);
  }

  /** A client whose commands may take long, such as index builds and copies. */
  public static TargetClient withLongTimeout(MongoSettings config, Escalation escalation) {
    return new TargetClient(config, escalation, uri -> MongoClients.connect(uri, LONGEST_COMMAND));
  }

  private TargetClient(
      MongoSettings config, Escalation escalation, Function<String, MongoClient> connect) {
    this.escalation = escalation;
    this.uri = config.uri();
    this.name = "MongoDB at " + String.join(",", ConnectionStrings.parse(uri.reveal()).getHosts());
    this.client = connect.apply(uri.reveal());
    this.session =
        client.startSession(
            ClientSessionOptions.builder()
                .causallyConsistent(false)
                .defaultTransactionOptions(TRANSACTION_OPTIONS)
                .build());
  }

  public Attempts attempts() {
    return escalation.attempts();
  }

  /** Notes that one of many steps of a long task is complete. */
  public void noteProgress() {
    progressed.set(true);
  }

  /** Whether {@code noteProgress} was called since the last call of this method. */
  public boolean takeProgress() {
    return progressed.getAndSet(false);
  }

  /** Names the target in messages, without secrets. */
  public String name() {
    return name;
  }

  public MongoClient client() {
    return client;
  }

  /**
   * Reads the server's version and topology. This is the first request, so its errors include
   * advice for a wrong URI.
   */
  public ServerFacts facts() {
    try {
      return ServerFacts.ask(client);
    } catch (MillraceException e) {
      if (!(e.getCause() instanceof MongoException cause)) {
        throw e;
      }
      if (closed) {
        throw closed(cause);
      }
      MillraceException failed = failure(cause, "connecting to " + name);
      if (cause instanceof MongoTimeoutException) {
        String diagnosis = Members.withWhatToType(uri.reveal(), failed).failure().message();
        throw Failure.transientFailure(failed.failure().code(), diagnosis, cause);
      }
      throw failed;
    }
  }

  /** Returns the id of the session on the server. */
  public BsonBinary session() {
    return session.getServerSession().getIdentifier().getBinary("id");
  }

  /**
   * @throws MillraceException {@code MR-MONGODB-STANDALONE} if the server is a standalone
   */
  public void requireTransactions(ServerFacts facts) {
    if (facts.standalone()) {
      throw Failure.fatal(
          "MR-MONGODB-STANDALONE",
          "%s is a standalone server, but Millrace needs transactions, which require a replica set. Start mongod with --replSet rs0, then run in mongosh: rs.initiate()"
              .formatted(name));
    }
  }

  public MongoDatabase database(String database) {
    return client.getDatabase(database).withWriteConcern(WriteConcern.MAJORITY);
  }

  /**
   * Runs a command that changes a definition, such as an index or a collection's options, and waits
   * until a majority has the change.
   */
  public void run(String database, BsonDocument command) {
    client
        .getDatabase(database)
        .runCommand(command.append("writeConcern", WriteConcern.MAJORITY.asDocument()));
  }

  public MongoCollection<BsonDocument> collection(Namespace namespace) {
    return database(namespace.database()).getCollection(namespace.collection(), BsonDocument.class);
  }

  /**
   * Runs the work in a transaction, and repeats it after a transient error. Waits for the
   * transaction of another thread.
   *
   * @param activity the words before the target's name in an error message, such as "writing to"
   */
  public <T> T inTransaction(String activity, Function<ClientSession, T> work) {
    return transactions.run(() -> translatingErrors(activity, () -> runWithRetries(work)));
  }

  private <T> T runWithRetries(Function<ClientSession, T> work) {
    Attempts attempts = attempts();
    AtomicBoolean mayBeCommitted = new AtomicBoolean();
    while (true) {
      try {
        return session.withTransaction(() -> {
          T result = work.apply(session);
          mayBeCommitted.set(true);
          return result;
        });
      } catch (MongoException e) {
        if (mayBeCommitted.get() || attempts.after(MongoDiagnoses.of(e)) != Cure.REPEAT) {
          throw e;
        }
      }
    }
  }

  /** Fails the transaction unless the collection still exists with the same UUID. */
  public void requireCollection(ClientSession transaction, TargetCollection it) {
    BsonDocument nothing =
        new BsonDocument("q", new BsonDocument("_id", new BsonDocument("$in", new BsonArray())));
    Statement statement = new Statement(null, nothing.append("limit", new BsonInt32(1)), 0);
    write(transaction, it, "delete", "deletes", List.of(statement));
  }

  /** Returns the canonical keys of those ids that exist, as the open transaction sees them. */
  public Set<String> keysOf(ClientSession transaction, Namespace targetName, List<BsonValue> ids) {
    Set<String> keys = new HashSet<>();
    if (!ids.isEmpty()) {
      collection(targetName)
          .find(
              transaction,
              ExactBson.encode(
                  new BsonDocument("_id", new BsonDocument("$in", new BsonArray(ids)))),
              RawBsonDocument.class)
          .projection(BY_ID)
          .batchSize(ids.size() + 1)
          .forEach(found -> keys.add(CanonicalKey.of(ExactBson.id(found))));
    }
    return keys;
  }

  /**
   * One insert, update or delete in a write command.
   *
   * @param key the document's key, for {@link RejectedDocumentException}; null for Millrace's own
   *     bookkeeping
   * @param bytes its size, or a little more
   */
  public record Statement(@Nullable String key, BsonDocument document, long bytes) {}

  /**
   * Writes documents of one collection in the open transaction, with several commands if necessary.
   *
   * @param field the command's field for the statements, such as {@code deletes}
   * @return the number of documents that were matched, inserted or deleted
   * @throws RejectedDocumentException if the collection rejects a document, which aborts the
   *     transaction
   */
  public int write(
      ClientSession transaction,
      TargetCollection collection,
      String command,
      String field,
      List<Statement> statements) {
    int written = 0;
    List<Statement> some = new ArrayList<>();
    long bytes = 0;
    for (Statement statement : statements) {
      if (bytes + statement.bytes() > COMMAND_BYTES && !some.isEmpty()) {
        written += writeOnce(transaction, collection, command, field, some);
        some.clear();
        bytes = 0;
      }
      some.add(statement);
      bytes += statement.bytes();
    }
    return some.isEmpty()
        ? written
        : written + writeOnce(transaction, collection, command, field, some);
  }

  private int writeOnce(
      ClientSession transaction,
      TargetCollection collection,
      String command,
      String field,
      List<Statement> statements) {
    BsonArray documents = new BsonArray(statements.size());
    statements.forEach(statement -> documents.add(statement.document()));
    BsonDocument reply =
        client
            .getDatabase(collection.name().database())
            .runCommand(
                transaction,
                new BsonDocument(command, new BsonString(collection.name().collection()))
                    .append(field, documents)
                    .append("collectionUUID", collection.uuid()),
                BsonDocument.class);
    BsonArray refused = reply.getArray("writeErrors", new BsonArray());
    if (!refused.isEmpty()) {
      BsonDocument first = refused.get(0).asDocument();
      MongoCommandException error = new MongoCommandException(first, new ServerAddress());
      String key = statements.get(first.getNumber("index").intValue()).key();
      throw key != null && RejectedDocumentException.isCausedByDocument(error)
          ? new RejectedDocumentException(key, error)
          : error;
    }
    return reply.getNumber("n").intValue();
  }

  /** Whether the target is a replica set that supports {@link #bulkWrite}. Sends no request. */
  public boolean hasBulkWrite() {
    return !refusesBulkWrite
        && client.getClusterDescription().getServerDescriptions().stream()
            .anyMatch(it ->
                it.getType() == ServerType.REPLICA_SET_PRIMARY
                    && it.getMaxWireVersion() >= BULK_WRITE_WIRE_VERSION);
  }

  public BsonDocument bulkWrite(ClientSession transaction, BsonDocument command) {
    try {
      return client.getDatabase("admin").runCommand(transaction, command, BsonDocument.class);
    } catch (MongoCommandException e) {
      // MongoDB 8.0 lacks the command until an upgrade is complete.
      if (MongoRefusals.isUnsupported(e) || MongoFailures.isRefusedByAtlas(e)) {
        refusesBulkWrite = true;
        MongoRefusals.of(e, "bulkWrite").doWithout("it needs one request for each collection");
      }
      throw e;
    }
  }

  /** Runs the work, and converts the driver's exceptions to {@link MillraceException}s. */
  public <T> T translatingErrors(String activity, Supplier<T> work) {
    try {
      return work.get();
    } catch (MongoException e) {
      throw closed ? closed(e) : failure(e, "%s %s".formatted(activity, name));
    } catch (IllegalStateException e) {
      // The driver throws this if the client is closed. Otherwise it is a bug in Millrace.
      throw closed ? closed(e) : e;
    }
  }

  public MillraceException closed(RuntimeException cause) {
    return Failure.transientFailure(
        "MR-MONGODB-CLOSED", "the connection to %s was closed".formatted(name), cause);
  }

  /** Classifies a driver's exception as transient or fatal, with an error code of this target. */
  public static MillraceException failure(MongoException e, String activity) {
    if (DroppedCollections.causedError(e)) {
      return Failure.transientFailure(
          "MR-MONGODB-GONE",
          "%s failed: a target collection was dropped or created again".formatted(activity),
          e);
    }
    if (e.getCode() == OUT_OF_DISK_SPACE || isOverQuota(e)) {
      return Failure.transientFailure(
          "MR-MONGODB-FULL",
          "%s failed: the target has no space left (code %d: %s)"
              .formatted(activity, e.getCode(), withoutValues(e)),
          e);
    }
    if (e.getCode() == USER_WRITES_BLOCKED) {
      return Failure.transientFailure(
          "MR-MONGODB-UNAVAILABLE",
          "%s failed: the target blocks writes, as after `millrace cutover --block-writes`. To allow them, run there: %s"
              .formatted(activity, ALLOW_WRITES),
          e);
    }
    if (e.getCode() == UNAUTHORIZED) {
      return Failure.fatal(
          "MR-MONGODB-PRIVILEGE",
          "%s failed: %s"
              .formatted(
                  activity,
                  HandshakeFailures.missingLogin(e)
                      .orElse(
                          "the user lacks a privilege (code 13)"
                              + MongoRefusals.forbiddenCommand(e))),
          e);
    }
    Failure failure = MongoFailures.of(e, activity).failure();
    String code = failure.code().replace("MR-SOURCE-", "MR-MONGODB-");
    if (failure instanceof Failure.Transient
        && !failure.code().equals(MongoFailures.UNKNOWN)
        && !MongoFailures.isRefusedByAtlas(e)) {
      return Failure.transientFailure(code, failure.message(), e);
    }
    if (code.equals("MR-MONGODB-CREDENTIALS")) {
      return Failure.fatal(
          code, "%s failed: %s".formatted(activity, HandshakeFailures.login(e, "the target")), e);
    }
    // If a login fails, the driver wraps the server's answer in another exception. Unwrap it to
    // report the server's code and message.
    MongoException answer = e.getCause() instanceof MongoCommandException wrapped ? wrapped : e;
    String message =
        "%s failed: MongoDB returned error code %d (%s)"
            .formatted(activity, answer.getCode(), withoutValues(answer));
    return MongoRefusals.isRefusal(e)
        ? Failure.fatal("MR-MONGODB-REFUSED", message, e)
        : Failure.transientFailure("MR-MONGODB-REFUSED", message, e);
  }

  /**
   * Whether Atlas reports that its storage quota is used up. Checks the error's text, because Atlas
   * uses one error code for everything that it refuses.
   */
  private static boolean isOverQuota(MongoException e) {
    return MongoFailures.isRefusedByAtlas(e) && withoutValues(e).contains("space quota");
  }

  /** Returns the server's message, without the values that a duplicate key error quotes. */
  public static String withoutValues(MongoException e) {
    String message =
        e instanceof MongoCommandException refused ? refused.getErrorMessage() : e.getMessage();
    return message == null
        ? e.getClass().getSimpleName()
        : message.replaceFirst("(?s) dup key: .*", "");
  }

  @Override
  public void close() {
    closed = true;
    // Close on another thread, and wait only for a limited time. The driver first ends its sessions
    // on the server, and would wait for a frozen server to confirm that.
    Thread closing =
        Thread.ofPlatform()
            .daemon()
            .name("millrace-closing")
            .start(LogContext.inherited(client::close));
    try {
      closing.join(CLOSE_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
