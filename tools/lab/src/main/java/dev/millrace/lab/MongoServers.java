package dev.millrace.lab;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * One running MongoDB deployment on loopback ports, with methods to make it fail. Nodes are
 * numbered from 0. {@link #close} kills it and removes its temporary folder; so does the end of
 * this JVM, even by SIGKILL. Thread-safe, but faults that two threads cause on one node can
 * interleave.
 */
public final class MongoServers implements MongoDeployment {
  /** The name of a replica set that is no part of a sharded cluster. */
  public static final String SET_NAME = "lab";

  /** The user that exists with {@link MongoServersBuilder#auth}; it may do everything. */
  public static final String ROOT_USER = "root";

  /** The password of {@link #ROOT_USER}. */
  public static final String ROOT_PASSWORD = "lab-root";

  private static final Duration PRIMARY_DEADLINE = Duration.ofMinutes(3);
  private static final int QUICK_ELECTION_MILLIS = 4_000;
  private static final int PATIENT_ELECTION_MILLIS = 60_000;
  private static final int HEARTBEAT_MILLIS = 500;

  /** The topology to start. */
  public enum Kind {
    /** An initiated replica set with a writable primary. */
    REPLICA_SET,
    /** A mongod without a replica set. */
    STANDALONE,
    /**
     * Started with a set name, never initiated: the state a forgotten {@code rs.initiate()} leaves.
     */
    UNINITIATED
  }

  private final Kind kind;
  private final String setName;
  private final boolean auth;
  private final List<MongoNode> nodes;
  private final @Nullable Path scratch;
  private @Nullable MongoClient client;

  MongoServers(
      Kind kind, String setName, boolean auth, List<MongoNode> nodes, @Nullable Path scratch) {
    this.kind = kind;
    this.setName = setName;
    this.auth = auth;
    this.nodes = List.copyOf(nodes);
    this.scratch = scratch;
  }

  /** A replica set of one node. */
  public static MongoServers replicaSet() {
    return builder().start();
  }

  public static MongoServersBuilder builder() {
    return new MongoServersBuilder();
  }

  void startAll() throws IOException {
    for (MongoNode node : nodes) {
      node.startOnFreePort();
    }
    if (kind == Kind.REPLICA_SET) {
      initiate();
      awaitHealthy();
    }
    if (auth && kind != Kind.UNINITIATED) {
      createRoot();
    }
  }

  private void initiate() {
    BsonArray members = new BsonArray();
    for (int i = 0; i < nodes.size(); i++) {
      members.add(
          new BsonDocument("_id", new BsonInt32(i))
              .append("host", new BsonString(nodes.get(i).address())));
    }
    BsonDocument config =
        new BsonDocument("_id", new BsonString(setName)).append("members", members);
    if (setName.equals(ShardedCluster.CONFIG_SET)) {
      config.append("configsvr", BsonBoolean.TRUE);
    }
    if (nodes.size() > 1) {
      config.append(
          "settings",
          new BsonDocument("electionTimeoutMillis", new BsonInt32(QUICK_ELECTION_MILLIS))
              .append("heartbeatIntervalMillis", new BsonInt32(HEARTBEAT_MILLIS)));
    }
    nodes.getFirst().run(new BsonDocument("replSetInitiate", config));
  }

  /**
   * Call this once the replica set has a primary. A new set waits for the election timeout before
   * its first election, so the long timeout would delay its start by a minute.
   */
  void lengthenElectionTimeout() {
    reconfigure(config ->
        config
            .getDocument("settings")
            .put("electionTimeoutMillis", new BsonInt32(PATIENT_ELECTION_MILLIS)));
  }

  /** Edits the configuration of the replica set, and waits until each member has it. */
  public void reconfigure(Consumer<BsonDocument> edit) {
    BsonDocument config =
        runOnPrimary(BsonDocument.parse("{replSetGetConfig: 1}")).getDocument("config");
    edit.accept(config);
    BsonInt32 version = new BsonInt32(config.getNumber("version").intValue() + 1);
    runOnPrimary(new BsonDocument("replSetReconfig", config.append("version", version)));
    Poll.until(
        PRIMARY_DEADLINE,
        () ->
            nodes.stream()
                .map(MongoNode::hello)
                .allMatch(it ->
                    it != null && it.getNumber("setVersion").intValue() >= version.getValue()),
        () ->
            new ServerUnavailable(
                ServerUnavailable.NOT_STARTED, "Not every node has the new configuration."));
  }

  /** MongoDB lets a local client create the first user without a login. */
  private void createRoot() {
    MongoNode node = kind == Kind.STANDALONE ? nodes.getFirst() : nodes.get(awaitPrimary());
    node.run(
        new BsonDocument("createUser", new BsonString(ROOT_USER))
            .append("pwd", new BsonString(ROOT_PASSWORD))
            .append("roles", new BsonArray(List.of(new BsonString("root"))))
            .append("writeConcern", new BsonDocument("w", new BsonString("majority"))));
    nodes.forEach(each -> each.useCredentials(ROOT_USER + ":" + ROOT_PASSWORD + "@"));
  }

  /** How many nodes there are, dead ones too. */
  public int size() {
    return nodes.size();
  }

  /**
   * A connection string for all nodes, with {@code replicaSet=} except for a standalone server, as
   * root if there is authentication; names no database.
   */
  @Override
  public String uri() {
    return uri("");
  }

  /** Like {@link #uri()}, with this default database. */
  @Override
  public String uri(String database) {
    return auth ? uri(ROOT_USER, ROOT_PASSWORD, database) : uriWith("", database, "");
  }

  /**
   * Like {@link #uri(String)}, for another user, defined in {@code admin}. The caller must
   * percent-encode name and password.
   */
  public String uri(String user, String password, String database) {
    return uriWith(user + ":" + password + "@", database, "authSource=admin");
  }

  /** {@code name/host,host}, as mongos names a replica set. */
  String seedList() {
    return setName + "/" + hosts();
  }

  private String hosts() {
    return nodes.stream().map(MongoNode::address).collect(Collectors.joining(","));
  }

  private String uriWith(String credentials, String database, String option) {
    String set = kind == Kind.STANDALONE ? "directConnection=true" : "replicaSet=" + setName;
    return "mongodb://%s%s/%s?%s%s"
        .formatted(credentials, hosts(), database, set, option.isEmpty() ? "" : "&" + option);
  }

  /** A connection string for one node in whatever state, as root if there is authentication. */
  public String directUri(int node) {
    return nodes.get(node).directUri();
  }

  /**
   * A client of the whole deployment that notices failovers fast. Shared: closed by {@link #close},
   * not by the caller.
   */
  @Override
  public synchronized MongoClient client() {
    if (client == null) {
      client =
          MongoClients.create(
              MongoClientSettings.builder()
                  .applyConnectionString(new ConnectionString(uri()))
                  .applyToServerSettings(
                      server -> server.minHeartbeatFrequency(50, TimeUnit.MILLISECONDS))
                  .build());
    }
    return client;
  }

  /** The node that is the writable primary and serves all clients, or -1 if there is none. */
  public int primaryIndex() {
    for (int i = 0; i < nodes.size(); i++) {
      BsonDocument hello = nodes.get(i).hello();
      if (is(hello, "isWritablePrimary") && hasSigningKeys(hello)) {
        return i;
      }
    }
    return -1;
  }

  /**
   * With authentication, a node can read the keys that sign cluster times only some time after its
   * election. Until then it sends no cluster time, and rejects clients that send one with error
   * 211, which drivers do not retry. A shard has no keys until it has joined its cluster.
   */
  private boolean hasSigningKeys(@Nullable BsonDocument hello) {
    boolean signs = auth && kind == Kind.REPLICA_SET && setName.equals(SET_NAME);
    return !signs || (hello != null && hello.containsKey("$clusterTime"));
  }

  /**
   * Waits up to three minutes for a writable primary and returns its number.
   *
   * @throws ServerUnavailable when none appears
   */
  public int awaitPrimary() {
    int[] primary = {-1};
    Poll.until(
        PRIMARY_DEADLINE,
        () -> {
          primary[0] = primaryIndex();
          return primary[0] >= 0;
        },
        () -> new ServerUnavailable(ServerUnavailable.NOT_STARTED, "No primary was elected."));
    return primary[0];
  }

  /**
   * Waits up to three minutes until one node is primary and all the others are secondaries.
   *
   * @throws ServerUnavailable when that does not happen
   */
  public void awaitHealthy() {
    awaitPrimary();
    Poll.until(
        PRIMARY_DEADLINE,
        () ->
            nodes.stream()
                .map(MongoNode::hello)
                .allMatch(hello -> is(hello, "isWritablePrimary") || is(hello, "secondary")),
        () ->
            new ServerUnavailable(
                ServerUnavailable.NOT_STARTED, "Not every node became primary or secondary."));
  }

  private static boolean is(@Nullable BsonDocument hello, String field) {
    return hello != null && hello.getBoolean(field, BsonBoolean.FALSE).getValue();
  }

  /** Kills a node without warning (SIGKILL), also a paused one; returns once it has ended. */
  public void kill(int node) {
    nodes.get(node).kill();
  }

  /** Suspends a node (SIGSTOP): its connections stay open, but it does not answer. */
  public void pause(int node) {
    nodes.get(node).pause();
  }

  /** Resumes a paused node. */
  public void resume(int node) {
    nodes.get(node).resume();
  }

  /**
   * Starts a killed node again, same port and data; returns once it accepts connections, which is
   * before it has a role in its set: see {@link #awaitHealthy}.
   */
  public void restart(int node) {
    nodes.get(node).startAgain();
  }

  /** Copies a node's data to a new folder, as a snapshot of its disk does. Restarts the node. */
  public void backUp(int node, Path backup) throws IOException {
    kill(node);
    Folders.copy(nodes.get(node).data(), backup);
    restart(node);
    awaitPrimary();
  }

  /** Sets a node's data back to a {@link #backUp}. Restarts the node. */
  public void restore(int node, Path backup) throws IOException {
    kill(node);
    // Cluster times count within a second. A node that is back within that second would give its
    // next writes the times of the lost ones. No real restore is that quick.
    long lastSecond = Instant.now().getEpochSecond();
    Poll.until(
        PRIMARY_DEADLINE,
        () -> Instant.now().getEpochSecond() > lastSecond,
        () -> new IllegalStateException("The clock stands still."));
    Folders.delete(nodes.get(node).data());
    Folders.copy(backup, nodes.get(node).data());
    restart(node);
    awaitPrimary();
  }

  /** Lets a secondary lag: it answers reads, but receives no further writes. */
  public void holdReplication(int node) {
    run(node, BsonDocument.parse("{configureFailPoint: 'stopReplProducer', mode: 'alwaysOn'}"));
  }

  public void resumeReplication(int node) {
    run(node, BsonDocument.parse("{configureFailPoint: 'stopReplProducer', mode: 'off'}"));
  }

  /**
   * Makes a node the primary. A node that is still catching up loses, and tries again.
   *
   * @throws ServerUnavailable if it is not elected within three minutes
   */
  public void elect(int node) {
    Poll.until(
        PRIMARY_DEADLINE,
        () -> stepsUp(node),
        () -> new ServerUnavailable(ServerUnavailable.NOT_STARTED, "The node was not elected."));
    awaitHealthy();
  }

  private boolean stepsUp(int node) {
    try {
      run(node, new BsonDocument("replSetStepUp", new BsonInt32(1)));
    } catch (MongoCommandException lost) {
      return false;
    }
    return primaryIndex() == node;
  }

  /** Gives each member the tag {@code node}, with its number. */
  public void tagNodes() {
    reconfigure(config -> {
      for (BsonValue each : config.getArray("members")) {
        BsonDocument member = each.asDocument();
        String number = Integer.toString(member.getNumber("_id").intValue());
        member.put("tags", new BsonDocument("node", new BsonString(number)));
      }
    });
  }

  /** Whether the process of that node exists; a paused one does. */
  public boolean isAlive(int node) {
    return nodes.get(node).isAlive();
  }

  /** Its process id; another one after {@link #restart}. */
  public long pid(int node) {
    return nodes.get(node).pid();
  }

  /** The loopback port it listens on, for all its life. */
  public int port(int node) {
    return nodes.get(node).port();
  }

  public Path logFile(int node) {
    return nodes.get(node).logFile();
  }

  /**
   * Runs a command on the admin database of one node, whatever its state.
   *
   * @throws com.mongodb.MongoException when it fails or is not answered in time
   */
  public BsonDocument run(int node, Bson command) {
    return nodes.get(node).run(command);
  }

  /** Runs a command on the admin database of the primary, waiting for one if need be. */
  public BsonDocument runOnPrimary(Bson command) {
    return run(kind == Kind.REPLICA_SET ? awaitPrimary() : 0, command);
  }

  /**
   * Sets a fail point on the primary.
   *
   * @param mode a document such as {@code {times: 1}}, or the string {@code alwaysOn}
   * @param data what the fail point takes, possibly empty
   */
  public void failPoint(String name, BsonValue mode, BsonDocument data) {
    BsonDocument command =
        new BsonDocument("configureFailPoint", new BsonString(name)).append("mode", mode);
    if (!data.isEmpty()) {
      command.append("data", data);
    }
    runOnPrimary(command);
  }

  /** Ends a fail point on every node that answers: the primary may be another one by now. */
  public void failPointOff(String name) {
    BsonDocument command =
        new BsonDocument("configureFailPoint", new BsonString(name))
            .append("mode", new BsonString("off"));
    nodes.stream().filter(node -> node.hello() != null).forEach(node -> node.run(command));
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
    }
    nodes.forEach(MongoNode::close);
    if (scratch != null) {
      try {
        ServerProcess.removeScratch(scratch);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /**
   * All further writes have the same second, so their cluster times do not depend on the machine's
   * speed.
   */
  public void putClusterTimeAnHourAhead() {
    BsonDocument time = run(0, BsonDocument.parse("{ping: 1}")).getDocument("$clusterTime").clone();
    time.put(
        "clusterTime", new BsonTimestamp(time.getTimestamp("clusterTime").getTime() + 3_600, 1));
    try (ClientSession session = client().startSession()) {
      session.advanceClusterTime(time);
      client()
          .getDatabase("clock")
          .getCollection("a", BsonDocument.class)
          .insertOne(session, new BsonDocument());
    }
  }
}
