package dev.millrace.source.mongo.connection;

import com.mongodb.MongoBulkWriteException;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoConnectionPoolClearedException;
import com.mongodb.MongoException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.MongoIncompatibleDriverException;
import com.mongodb.MongoInterruptedException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoServerUnavailableException;
import com.mongodb.MongoSocketException;
import com.mongodb.MongoSocketOpenException;
import com.mongodb.MongoSocketReadTimeoutException;
import com.mongodb.MongoTimeoutException;
import com.mongodb.MongoWriteConcernException;
import com.mongodb.MongoWriteException;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * Maps the driver's exceptions and the server's error codes to {@link Failure}s. Codes decide the
 * reaction, because message texts change between versions.
 */
public final class MongoFailures {

  private static final String API_VERSION =
      "the Stable API version of the user or the URI excludes a command that Millrace needs";

  /**
   * Errors that a restart from the resume position can overcome. They come from the driver
   * specifications (retryable reads, change streams) and from the server's error_codes.yml:
   * retriable, interruption, shutdown, overload and lost cursor.
   */
  private static final Set<Integer> TRANSIENT =
      Set.of(
          // The network, an election, a shutdown.
          6,
          7,
          89,
          91,
          133,
          145,
          189,
          202,
          216,
          317,
          384,
          398,
          9001,
          10058,
          10107,
          11600,
          11602,
          13435,
          13436,
          // A server that has just started, and lacks its role or the keys that sign cluster times.
          94,
          203,
          210,
          211,
          // A majority of the members has not confirmed in time.
          64,
          79,
          134,
          187,
          308,
          // An overload or a timeout.
          50,
          262,
          290,
          365,
          402,
          407,
          433,
          449,
          450,
          462,
          // A cursor, a session or an operation that was ended.
          43,
          136,
          143,
          175,
          206,
          237,
          279,
          355,
          11601,
          // A conflict with another operation on a database, a collection or a shard.
          24,
          46,
          63,
          112,
          117,
          150,
          215,
          234,
          249,
          314,
          319,
          338,
          406,
          412,
          13388);

  private static final Set<Integer> NOT_PRIMARY = Set.of(10058, 10107, 13435);

  /**
   * Permanent errors, with their reasons. Unknown codes are retried, because most new codes of
   * newer servers are transient.
   */
  private static final Map<Integer, String> FATAL =
      Map.ofEntries(
          Map.entry(2, "the server does not accept a value, for example of the filter"),
          Map.entry(59, "the server has no such command"),
          Map.entry(73, "the name of the database or collection is invalid"),
          Map.entry(148, "the server was started without majority reads, which Millrace needs"),
          Map.entry(166, "it is a view, and MongoDB has no change streams for views"),
          Map.entry(168, "the configured filter has an operator that the server does not know"),
          Map.entry(
              292,
              "a sort exceeds the server's memory limit and may not use the disk, as on Atlas Free and Flex. Create an index on the sorted field, or leave out this collection or view"),
          Map.entry(322, API_VERSION),
          Map.entry(323, API_VERSION),
          Map.entry(324, API_VERSION),
          Map.entry(376, "change streams are switched off on this deployment"));

  /** Millrace's code for an error that this class does not know. */
  public static final String UNKNOWN = "MR-SOURCE-ERROR";

  /** Millrace's code for a server that asks its clients to slow down. */
  private static final String BUSY = "MR-SOURCE-BUSY";

  /** Atlas sheds load with several codes: https://www.mongodb.com/docs/atlas/overload-errors/ */
  private static final String OVERLOAD_LABEL = "SystemOverloadedError";

  private static final int COSMOS_RATE_LIMITED = 16500;

  /** Amazon DocumentDB limits the cursors of an instance. */
  private static final String TOO_MANY_CURSORS = "Cannot open a new cursor since too many cursors";

  public static final int UNAUTHORIZED = 13;

  /**
   * AtlasError: an Atlas Free or Flex cluster rejects a request. The cause may be a command, an
   * option, a missing privilege, a login or a lack of space; only the message shows which.
   */
  private static final int ATLAS_REFUSED = 8000;

  private static final int AUTHENTICATION_FAILED = 18;
  private static final int NO_MATCHING_DOCUMENT = 47;
  public static final int CHANGE_STREAM_FATAL = 280;
  public static final int HISTORY_LOST = 286;
  public static final int BSON_OBJECT_TOO_LARGE = 10334;
  static final int NOT_A_REPLICA_SET = 40573;

  /** mongos cannot extend a stream that was opened with {@code startAfter} to a new shard. */
  public static final int SHARD_ADDED = 50865;

  private static final Set<Integer> NOT_AT_THAT_TIME =
      Set.of(
          239, // SnapshotTooOld: older than the history that the server keeps
          246, // SnapshotUnavailable: the collection was created or renamed after that time
          250, // StaleChunkHistory: mongos no longer knows where the chunks were
          272, // MigrationConflict: the database or a chunk has moved since
          72); // InvalidOptions: ahead of the server's clock, as after an election

  /** The errors that mean a rejected login. Other errors during a login could hit any command. */
  private static final Set<Integer> LOGIN_REJECTED =
      Set.of(
          2, // BadValue: an invalid name or mechanism
          11, // UserNotFound
          UNAUTHORIZED,
          17, // ProtocolError
          AUTHENTICATION_FAILED,
          73, // InvalidNamespace: authSource
          214, // AuthenticationRestrictionUnmet
          334, // MechanismUnavailable
          ATLAS_REFUSED);

  private static final Set<Integer> BAD_TOKEN = Set.of(9, 14, 15, 260, 40647, 50811);

  private MongoFailures() {}

  /** The error for a client that Millrace closed during an operation. */
  public static MillraceException closed(String doing, @Nullable RuntimeException cause) {
    return Failure.transientFailure(
        "MR-SOURCE-CLOSED", "the connection to MongoDB was closed while " + doing, cause);
  }

  /**
   * @param doing the failed activity, which follows "while" in the message
   */
  public static MillraceException of(MongoException e, String doing) {
    return switch (e) {
      case MongoInterruptedException i ->
          Failure.transientFailure("MR-INTERRUPTED", "interrupted while " + doing, i);
      case MongoIncompatibleDriverException old
          when old.getClusterDescription().findServerIncompatiblyOlderThanDriver() != null ->
          Failure.fatal(
              "MR-SOURCE-TOO-OLD",
              "the server is too old: Millrace needs the protocol of MongoDB 4.2 or newer, also for scans. Upgrade the server; Amazon DocumentDB needs version 5.0",
              old);
      case MongoSecurityException s -> ofLogin(s, doing);
      case MongoSocketException s -> unreachable(s, doing);
      case MongoTimeoutException t -> unreachable(t, doing);
      case MongoConnectionPoolClearedException p -> unreachable(p, doing);
      case MongoServerUnavailableException u -> unreachable(u, doing);
      case MongoCommandException c -> ofCode(c.getErrorCode(), e, doing);
      case MongoWriteConcernException w ->
          Failure.transientFailure(
              "MR-SOURCE-WRITE-CONCERN",
              "a majority of the replica set did not confirm the write while "
                  + doing
                  + ": "
                  + firstLine(w),
              w);
      case MongoBulkWriteException b when !b.getWriteErrors().isEmpty() ->
          ofCode(b.getWriteErrors().getFirst().getCode(), e, doing);
      default -> ofCode(e.getCode(), e, doing);
    };
  }

  /** As {@link #of}, for an error of a change stream. */
  public static MillraceException ofStream(MongoException e, String doing) {
    // A removed shard and an oplog that is too short cause the same error code, so only the
    // server's text distinguishes them. It selects only Millrace's message, not the reaction.
    return e.getCode() == HISTORY_LOST && firstLine(e).contains("removed shard")
        ? RemovedShards.historyLost(e)
        : of(e, doing);
  }

  /** Whether the server cannot read as of the time that was asked for. */
  public static boolean isNotAtThatTime(MongoCommandException e) {
    return NOT_AT_THAT_TIME.contains(e.getErrorCode());
  }

  /** Returns the same error without the server's message. */
  public static MongoCommandException withoutText(MongoCommandException e) {
    BsonDocument response = e.getResponse().clone();
    response.put(
        "errmsg",
        new BsonString("Millrace omits MongoDB's message, because it may contain a private field"));
    if (isThrottling(e.getErrorCode(), e)) {
      // The text may have been the only sign of it.
      response.put("errorLabels", new BsonArray(List.of(new BsonString(OVERLOAD_LABEL))));
    }
    return new MongoCommandException(response, e.getServerAddress());
  }

  /** Whether the error is known to be transient; false for unknown errors. */
  public static boolean isTransient(MongoException e) {
    MillraceException failure = of(e, "");
    return failure.failure() instanceof Failure.Transient
        && !failure.failure().code().equals(UNKNOWN)
        && !isRefusedByAtlas(e);
  }

  /**
   * Rethrows a transient error of an optional command, except an exceeded {@code maxTimeMS}, which
   * would recur.
   */
  public static void throwIfWorthRetrying(MongoException e) {
    if (!(e instanceof MongoExecutionTimeoutException) && isTransient(e)) {
      throw e;
    }
  }

  /** Whether an Atlas Free or Flex cluster rejected the request, for any reason but overload. */
  public static boolean isRefusedByAtlas(MongoException e) {
    return e.getCode() == ATLAS_REFUSED && !isThrottling(ATLAS_REFUSED, e);
  }

  private static boolean isThrottling(int code, MongoException e) {
    return code == COSMOS_RATE_LIMITED
        || e.hasErrorLabel(OVERLOAD_LABEL)
        || (e instanceof MongoCommandException answer
            && answer.getErrorMessage().startsWith(TOO_MANY_CURSORS));
  }

  /** Distinguishes wrong credentials from other errors during a login. */
  private static MillraceException ofLogin(MongoSecurityException e, String doing) {
    return switch (e.getCause()) {
      case MongoCommandException refused
          when LOGIN_REJECTED.contains(refused.getErrorCode())
              && !isThrottling(refused.getErrorCode(), refused) ->
          wrongCredentials(e);
      case MongoException broken when !HandshakeFailures.lacksCloudIdentity(e) -> of(broken, doing);
      case null, default -> wrongCredentials(e);
    };
  }

  private static MillraceException ofCode(int code, MongoException e, String doing) {
    if (isThrottling(code, e)) {
      return Failure.transientFailure(
          BUSY,
          "the server asks Millrace to slow down (code %d while %s): %s"
              .formatted(code, doing, firstLine(e)),
          e);
    }
    if (code == UNAUTHORIZED) {
      return Failure.fatal(
          "MR-SOURCE-PRIVILEGE",
          HandshakeFailures.missingLogin(e).orElseGet(() -> missingPrivilege(e, doing)),
          e);
    }
    if (code == AUTHENTICATION_FAILED) {
      return wrongCredentials(e);
    }
    if (code == ATLAS_REFUSED) {
      String message =
          "MongoDB Atlas returned error 8000 while %s (%s). If the user lacks a privilege, grant it to the database user in Atlas. If this cluster tier does not allow the command, change to a dedicated cluster (M10 or larger)"
              .formatted(doing, firstLine(e));
      return MongoRefusals.isRefusal(e)
          ? Failure.fatal("MR-SOURCE-ATLAS-REFUSED", message, e)
          : Failure.transientFailure("MR-SOURCE-ATLAS-REFUSED", message, e);
    }
    if (code == NOT_A_REPLICA_SET) {
      return Failure.fatal("MR-SOURCE-STANDALONE", standalone(), e);
    }
    if (code == HISTORY_LOST) {
      return new MillraceException(
          new Failure.PositionLost(
              "MR-HISTORY-LOST",
              "Millrace cannot read the changes that it has missed: MongoDB's oplog no longer reaches back to the resume position"),
          e);
    }
    if (code == NO_MATCHING_DOCUMENT) {
      return Failure.fatal(
          "MR-SOURCE-IMAGE-MISSING",
          "MongoDB has not stored the image of a changed document that `full_document` or"
              + " `pre_images` requires (code 47)",
          e);
    }
    if (code == CHANGE_STREAM_FATAL || BAD_TOKEN.contains(code)) {
      return Failure.fatal(
          "MR-POSITION-INVALID",
          "MongoDB does not accept the resume position (code %d)".formatted(code),
          e);
    }
    if (NOT_PRIMARY.contains(code)) {
      return Failure.transientFailure(
          "MR-SOURCE-UNAVAILABLE",
          "this MongoDB server is a secondary, but Millrace needs the primary (code %d while %s). After an election this passes. If it stays, remove directConnection=true from the URI, and add replicaSet= with the name of the set"
              .formatted(code, doing),
          e);
    }
    if (TRANSIENT.contains(code)
        || e.hasErrorLabel("ResumableChangeStreamError")
        || e.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL)
        || e.hasErrorLabel("RetryableWriteError")) {
      return Failure.transientFailure(
          "MR-SOURCE-UNAVAILABLE",
          "MongoDB returned error %d while %s: %s".formatted(code, doing, firstLine(e)),
          e);
    }
    String reason =
        FATAL.getOrDefault(
            code,
            MongoRefusals.isUnsupported(e)
                ? "the server lacks a command, a stage or an option that Millrace requires"
                : null);
    if (reason != null) {
      return Failure.fatal(
          "MR-SOURCE-REFUSED",
          "MongoDB returned error %d while %s: %s (%s)"
              .formatted(code, doing, reason, firstLine(e)),
          e);
    }
    return Failure.transientFailure(
        UNKNOWN, "MongoDB returned error %d while %s: %s".formatted(code, doing, firstLine(e)), e);
  }

  private static String missingPrivilege(MongoException e, String doing) {
    String needed =
        MongoRefusals.forbidden(e)
            .map(MongoFailures::privilegeFor)
            .orElse(
                "the role `read` on the source database. If MongoDB stores the resume position, it also needs `readWrite` on that database");
    return "the MongoDB user lacks a privilege (code 13)%s while %s: it needs %s"
        .formatted(MongoRefusals.forbiddenCommand(e), doing, needed);
  }

  /** Names no more than the command needs, so that the user does not grant too much. */
  private static String privilegeFor(MongoRefusals.Forbidden it) {
    String database = it.database();
    // A change stream of several databases is opened in admin, however few of them it follows.
    if (it.command().equals("aggregate") && database.equals("admin")) {
      return "the role `readAnyDatabase` for `databases: all`. Without that role, use one pipeline for each database";
    }
    String reader = "the role `read` on database " + database;
    if (MongoRefusals.DUMMY_COLLECTION.equals(it.collection())) {
      // Only the change stream needs this read, and no privilege on one collection would suffice.
      return reader + ", or --scan if it may read only some collections";
    }
    String on = it.collection() == null ? database : database + "." + it.collection();
    return switch (it.command()) {
      case "find", "count" -> "the action `find` on %s, or %s".formatted(on, reader);
      case "listCollections", "listIndexes" ->
          "the action `%s` on %s, or %s".formatted(it.command(), on, reader);
      case "insert", "update", "delete", "findAndModify", "create", "createIndexes", "drop" ->
          "to write to %s, as the role `readWrite` on database %s allows".formatted(on, database);
      default -> reader;
    };
  }

  /** The message for a standalone server. */
  static String standalone() {
    return standalone("rs0", "rs.initiate()");
  }

  /**
   * @param initiation the mongosh command that initiates the replica set
   */
  public static String standalone(String setName, String initiation) {
    return "this MongoDB server is a standalone (code 40573), which has no oplog and no change"
        + " streams: start mongod with --replSet "
        + setName
        + ", then run in mongosh: "
        + initiation;
  }

  private static MillraceException wrongCredentials(MongoException e) {
    if (TxtRecord.wasMissingFor(e)) {
      return Failure.transientFailure(
          "MR-SOURCE-UNAVAILABLE",
          "MongoDB rejected the login, but DNS had not returned the TXT record that names the user's database. If this stays, set authSource in the URI, and check the password",
          e);
    }
    return Failure.fatal("MR-SOURCE-CREDENTIALS", HandshakeFailures.login(e, "MongoDB"), e);
  }

  /** Replaces the driver's message, which is full of class names and cluster state. */
  private static MillraceException unreachable(MongoException e, String doing) {
    return HandshakeFailures.ofTls(e).orElseGet(() -> unavailable(e, doing));
  }

  private static MillraceException unavailable(MongoException e, String doing) {
    String how =
        switch (e) {
          case MongoSocketOpenException open -> "it accepts no connections";
          case MongoSocketReadTimeoutException silent -> "it did not respond in time";
          case MongoSocketException broken when causedBy(broken, UnknownHostException.class) ->
              "its host name cannot be resolved";
          case MongoSocketException broken -> "the connection was lost";
          case MongoTimeoutException none ->
              "no server that accepts writes responded in time" + HandshakeFailures.hint(none);
          default -> "the driver closed its connections after another error";
        };
    String where = e instanceof MongoSocketException at ? " at " + at.getServerAddress() : "";
    return Failure.transientFailure(
        "MR-SOURCE-UNAVAILABLE",
        "MongoDB%s cannot be reached while %s: %s".formatted(where, doing, how),
        e);
  }

  private static boolean causedBy(Throwable e, Class<? extends Throwable> kind) {
    return kind.isInstance(e.getCause());
  }

  private static String firstLine(Throwable e) {
    String text =
        switch (e) {
          case MongoCommandException refused ->
              (refused.getErrorCodeName().isEmpty() ? "" : refused.getErrorCodeName() + ", ")
                  + refused.getErrorMessage();
          case MongoWriteException refused -> refused.getError().getMessage();
          case MongoBulkWriteException refused when !refused.getWriteErrors().isEmpty() ->
              refused.getWriteErrors().getFirst().getMessage();
          default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        };
    int end = text.indexOf('\n');
    String line = end < 0 ? text : text.substring(0, end);
    int reply = line.indexOf(". The full response is");
    if (reply > 0) {
      line = line.substring(0, reply);
    }
    return line.length() > 300 ? line.substring(0, 300) + "…" : line;
  }

  /** Calls a factory of a client, and converts its errors, such as a failed DNS lookup. */
  public static <T> T opened(String what, Supplier<T> maker) {
    try {
      return maker.get();
    } catch (MongoException e) {
      throw of(e, "opening " + what);
    } catch (IllegalArgumentException e) {
      throw Failure.fatal(
          "MR-CONFIG", "cannot open " + what + ": its configuration is not valid", e);
    }
  }

  /** Sends a request, and converts the driver's errors. */
  public static <T> T translating(String doing, Supplier<T> request) {
    try {
      return request.get();
    } catch (MongoException e) {
      throw of(e, doing);
    } catch (IllegalStateException e) {
      throw closed(doing, e);
    }
  }

  /** Whether the server requires a login, and the URI has none. */
  public static boolean isMissingLogin(MongoException e) {
    return HandshakeFailures.missingLogin(e).isPresent();
  }
}
