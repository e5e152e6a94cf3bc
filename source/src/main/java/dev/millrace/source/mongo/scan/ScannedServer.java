package dev.millrace.source.mongo.scan;

import com.mongodb.client.MongoClient;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.internal.DeploymentId;
import dev.millrace.model.internal.DeploymentId.Sameness;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * What a scan must know about its server.
 *
 * @param otherProduct the name of another product that implements MongoDB's protocol; empty for
 *     MongoDB
 * @param id identifies the server. It is the id of the replica set or cluster, if the user may read
 *     that id. Otherwise it is built from the UUID of a system collection, the id of the user's
 *     account, or the name of the replica set. It is empty if none of these is available.
 * @param time the later of the server's clock and its cluster time, in the form of a cluster time
 */
public record ScannedServer(
    ServerFacts facts, Optional<String> otherProduct, String id, long time) {

  /**
   * Queries the server for these facts. Exceptions of the MongoDB driver are passed on unchanged.
   */
  public static ScannedServer ask(MongoClient client) {
    BsonDocument hello = ServerFacts.hello(client);
    BsonDocument build = run(client, "admin", new BsonDocument("buildInfo", new BsonInt32(1)));
    Optional<String> product = ServerFacts.otherProduct(hello, build);
    ServerFacts facts = ServerFacts.of(client, hello, build);
    long millis =
        hello
            .getDateTime("localTime", new BsonDateTime(InstantSource.system().millis()))
            .getValue();
    return new ScannedServer(
        facts,
        product,
        product.isPresent() ? "" : idOf(client, facts),
        ClusterTime.later(
            facts.now().getValue(), TimeUnit.MILLISECONDS.toSeconds(millis) << Integer.SIZE));
  }

  private static String idOf(MongoClient client, ServerFacts facts) {
    if (facts.standalone()) {
      return standaloneId(client);
    }
    if (DeploymentId.parse(facts.deployment()).isUnique()) {
      return facts.deployment();
    }
    // Only the name of the replica set is known, and a set that was rebuilt without its data has
    // the same name. Add the random id of the user's account, which differs after a rebuild.
    return DeploymentId.withUser(facts.deployment(), userId(client));
  }

  /** Whether the server has a change stream that Millrace can use. */
  public boolean hasStream() {
    return otherProduct.isEmpty() && !facts.standalone() && facts.isRecent();
  }

  /** Names the server for messages. */
  public String description() {
    return otherProduct.orElse(
        (facts.standalone() ? "this standalone MongoDB " : "MongoDB ") + facts.version());
  }

  /**
   * Compares this server with a stored {@link #id}. If that is a user's or a collection's, this
   * asks the server for an id of the same form: a standalone keeps both when it becomes a replica
   * set.
   */
  public Sameness comparedWith(String stored, MongoClient client) {
    return switch (DeploymentId.parse(stored)) {
      case DeploymentId.None none -> Sameness.UNKNOWN;
      case DeploymentId.OfSystemCollection collection ->
          DeploymentId.compare(stored, standaloneId(client));
      case DeploymentId.OfUser user -> DeploymentId.compare(stored, userId(client));
      case DeploymentId.OfUserInSet it ->
          isOutside(it.setName())
              ? Sameness.OTHER
              : DeploymentId.compare(it.user().text(), userId(client));
      case DeploymentId.SetName name -> isOutside(stored) ? Sameness.OTHER : Sameness.UNKNOWN;
      case DeploymentId.OfCluster cluster ->
          isOutside(stored) ? Sameness.OTHER : DeploymentId.compare(stored, id);
    };
  }

  /** Whether this server is certainly not in the replica set or cluster with this name or id. */
  private boolean isOutside(String deployment) {
    return facts.standalone() || facts.isAnotherThan(deployment);
  }

  /**
   * Returns a substitute id for a standalone server, which has no id of its own. The substitute is
   * the UUID of {@code admin.system.version}: MongoDB creates that collection at its first start.
   * If the user may not list that collection, the random id of the user's own account is used
   * instead.
   */
  private static String standaloneId(MongoClient client) {
    // The request is optional: "preferred" returns empty if the server refuses it.
    return MongoRefusals.preferred(
            "listCollections in admin",
            "it recognizes the server only by its user",
            () ->
                client
                    .getDatabase("admin")
                    .listCollections(BsonDocument.class)
                    .filter(new BsonDocument("name", new BsonString("system.version")))
                    .into(new ArrayList<>()))
        .flatMap(found -> found.stream().findFirst())
        .flatMap(Definition::serverUuid)
        .map(uuid -> new DeploymentId.OfSystemCollection(uuid.toString()).text())
        .orElseGet(() -> userId(client));
  }

  /** The random id of the account that is logged in; empty if it has none. */
  public static String userId(MongoClient client) {
    return MongoRefusals.preferred(
            "usersInfo",
            "it cannot notice that the URI leads to another server",
            () -> queryUserId(client))
        .orElse("");
  }

  private static String queryUserId(MongoClient client) {
    BsonArray logins =
        run(client, "admin", new BsonDocument("connectionStatus", new BsonInt32(1)))
            .getDocument("authInfo")
            .getArray("authenticatedUsers");
    if (logins.isEmpty()) {
      return "";
    }
    BsonDocument login = logins.get(0).asDocument();
    BsonArray users =
        run(client, login.getString("db").getValue(), new BsonDocument("usersInfo", login))
            .getArray("users");
    return !users.isEmpty() && users.get(0).asDocument().get("userId") instanceof BsonBinary id
        ? new DeploymentId.OfUser(
                Integer.toHexString(login.toJson().hashCode()), id.asUuid().toString())
            .text()
        : "";
  }

  private static BsonDocument run(MongoClient client, String database, BsonDocument command) {
    return client.getDatabase(database).runCommand(command, BsonDocument.class);
  }
}
