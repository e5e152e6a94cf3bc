package dev.millrace.lab;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * A running sharded cluster on loopback ports. Shards and routers are numbered from 0. The balancer
 * is off, so chunks move only when they are told to. Ends at the latest with this JVM. Thread-safe.
 */
public final class ShardedCluster implements MongoDeployment {
  static final String CONFIG_SET = "settings";

  private final Path mongod;
  private final Path mongos;
  private final int members;
  private final boolean auth;
  private final Path folder;
  private final Map<String, MongoServers> replicaSets = new ConcurrentHashMap<>();
  private final List<MongoNode> routers = new CopyOnWriteArrayList<>();
  private @Nullable MongoClient client;

  ShardedCluster(Path mongod, Path mongos, int members, boolean auth, Path folder) {
    this.mongod = mongod;
    this.mongos = mongos;
    this.members = members;
    this.auth = auth;
    this.folder = folder;
  }

  public static ShardedClusterBuilder builder() {
    return new ShardedClusterBuilder();
  }

  /** The name by which commands such as {@code moveChunk} know a shard. */
  public static String shardName(int shard) {
    return "shard" + shard;
  }

  void start(int shards, int routerCount) throws IOException {
    // Closing waits for all starts, also after a failure, so that no server appears after close().
    try (ExecutorService starts = Executors.newCachedThreadPool()) {
      List<CompletableFuture<Void>> started =
          IntStream.range(0, shards)
              .mapToObj(shard -> CompletableFuture.runAsync(() -> startShard(shard), starts))
              .toList();
      startConfigServer();
      for (int i = 0; i < routerCount; i++) {
        startRouter();
      }
      started.forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    run(new Document("balancerStop", 1));
    IntStream.range(0, shards).forEach(this::register);
  }

  private MongoServersBuilder replicaSet(String name) {
    MongoServersBuilder builder =
        MongoServers.builder()
            .binary(mongod)
            .partOf(folder, name)
            // An event waits until every replica set has written something later; the default is
            // 10.
            .parameter("periodicNoopIntervalSecs", "1");
    return auth ? builder.auth() : builder;
  }

  private void startConfigServer() {
    MongoServers config =
        replicaSet(CONFIG_SET)
            .arguments("--configsvr")
            // Otherwise resharding takes five minutes.
            .parameter("reshardingMinimumOperationDurationMillis", "0")
            .start();
    replicaSets.put(CONFIG_SET, config);
    String delay = "reshardingDelayBeforeRemainingOperationTimeQueryMillis";
    if (config.runOnPrimary(new Document("getParameter", "*")).containsKey(delay)) {
      config.runOnPrimary(new Document("setParameter", 1).append(delay, 0));
    }
  }

  private void startShard(int shard) {
    String name = shardName(shard);
    replicaSets.put(
        name,
        replicaSet(name)
            .arguments("--shardsvr")
            // Otherwise a chunk that the balancer has moved cannot return for 15 minutes.
            .parameter("orphanCleanupDelaySecs", "0")
            .nodes(members)
            // The builder of the cluster lengthens the timeout once all shards have joined.
            .quickElections()
            .start());
  }

  private void startRouter() throws IOException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(mongos.toString(), "--configdb", named(CONFIG_SET).seedList()));
    command.addAll(List.of("--bind_ip", "127.0.0.1", "--nounixsocket"));
    command.addAll(List.of("--setParameter", "enableTestCommands=1"));
    if (auth) {
      command.addAll(List.of("--keyFile", MongoServersBuilder.keyFile(folder).toString()));
    }
    MongoNode router = MongoNode.router(command, folder.resolve("router" + routers.size()), folder);
    routers.add(router);
    router.startOnFreePort();
  }

  private void register(int shard) {
    run(new Document("addShard", shard(shard).seedList()).append("name", shardName(shard)));
  }

  /** Starts one more shard and adds it to the cluster; returns its number. */
  public int addShard() {
    return addShard(empty -> {});
  }

  /** As {@link #addShard()}, for a replica set that gets data before it joins. */
  public synchronized int addShard(Consumer<MongoServers> fill) {
    int shard = shardCount();
    startShard(shard);
    fill.accept(shard(shard));
    register(shard);
    return shard;
  }

  public int shardCount() {
    return replicaSets.size() - 1;
  }

  /** The replica set of a shard, to break it or to read it without mongos. */
  public MongoServers shard(int shard) {
    return named(shardName(shard));
  }

  private MongoServers named(String name) {
    return Objects.requireNonNull(replicaSets.get(name), name);
  }

  /** The loopback port of a mongos. */
  public int routerPort(int router) {
    return routers.get(router).port();
  }

  /** Runs a command on the admin database, through mongos. */
  public BsonDocument run(Bson command) {
    return client().getDatabase("admin").runCommand(command, BsonDocument.class);
  }

  /** Creates a database whose unsharded collections are on shard 0. */
  public void createDatabase(String name) {
    run(new Document("enableSharding", name).append("primaryShard", shardName(0)));
  }

  /**
   * Shards a collection of a database from {@link #createDatabase} by ranges of one field.
   *
   * @param bounds in ascending order: values from the first one on are on shard 1, and so on
   */
  public void shardCollection(MongoNamespace collection, String field, List<?> bounds) {
    String name = collection.getFullName();
    Document key = new Document(field, 1);
    client()
        .getDatabase(collection.getDatabaseName())
        .getCollection(collection.getCollectionName())
        .createIndex(key);
    run(new Document("shardCollection", name).append("key", key));
    for (int i = 0; i < bounds.size(); i++) {
      Document bound = new Document(field, bounds.get(i));
      run(new Document("split", name).append("middle", bound));
      moveChunk(collection, bound, (i + 1) % shardCount());
    }
  }

  /** Moves the chunk that contains a value of the shard key. */
  public void moveChunk(MongoNamespace collection, Document key, int shard) {
    run(
        new Document("moveChunk", collection.getFullName())
            .append("find", key)
            .append("to", shardName(shard))
            // A chunk cannot return to a shard that still has its orphans.
            .append("_waitForDelete", true));
  }

  @Override
  public String uri() {
    return uri("");
  }

  @Override
  public String uri(String database) {
    return auth
        ? uri(MongoServers.ROOT_USER, MongoServers.ROOT_PASSWORD, database)
        : "mongodb://%s/%s".formatted(hosts(), database);
  }

  /** As {@link MongoServers#uri(String, String, String)}. */
  public String uri(String user, String password, String database) {
    return "mongodb://%s:%s@%s/%s?authSource=admin".formatted(user, password, hosts(), database);
  }

  private String hosts() {
    return routers.stream().map(MongoNode::address).collect(Collectors.joining(","));
  }

  @Override
  public synchronized MongoClient client() {
    if (client == null) {
      client = MongoClients.create(uri());
    }
    return client;
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
    }
    routers.forEach(MongoNode::close);
    replicaSets.values().forEach(MongoServers::close);
    try {
      ServerProcess.removeScratch(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
