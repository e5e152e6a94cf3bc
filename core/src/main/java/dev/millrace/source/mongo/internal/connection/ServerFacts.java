package dev.millrace.source.mongo.internal.connection;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.time.Duration;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.types.ObjectId;

/**
 * The version and the topology of a MongoDB server, read once after connecting.
 *
 * @param version as {@code major.minor.patch}
 * @param standalone whether it is outside a replica set, and so has no change streams
 * @param setName the replica set's name; empty on mongos
 * @param deployment the id of the replica set or cluster; {@code setName} if the user may not read
 *     the id
 * @param sessionTimeout the time after which an unused session expires
 * @param now the server's newest cluster time
 */
public record ServerFacts(
    String version,
    boolean standalone,
    String setName,
    String deployment,
    Duration sessionTimeout,
    BsonTimestamp now) {

  /** The first version with expanded events, which carry the collection's UUID. */
  private static final int OLDEST_MAJOR = 6;

  /** As {@link #ask}, but also rejects a standalone server. */
  public static ServerFacts probe(MongoClient client) {
    ServerFacts facts = ask(client);
    if (facts.standalone()) {
      throw Failure.fatal("MR-SOURCE-STANDALONE", MongoFailures.standalone());
    }
    return facts;
  }

  /**
   * Reads the facts.
   *
   * @throws MillraceException {@code Fatal} if the server is too old or its replica set was never
   *     initiated
   */
  public static ServerFacts ask(MongoClient client) {
    try {
      BsonDocument hello = admin(client, "hello");
      if (hello.getBoolean("isreplicaset", BsonBoolean.FALSE).getValue()
          && !hello.containsKey("setName")) {
        throw Failure.fatal("MR-SOURCE-UNINITIATED", uninitiated());
      }
      String version = admin(client, "buildInfo").getString("version").getValue();
      if (Integer.parseInt(version.substring(0, version.indexOf('.'))) < OLDEST_MAJOR) {
        throw Failure.fatal(
            "MR-SOURCE-VERSION",
            "the server runs MongoDB %s, but Millrace requires 6.0 or newer".formatted(version));
      }
      String setName = hello.getString("setName", new BsonString("")).getValue();
      BsonValue minutes = hello.get("logicalSessionTimeoutMinutes");
      return new ServerFacts(
          version,
          setName.isEmpty() && !hello.containsKey("msg"),
          setName,
          hello.containsKey("msg") ? clusterId(client) : deployment(client, setName),
          Duration.ofMinutes(
              minutes != null && minutes.isNumber() ? minutes.asNumber().longValue() : 30),
          hello.getTimestamp("operationTime", new BsonTimestamp(0)));
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading the version and the replica set of the server");
    }
  }

  /** The message for a replica set that was never initiated. */
  static String uninitiated() {
    return "this mongod was started with --replSet but its replica set was never initiated (its log"
        + " may contain \"Failed to refresh key cache\"): run `millrace check --initiate`, or in"
        + " mongosh: rs.initiate()";
  }

  /** Whether the server is a {@code mongos}. */
  public boolean isSharded() {
    return !standalone && setName.isEmpty();
  }

  /** Whether a query for null finds the deprecated value undefined, as it does before 8.0. */
  public boolean nullMatchesUndefined() {
    return Integer.parseInt(version.substring(0, version.indexOf('.'))) < 8;
  }

  /**
   * Whether the server has {@code $changeStreamSplitLargeEvent}, which splits events over 16 MB.
   */
  public boolean splitsLargeEvents() {
    String[] parts = version.split("[.-]");
    int major = Integer.parseInt(parts[0]);
    int minor = Integer.parseInt(parts[1]);
    int patch = Integer.parseInt(parts[2]);
    return major >= 7 || (major == 6 && (minor > 0 || patch >= 9));
  }

  /**
   * Whether two values of {@link #deployment} prove that these are different deployments. A user
   * without the privilege for the id sees the set's name instead, and a name cannot be compared
   * with an id.
   */
  private static boolean areDifferent(String one, String other) {
    return !one.isEmpty()
        && !other.isEmpty()
        && !one.equals(other)
        && ObjectId.isValid(one) == ObjectId.isValid(other);
  }

  /** Whether this is certainly another deployment than the stored one. */
  public boolean isAnotherThan(String stored) {
    boolean isNameOfSet = !stored.isEmpty() && !ObjectId.isValid(stored);
    return (isNameOfSet && isSharded())
        || areDifferent(stored, deployment)
        || areDifferent(stored, setName);
  }

  /** Keeps the stored deployment id if the user may no longer read it from the server. */
  public ServerFacts remembering(String stored) {
    boolean betterKnown = ObjectId.isValid(stored) && !ObjectId.isValid(deployment);
    return betterKnown
        ? new ServerFacts(version, standalone, setName, stored, sessionTimeout, now)
        : this;
  }

  private static String clusterId(MongoClient client) {
    try {
      BsonDocument version =
          client.getDatabase("config").getCollection("version", BsonDocument.class).find().first();
      return version != null && version.get("clusterId") instanceof BsonObjectId id
          ? id.getValue().toHexString()
          : "";
    } catch (MongoCommandException notAllowed) {
      MongoFailures.throwIfWorthRetrying(notAllowed);
      return "";
    }
  }

  private static String deployment(MongoClient client, String setName) {
    return MongoFailures.unlessRefused(() -> admin(client, "replSetGetConfig"))
        .map(reply -> reply.getDocument("config").getDocument("settings", new BsonDocument()))
        .filter(settings -> settings.containsKey("replicaSetId"))
        .map(settings -> settings.getObjectId("replicaSetId").getValue().toHexString())
        .orElse(setName);
  }

  /**
   * Whether this is an Atlas Free or Flex cluster: these refuse {@code replSetGetConfig} with a
   * code of their own, whereas a dedicated cluster answers it or names a missing privilege
   * (https://www.mongodb.com/docs/atlas/unsupported-commands/).
   */
  public static boolean isAtlasFreeOrFlex(MongoClient client) {
    try {
      admin(client, "replSetGetConfig");
      return false;
    } catch (MongoCommandException e) {
      return MongoFailures.isRefusedByAtlas(e);
    }
  }

  /** The primary's newest cluster time, which is at or after every majority-committed write. */
  public static BsonTimestamp newest(MongoClient client) {
    return admin(client, "hello", ReadPreference.primary())
        .getTimestamp("operationTime", new BsonTimestamp(0));
  }

  private static BsonDocument admin(MongoClient client, String command) {
    return admin(client, command, ReadPreference.primaryPreferred());
  }

  private static BsonDocument admin(MongoClient client, String command, ReadPreference from) {
    return client
        .getDatabase("admin")
        .runCommand(new BsonDocument(command, new BsonInt32(1)), from, BsonDocument.class);
  }
}
