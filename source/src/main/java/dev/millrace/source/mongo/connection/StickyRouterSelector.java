package dev.millrace.source.mongo.connection;

import com.mongodb.ServerAddress;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerDescription;
import com.mongodb.selector.ServerSelector;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends all commands of a client to the same mongos, as long as it answers. Only the mongos that
 * opened a cursor knows it, and the driver would spread raw commands over all of them.
 */
final class StickyRouterSelector implements ServerSelector {
  private @Nullable ServerAddress chosen;

  /**
   * @param cluster has only the servers that the driver could use for the command
   */
  @Override
  public List<ServerDescription> select(ClusterDescription cluster) {
    List<ServerDescription> servers = cluster.getServerDescriptions();
    return cluster.getType() == ClusterType.SHARDED ? choose(servers).stream().toList() : servers;
  }

  private synchronized Optional<ServerDescription> choose(List<ServerDescription> routers) {
    Optional<ServerDescription> router =
        routers.stream()
            .filter(each -> each.getAddress().equals(chosen))
            .findAny()
            .or(() ->
                routers.stream()
                    .min(Comparator.comparingLong(ServerDescription::getRoundTripTimeNanos)));
    router.ifPresent(it -> chosen = it.getAddress());
    return router;
  }
}
