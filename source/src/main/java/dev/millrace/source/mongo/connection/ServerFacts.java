package dev.millrace.source.mongo.connection;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadConcernLevel;
import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.internal.DeploymentId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;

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

  /** The host names of Amazon DocumentDB, by which MongoDB's drivers recognize it too. */
  private static final Pattern DOCUMENT_DB =
      Pattern.compile("(?i)\\.docdb(-elastic)?\\.amazonaws\\.com");

  /** As {@link #ask}, but also rejects a server without change streams. */
  public static ServerFacts probe(MongoClient client) {
    ServerFacts facts = ask(client, true);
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
    return ask(client, false);
  }

  private static ServerFacts ask(MongoClient client, boolean forStream) {
    try {
      BsonDocument hello = hello(client);
      BsonDocument build = admin(client, "buildInfo");
      Optional<String> product = otherProduct(hello, build);
      if (forStream && product.isPresent()) {
        throw Failure.fatal(
            "MR-SOURCE-VERSION",
            "the server is %s, but Millrace requires the change streams of MongoDB 6.0 or newer"
                .formatted(product.get()));
      }
      ServerFacts facts = of(client, hello, build);
      if (!facts.isRecent()) {
        throw Failure.fatal(
            "MR-SOURCE-VERSION",
            "the server runs MongoDB %s, but Millrace requires 6.0 or newer"
                .formatted(facts.version()));
      }
      return facts;
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading the version and the replica set of the server");
    }
  }

  /**
   * As {@link #ask}, but accepts a server that is too old for change streams. Throws the driver's
   * exceptions.
   */
  public static ServerFacts ofAnyVersion(MongoClient client) {
    return of(client, hello(client), admin(client, "buildInfo"));
  }

  /**
   * Names the server's product if it only speaks MongoDB's protocol. Throws the driver's
   * exceptions.
   */
  public static Optional<String> otherProduct(MongoClient client) {
    return otherProduct(hello(client), admin(client, "buildInfo"));
  }

  /** Runs {@code hello}, or the command that it replaced in MongoDB 4.2.10. */
  public static BsonDocument hello(MongoClient client) {
    try {
      return admin(client, "hello");
    } catch (MongoCommandException e) {
      if (!MongoRefusals.isUnsupported(e)) {
        throw e;
      }
      return admin(client, "isMaster");
    }
  }

  /**
   * Completes the facts of a server of any version.
   *
   * @param build the reply to {@code buildInfo}
   */
  public static ServerFacts of(MongoClient client, BsonDocument hello, BsonDocument build) {
    if (hello.getBoolean("isreplicaset", BsonBoolean.FALSE).getValue()
        && !hello.containsKey("setName")) {
      throw Failure.fatal("MR-SOURCE-UNINITIATED", uninitiated());
    }
    String setName = hello.getString("setName", new BsonString("")).getValue();
    BsonValue minutes = hello.get("logicalSessionTimeoutMinutes");
    return new ServerFacts(
        build.getString("version").getValue(),
        isStandalone(hello),
        setName,
        hello.containsKey("msg") ? clusterId(client) : deployment(client, setName),
        Duration.ofMinutes(
            minutes != null && minutes.isNumber() ? minutes.asNumber().longValue() : 30),
        hello.getTimestamp("operationTime", new BsonTimestamp(0)));
  }

  /**
   * Whether the server has a change stream that Millrace can use. Throws the driver's exceptions.
   */
  public static boolean hasStream(MongoDatabase admin) {
    BsonDocument hello =
        admin.runCommand(new BsonDocument("hello", new BsonInt32(1)), BsonDocument.class);
    BsonDocument build =
        admin.runCommand(new BsonDocument("buildInfo", new BsonInt32(1)), BsonDocument.class);
    return !isStandalone(hello)
        && otherProduct(hello, build).isEmpty()
        && major(build.getString("version").getValue()) >= OLDEST_MAJOR;
  }

  public static boolean isStandalone(BsonDocument hello) {
    return !hello.containsKey("setName") && !hello.containsKey("msg");
  }

  /** Names a product that reports a version of MongoDB, but lacks that version's change streams. */
  public static Optional<String> otherProduct(BsonDocument hello, BsonDocument build) {
    if (build.containsKey("ferretdb") || build.containsKey("ferretdbVersion")) {
      return Optional.of("FerretDB");
    }
    boolean isDocumentDb =
        (hello.get("me") instanceof BsonString me && DOCUMENT_DB.matcher(me.getValue()).find())
            || (hello.get("internal") instanceof BsonDocument internal
                && internal.containsKey("documentdb_versions"));
    return isDocumentDb ? Optional.of("DocumentDB") : Optional.empty();
  }

  /** Whether the version has the change events that Millrace needs. */
  public boolean isRecent() {
    return major() >= OLDEST_MAJOR;
  }

  /** Whether {@code find} has the option {@code allowDiskUse}, which came with MongoDB 4.4. */
  public boolean sortsOnDisk() {
    return major() > 4 || version.startsWith("4.4.");
  }

  /**
   * The level for reads that name no exact time. An older server can have majority reads switched
   * off.
   */
  public ReadConcernLevel presentReadLevel() {
    return major() >= 5 ? ReadConcernLevel.MAJORITY : ReadConcernLevel.LOCAL;
  }

  private int major() {
    return major(version);
  }

  private static int major(String version) {
    return Integer.parseInt(version.substring(0, version.indexOf('.')));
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
    return major() < 8;
  }

  /**
   * Whether {@code {"a.b": null}} finds {@code {a: [1]}}, as the manual of 9.0 says. It asks the
   * server, because a parameter restores the older meaning (SERVER-36681).
   */
  public boolean nullMatchesInArrays(MongoDatabase database) {
    List<BsonDocument> question =
        List.of(
            BsonDocument.parse("{$documents: [{a: [1]}]}"),
            BsonDocument.parse("{$match: {'a.b': null}}"));
    return major() >= 9
        && MongoRefusals.preferred(
                "$documents",
                "it assumes that filters compare with null as documented for MongoDB 9.0",
                () -> database.aggregate(question).first() != null)
            .orElse(true);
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
   * Whether this is certainly another deployment than the stored one. If the ids prove nothing, a
   * stored text that is no ObjectId must be the name of this replica set. A user without the
   * privilege for the id sees only that name, so a stored ObjectId is then accepted.
   */
  public boolean isAnotherThan(String stored) {
    DeploymentId its = DeploymentId.parse(stored);
    return switch (its.comparedWith(DeploymentId.parse(deployment))) {
      case SAME -> false;
      case OTHER -> true;
      case UNKNOWN ->
          !(its instanceof DeploymentId.None || its instanceof DeploymentId.OfCluster)
              && (isSharded() || !(setName.isEmpty() || setName.equals(stored)));
    };
  }

  /** Keeps the stored deployment id if the user may no longer read it from the server. */
  public ServerFacts remembering(String stored) {
    boolean betterKnown =
        DeploymentId.parse(stored) instanceof DeploymentId.OfCluster
            && !DeploymentId.parse(deployment).isUnique();
    return betterKnown
        ? new ServerFacts(version, standalone, setName, stored, sessionTimeout, now)
        : this;
  }

  /** The id of a sharded cluster; empty if the user may not read it. */
  public static String clusterId(MongoClient client) {
    return MongoRefusals.preferred(
            "reads of config.version",
            "it cannot notice that the URI leads to another cluster",
            () ->
                client
                    .getDatabase("config")
                    .getCollection("version", BsonDocument.class)
                    .find()
                    .first())
        .map(version ->
            version.get("clusterId") instanceof BsonObjectId id ? id.getValue().toHexString() : "")
        .orElse("");
  }

  private static String deployment(MongoClient client, String setName) {
    return MongoRefusals.preferred(
            "replSetGetConfig",
            "it recognizes the replica set only by its name",
            () -> admin(client, "replSetGetConfig"))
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
