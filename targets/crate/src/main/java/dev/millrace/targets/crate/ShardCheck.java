package dev.millrace.targets.crate;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.writing.CrateStorage;
import dev.millrace.writer.catalog.TableEntries;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Compares the shards that new tables need with the cluster's limit, beyond which no program can
 * create a table.
 */
final class ShardCheck {
  private static final int DEFAULT_LIMIT_PER_NODE = 1_000;
  private static final int MIN_DEFAULT_SHARDS = 4;

  /** Millrace's own tables, which have one shard each. */
  private static final int OWN_TABLES = 6;

  /**
   * @param isAssumed whether the user may not read the real figures
   */
  private record Cluster(long nodes, long limitPerNode, long usedShards, boolean isAssumed) {}

  private ShardCheck() {}

  static Optional<Finding> run(CrateTarget config, String pipeline, Set<Namespace> collections) {
    try (CrateStorage storage = config.openStorage(pipeline)) {
      TableEntries entries =
          new TableEntries(
                  storage.records().orElseThrow(), storage, config.tables().name(), pipeline)
              .read();
      Set<String> existing = storage.listTables();
      long missing =
          collections.stream()
              .filter(it -> !existing.contains(entries.presentOrFreeName(it)))
              .count();
      return missing == 0
          ? Optional.empty()
          : compare(config, missing, cluster(storage.client(), config.nodes().size()));
    }
  }

  private static Optional<Finding> compare(CrateTarget config, long tables, Cluster cluster) {
    long each =
        config
            .shards()
            .map(Long::valueOf)
            .orElse(Math.max(MIN_DEFAULT_SHARDS, 2 * cluster.nodes()));
    // By default, a shard has one replica if there is a second node.
    long needed = (tables * each + OWN_TABLES) * Math.min(2, cluster.nodes());
    long free = Math.max(0, cluster.nodes() * cluster.limitPerNode() - cluster.usedShards());
    return needed <= free
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                "MR-CRATE-SHARDS",
                "some collections will get no table, and no other program can then create one: %,d new tables need %,d shards, but CrateDB has room for %,d%s. %s, or raise CrateDB's setting cluster.max_shards_per_node"
                    .formatted(
                        tables,
                        needed,
                        free,
                        cluster.isAssumed()
                            ? " if it has the default limit and only the nodes in `sink.url`"
                            : "",
                        each > 1 ? "Set `sink.shards: 1`" : "Replicate fewer collections")));
  }

  private static Cluster cluster(CrateClient client, int knownNodes) {
    String sql =
        "SELECT (SELECT count(*) FROM sys.nodes), settings['cluster']['max_shards_per_node'], (SELECT count(*) FROM sys.shards) FROM sys.cluster";
    JsonNode row =
        client
            .finish(client.begin(Request.of(sql)), "checking", client.name(), any -> true)
            .rows()
            .path(0);
    if (!row.isMissingNode()) {
      return new Cluster(row.get(0).asLong(), row.get(1).asLong(), row.get(2).asLong(), false);
    }
    long visible =
        client
            .run(
                "checking",
                client.name(),
                "SELECT coalesce(sum(number_of_shards), 0) FROM information_schema.tables")
            .rows()
            .path(0)
            .path(0)
            .asLong(0);
    return new Cluster(knownNodes, DEFAULT_LIMIT_PER_NODE, visible * Math.min(2, knownNodes), true);
  }
}
