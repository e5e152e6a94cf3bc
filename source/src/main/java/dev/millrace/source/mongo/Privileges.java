package dev.millrace.source.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.advice.Mongosh;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;

/**
 * Compares the user's privileges, as the server lists them, with those that a pipeline with a
 * change stream needs. That stream is opened on the whole database, whichever collections it
 * follows.
 */
final class Privileges {
  static final String SCAN_OFFER =
      "A scan needs only `find` on the collections that it reads: to scan instead of following changes, add --scan, or set `source.scan: always`";

  private static final String CODE = "MR-SOURCE-PRIVILEGE";
  private static final Set<String> STREAM_ACTIONS = Set.of("find", "changeStream");
  private static final Set<String> CHECKPOINT_ACTIONS = Set.of("find", "insert", "update");

  private final MongoClient client;
  private final Scope scope;
  private final Optional<Namespace> checkpoint;
  private final boolean isAtlas;

  /**
   * @param isAtlas whether roles are granted in Atlas, and not by commands
   */
  Privileges(MongoClient client, Scope scope, Optional<Namespace> checkpoint, boolean isAtlas) {
    this.isAtlas = isAtlas;
    this.client = client;
    this.scope = scope;
    this.checkpoint = checkpoint;
  }

  /** Whether the server has refused a request of a user that has logged in. */
  static boolean areMissing(MillraceException e) {
    return e.failure().code().equals(CODE)
        && !(e.getCause() instanceof MongoException cause && MongoFailures.isMissingLogin(cause));
  }

  /**
   * @param mayScan whether the pipeline's other settings allow scans
   * @return false if the user certainly may not open the change stream
   */
  boolean check(List<Finding> findings, boolean mayScan) {
    BsonDocument auth;
    try {
      auth =
          client
              .getDatabase("admin")
              .runCommand(
                  new BsonDocument("connectionStatus", new BsonInt32(1))
                      .append("showPrivileges", BsonBoolean.TRUE),
                  BsonDocument.class)
              .getDocument("authInfo");
    } catch (MongoCommandException e) {
      MongoRefusals.requireRefusal(
          e, "connectionStatus", "a missing privilege shows only when it is needed");
      return true;
    }
    if (auth.getArray("authenticatedUsers").isEmpty()) {
      findings.add(
          Finding.ok(
              "the URI has no user: this works only if the MongoDB server does not require authentication"));
      return true;
    }
    BsonDocument login = auth.getArray("authenticatedUsers").get(0).asDocument();
    String userDatabase = login.getString("db").getValue();
    String user = login.getString("user").getValue();
    List<BsonValue> privileges = auth.getArray("authenticatedUserPrivileges").getValues();
    List<String> missing = new ArrayList<>();
    String database = scope.database() == null ? "" : scope.database();
    addMissingActions(privileges, new Namespace(database, ""), STREAM_ACTIONS, missing);
    boolean mayStream = missing.isEmpty();
    checkpoint.ifPresent(
        namespace -> addMissingActions(privileges, namespace, CHECKPOINT_ACTIONS, missing));
    if (missing.isEmpty()) {
      findings.add(
          Finding.ok("user %s has all the privileges that Millrace requires".formatted(user)));
    } else {
      findings.add(
          Finding.fault(
              CODE,
              "user %s lacks the privileges %s%s %s"
                  .formatted(
                      user,
                      String.join(" and ", missing),
                      !mayStream && mayScan ? ". " + SCAN_OFFER + ". Otherwise," : ":",
                      isAtlas
                          ? rolesOfAtlas(database)
                          : "to create and grant a role with all that Millrace requires, run in mongosh: "
                              + smallestRole(database, user, userDatabase))));
    }
    return mayStream;
  }

  private static void addMissingActions(
      List<BsonValue> privileges, Namespace on, Set<String> wanted, List<String> missing) {
    Set<String> left = new HashSet<>(wanted);
    for (BsonValue privilege : privileges) {
      BsonDocument granted = privilege.asDocument();
      if (covers(granted.getDocument("resource"), on)) {
        granted.getArray("actions").forEach(action -> left.remove(action.asString().getValue()));
      }
    }
    if (!left.isEmpty()) {
      String where = on.collection().isEmpty() ? "all collections of " : "";
      String name =
          on.database().isEmpty() ? "the deployment" : on.toString().replaceAll("\\.$", "");
      missing.add(String.join(", ", left.stream().sorted().toList()) + " on " + where + name);
    }
  }

  private static boolean covers(BsonDocument resource, Namespace on) {
    if (resource.containsKey("anyResource")) {
      return true;
    }
    if (!resource.containsKey("db") || !resource.containsKey("collection")) {
      return false;
    }
    String database = resource.getString("db").getValue();
    String collection = resource.getString("collection").getValue();
    return (database.isEmpty() || database.equals(on.database()))
        && (collection.isEmpty() || collection.equals(on.collection()));
  }

  private String rolesOfAtlas(String database) {
    return "in Atlas, under Database Access, give the user "
        + (database.isEmpty() ? "`readAnyDatabase`" : "`read` on " + database)
        + checkpoint.map(" and `readWrite` on %s"::formatted).orElse("");
  }

  private String smallestRole(String database, String user, String userDatabase) {
    StringBuilder role = new StringBuilder();
    role.append(
        "db.getSiblingDB(\"admin\").createRole({role: \"millrace\", roles: [], privileges: [");
    role.append(
        "{resource: {db: %s, collection: \"\"}, actions: [\"find\", \"changeStream\", \"listCollections\", \"collStats\"]}"
            .formatted(Mongosh.quoted(database)));
    checkpoint.ifPresent(namespace ->
        role.append(
            ", {resource: {db: %s, collection: %s}, actions: [\"find\", \"insert\", \"update\", \"createCollection\"]}"
                .formatted(
                    Mongosh.quoted(namespace.database()), Mongosh.quoted(namespace.collection()))));
    return role.append("]}); db.getSiblingDB(%s)".formatted(Mongosh.quoted(userDatabase)))
        .append(
            ".grantRolesToUser(%s, [{role: \"millrace\", db: \"admin\"}])"
                .formatted(Mongosh.quoted(user)))
        .toString();
  }
}
