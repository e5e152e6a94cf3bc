package dev.millrace.source.mongo.connection;

import com.mongodb.ServerAddress;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ServerDescription;
import com.mongodb.selector.ServerSelector;
import java.util.Date;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends all secondary reads of a client to the same member, because only the member that opened a
 * cursor knows it. Chooses another one if that member fails, is elected, or falls behind the
 * others. A cursor is then not found, which is a transient error.
 */
final class StickySecondarySelector implements ServerSelector {
  /**
   * A member that lags the others by more than this is replaced. An idle primary writes every 10 s,
   * and the driver learns of it with the next heartbeat.
   */
  private static final long MAX_MILLIS_BEHIND = 15_000;

  /** The driver's default for members that count as equally near. */
  private static final long EQUALLY_NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  private final RandomGenerator random;
  private @Nullable ServerAddress chosen;

  StickySecondarySelector(RandomGenerator random) {
    this.random = random;
  }

  /**
   * @param cluster has only the servers that the driver could use for the command
   */
  @Override
  public List<ServerDescription> select(ClusterDescription cluster) {
    List<ServerDescription> servers = cluster.getServerDescriptions();
    return !servers.isEmpty() && servers.stream().allMatch(ServerDescription::isSecondary)
        ? List.of(choose(servers))
        : servers;
  }

  /** The choice is random, so that a new start can get away from a member with a problem. */
  private synchronized ServerDescription choose(List<ServerDescription> secondaries) {
    long newest =
        secondaries.stream().mapToLong(StickySecondarySelector::lastWriteMillis).max().orElse(0);
    List<ServerDescription> current =
        secondaries.stream()
            .filter(each -> newest - lastWriteMillis(each) <= MAX_MILLIS_BEHIND)
            .toList();
    for (ServerDescription each : current) {
      if (each.getAddress().equals(chosen)) {
        return each;
      }
    }
    long nearest =
        current.stream().mapToLong(ServerDescription::getRoundTripTimeNanos).min().orElse(0);
    List<ServerDescription> near =
        current.stream()
            .filter(each -> each.getRoundTripTimeNanos() - nearest <= EQUALLY_NEAR_NANOS)
            .toList();
    ServerDescription next = near.get(random.nextInt(near.size()));
    chosen = next.getAddress();
    return next;
  }

  private static long lastWriteMillis(ServerDescription member) {
    Date written = member.getLastWriteDate();
    return written == null ? 0 : written.toInstant().toEpochMilli();
  }
}
