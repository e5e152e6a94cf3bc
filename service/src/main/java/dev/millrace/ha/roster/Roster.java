package dev.millrace.ha.roster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The registered instances of a cluster and its voting group. All times are from the clock of the
 * checkpoint database.
 *
 * @param instances by id
 * @param now when the roster was read
 */
public record Roster(Optional<Group> group, Map<String, Instance> instances, Instant now) {
  /** An instance counts as dead if it has not reported for this long. */
  public static final Duration FRESH = Duration.ofSeconds(5);

  /**
   * The instances that vote.
   *
   * @param members the election address of each, by id
   */
  public record Group(UUID id, Map<String, String> members) {}

  /**
   * One instance.
   *
   * @param raft its address for elections, {@code host:port}
   * @param http its HTTP server, {@code host:port}
   * @param since when its process registered
   * @param seen when it last reported that it is alive; instances do so while any of them waits to
   *     join the voting group
   */
  public record Instance(String id, String raft, String http, Instant since, Instant seen) {}

  public boolean isMember(String id) {
    return group.filter(it -> it.members().containsKey(id)).isPresent();
  }

  /** The live instances outside the voting group, the longest waiting first. */
  public List<Instance> waiting() {
    List<Instance> waiting = new ArrayList<>();
    for (Instance instance : instances.values()) {
      if (!isMember(instance.id()) && Duration.between(instance.seen(), now).compareTo(FRESH) < 0) {
        waiting.add(instance);
      }
    }
    waiting.sort(Comparator.comparing(Instance::since).thenComparing(Instance::id));
    return waiting;
  }
}
