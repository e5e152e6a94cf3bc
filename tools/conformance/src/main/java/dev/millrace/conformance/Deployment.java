package dev.millrace.conformance;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadPreference;
import com.mongodb.ServerAddress;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Sorts;
import com.mongodb.connection.ClusterConnectionMode;
import dev.millrace.lab.Version;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;

/**
 * The deployment under test. A shutdown hook switches its fail points off if the process is
 * stopped.
 */
final class Deployment implements AutoCloseable {
  /** The default test database. Files in the unified format name their own. */
  static final String DATABASE = "millrace_conformance";

  private static final Set<String> NON_USER_DATABASES =
      Set.of("admin", "config", "local", DATABASE);

  private static final Set<BsonValue> ENABLED = Set.of(BsonBoolean.TRUE, new BsonInt32(1));

  /** After an error that looks like an election, the driver waits for the next heartbeat. */
  private static final long HEARTBEAT_MILLIS = 50;

  private final ConnectionString uri;
  private final MongoClient client;
  private final BsonDocument hello;
  private final Version version;
  private final Set<String> existingDatabases;
  private final Set<String> createdDatabases = new TreeSet<>();
  private final FailPoints failPoints;
  private final Thread hook;

  private Deployment(ConnectionString uri, MongoClient client, Set<String> existingDatabases) {
    this.uri = uri;
    this.client = client;
    this.existingDatabases = existingDatabases;
    this.hello = admin(new BsonDocument("hello", new BsonInt32(1)));
    this.version =
        Version.in(
            admin(new BsonDocument("buildInfo", new BsonInt32(1))).getString("version").getValue());
    this.failPoints = new FailPoints(addresses().stream().map(this::direct).toList());
    this.hook = new Thread(failPoints::close, "millrace-fail-points-off");
  }

  /**
   * Connects, and checks that tests may run on this deployment.
   *
   * @param anyway whether to accept a deployment that has other databases
   * @throws MillraceException if they may not, or it cannot be reached
   */
  static Deployment open(String uri, boolean anyway) {
    ConnectionString address = address(uri);
    MongoClient client =
        MongoClients.create(
            settings(address)
                .retryWrites(false)
                .readPreference(ReadPreference.primary())
                .writeConcern(WriteConcern.MAJORITY)
                .build());
    try {
      requireTestCommands(client);
      Set<String> existingDatabases = client.listDatabaseNames().into(new TreeSet<>());
      existingDatabases.removeAll(NON_USER_DATABASES);
      if (!anyway && !existingDatabases.isEmpty()) {
        throw Failure.fatal(
            "MR-CONFORMANCE-DATABASES",
            "the tests make writes to this deployment fail, and it has other databases (%s): use another deployment, or add --yes"
                .formatted(String.join(", ", existingDatabases)));
      }
      Deployment deployment = new Deployment(address, client, existingDatabases);
      Runtime.getRuntime().addShutdownHook(deployment.hook);
      return deployment;
    } catch (MongoException e) {
      client.close();
      throw Failure.transientFailure(
          "MR-CONFORMANCE-AWAY", "cannot connect to the deployment: " + e.getMessage(), e);
    } catch (MillraceException e) {
      client.close();
      throw e;
    }
  }

  private static ConnectionString address(String uri) {
    ConnectionString address;
    try {
      address = new ConnectionString(uri);
    } catch (IllegalArgumentException e) {
      // Its message may quote a password.
      throw Failure.fatal(
          "MR-CONFORMANCE-URI",
          "--uri is not a connection string: expected mongodb://host:27017/?replicaSet=rs0");
    }
    if (address.getTimeout() != null) {
      throw Failure.fatal(
          "MR-CONFORMANCE-URI",
          "remove timeoutMS from --uri: with it the driver retries any number of times, and the tests count the attempts");
    }
    return address;
  }

  private static void requireTestCommands(MongoClient client) {
    BsonDocument question =
        new BsonDocument("getParameter", new BsonInt32(1))
            .append("enableTestCommands", new BsonInt32(1));
    boolean enabled;
    try {
      BsonDocument answer = client.getDatabase("admin").runCommand(question, BsonDocument.class);
      // Older servers return a number instead of a boolean.
      enabled = ENABLED.contains(answer.get("enableTestCommands", BsonBoolean.FALSE));
    } catch (MongoCommandException e) {
      enabled = false;
    }
    if (!enabled) {
      throw Failure.fatal(
          "MR-CONFORMANCE-COMMANDS",
          "the server does not support fail points: start every member with --setParameter enableTestCommands=1, and use only a deployment for tests");
    }
  }

  private static MongoClientSettings.Builder settings(ConnectionString uri) {
    return withQuickHeartbeats(MongoClientSettings.builder().applyConnectionString(uri));
  }

  private static MongoClientSettings.Builder withQuickHeartbeats(
      MongoClientSettings.Builder settings) {
    return settings.applyToServerSettings(server ->
        server
            .heartbeatFrequency(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS)
            .minHeartbeatFrequency(HEARTBEAT_MILLIS / 5, TimeUnit.MILLISECONDS));
  }

  /**
   * Returns the settings of a client under test.
   *
   * @param options replace those of the URI, but cannot enable retryable writes if it disables them
   * @param allRouters whether to use all routers, or only the one with the fail point
   */
  MongoClientSettings.Builder underTest(UriOptions options, boolean allRouters) {
    MongoClientSettings.Builder settings =
        MongoClientSettings.builder().applyConnectionString(options.addTo(uri));
    if (!options.has("heartbeatFrequencyMS")) {
      withQuickHeartbeats(settings);
    }
    if (Boolean.FALSE.equals(uri.getRetryWritesValue())) {
      settings.retryWrites(false);
    }
    if (options.isDirect()) {
      ServerAddress server = topology().equals("replicaset") ? primary() : addresses().getFirst();
      settings.applyToClusterSettings(
          cluster -> cluster.hosts(List.of(server)).mode(ClusterConnectionMode.SINGLE));
    } else if (!allRouters && topology().equals("sharded")) {
      settings.applyToClusterSettings(cluster -> cluster.hosts(List.of(addresses().getFirst())));
    }
    return settings;
  }

  /** Connects directly to one member, whatever its state. */
  MongoClient direct(ServerAddress member) {
    return MongoClients.create(
        settings(uri)
            .retryWrites(false)
            .applyToClusterSettings(cluster ->
                cluster
                    .hosts(List.of(member))
                    .mode(ClusterConnectionMode.SINGLE)
                    .serverSelectionTimeout(5, TimeUnit.SECONDS))
            .build());
  }

  /** The addresses of the replica set's members with data, or of the routers. */
  private List<ServerAddress> addresses() {
    Stream<String> named =
        hello.containsKey("setName") && !Boolean.TRUE.equals(uri.isDirectConnection())
            ? Stream.of("hosts", "passives")
                .flatMap(kind -> hello.getArray(kind, new BsonArray()).stream())
                .map(host -> host.asString().getValue())
            : uri.getHosts().stream();
    return named.map(ServerAddress::new).toList();
  }

  /** Runs a command on the primary's admin database, by a client that no test observes. */
  BsonDocument admin(BsonDocument command) {
    return client.getDatabase("admin").runCommand(command, BsonDocument.class);
  }

  /** The address of the current primary. */
  ServerAddress primary() {
    return new ServerAddress(
        admin(new BsonDocument("hello", new BsonInt32(1))).getString("me").getValue());
  }

  /** Sets a fail point on the primary, by a client that no test observes. */
  void failPoint(String command) {
    failPoints.set(client, BsonDocument.parse(command));
  }

  /** The number of members with data, or of routers in the URI. */
  int size() {
    return addresses().size();
  }

  String description() {
    return "MongoDB %s, %s".formatted(version, topology());
  }

  Version version() {
    return version;
  }

  /** Returns the topology's name in the unified format. */
  String topology() {
    if (Boolean.TRUE.equals(uri.isLoadBalanced())) {
      return "load-balanced";
    }
    return hello.containsKey("setName")
        ? "replicaset"
        : hello.containsKey("msg") ? "sharded" : "single";
  }

  Requirements.Traits traits() {
    return new Requirements.Traits(version, topology(), uri.getCredential() != null);
  }

  FailPoints failPoints() {
    return failPoints;
  }

  /** Prepares a collection with exactly these documents. */
  MongoCollection<BsonDocument> fill(Case.Contents contents) {
    MongoDatabase database = client.getDatabase(contents.namespace().getDatabaseName());
    createdDatabases.add(database.getName());
    MongoCollection<BsonDocument> collection =
        database.getCollection(contents.namespace().getCollectionName(), BsonDocument.class);
    collection.drop();
    if (contents.documents().isEmpty()) {
      database.createCollection(contents.namespace().getCollectionName());
    } else {
      collection.insertMany(contents.documents());
    }
    return collection;
  }

  /** Reads a collection from the primary, in {@code _id} order. */
  List<BsonDocument> read(Case.Contents like) {
    return client
        .getDatabase(like.namespace().getDatabaseName())
        .getCollection(like.namespace().getCollectionName(), BsonDocument.class)
        .find()
        .sort(Sorts.ascending("_id"))
        .into(new ArrayList<>());
  }

  /** Switches fail points off, and drops the databases that the tests created. */
  @Override
  public void close() {
    failPoints.close();
    createdDatabases.removeAll(existingDatabases);
    createdDatabases.forEach(name -> client.getDatabase(name).drop());
    client.close();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException ending) {
      // The JVM is shutting down, and the hook has nothing left to do.
    }
  }
}
