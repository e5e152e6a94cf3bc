package dev.millrace.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link ShardedCluster}, by default two shards of one member and one mongos. */
public final class ShardedClusterBuilder {
  private int shards = 2;
  private int members = 1;
  private int routers = 1;
  private boolean auth;
  private boolean quickElections;
  private @Nullable Path binary;

  ShardedClusterBuilder() {}

  public ShardedClusterBuilder shards(int count) {
    shards = atLeastOne(count, "shard");
    return this;
  }

  /** How many members each shard has. The config server has one. */
  public ShardedClusterBuilder members(int count) {
    members = atLeastOne(count, "member");
    return this;
  }

  /** As {@link MongoServersBuilder#quickElections}, for each shard. */
  public ShardedClusterBuilder quickElections() {
    quickElections = true;
    return this;
  }

  public ShardedClusterBuilder routers(int count) {
    routers = atLeastOne(count, "mongos");
    return this;
  }

  /** Requires a login. Creates {@link MongoServers#ROOT_USER} for the cluster and on each shard. */
  public ShardedClusterBuilder auth() {
    auth = true;
    return this;
  }

  /** The mongod to run, with its mongos beside it; by default what {@link Binaries} finds. */
  public ShardedClusterBuilder binary(Path mongod) {
    binary = mongod;
    return this;
  }

  /**
   * Starts all servers, and waits until the cluster has its shards.
   *
   * @throws ServerUnavailable when a server is not found or does not get ready; nothing is left
   *     over
   */
  public ShardedCluster start() {
    Path mongod = binary != null ? binary : Binaries.system().mongod();
    try {
      Path mongos = Binaries.mongosBeside(mongod);
      ShardedCluster cluster =
          new ShardedCluster(
              mongod, mongos, members, auth, ServerProcess.scratchFolder("millrace-shards-"));
      try {
        cluster.start(shards, routers);
        if (members > 1 && !quickElections) {
          IntStream.range(0, shards).forEach(it -> cluster.shard(it).lengthenElectionTimeout());
        }
      } catch (IOException | RuntimeException e) {
        cluster.close();
        throw e;
      }
      return cluster;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int atLeastOne(int count, String what) {
    if (count < 1) {
      throw new IllegalArgumentException("A sharded cluster needs at least one " + what);
    }
    return count;
  }
}
