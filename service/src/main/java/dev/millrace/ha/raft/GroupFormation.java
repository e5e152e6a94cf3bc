package dev.millrace.ha.raft;

import dev.millrace.ha.roster.Roster;
import dev.millrace.ha.roster.Roster.Group;
import dev.millrace.ha.roster.Roster.Instance;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which instances (Millrace processes) form the Raft group. Instances register and send
 * heartbeats in a shared database; that list is the <em>roster</em>. Every instance applies these
 * rules to the same roster, and the first to store its result wins.
 *
 * <p>These rules do not prevent two leaders, because a replaced group may still have its leader.
 * The checkpoint store stops that old leader: each new leader stores a higher number there (its
 * term), and the store rejects writes with a lower term.
 *
 * @param size the configured number of instances
 * @param replaceAfter how long a member may be silent (send no heartbeat) before a new instance
 *     replaces it
 */
record GroupFormation(int size, Duration replaceAfter) {
  /** The decision for a roster. */
  sealed interface Next {
    /** The group needs no change. */
    record Settled() implements Next {}

    /** Form a new group. {@code members} maps each instance's id to its address. */
    record Form(Map<String, String> members) implements Next {}

    /** An instance must wait before it can join. {@code reason} explains why. */
    record Wait(String reason) implements Next {}
  }

  /**
   * Decides whether to keep the group, form a new one, or wait.
   *
   * @param steadySince since when the caller has reached the database without interruption. Earlier
   *     silence of other members does not count, because they may have been cut off too
   */
  Next next(Roster roster, Instant steadySince) {
    // The live instances outside the group, the longest waiting first.
    List<Instance> waiting = roster.waiting();
    if (roster.group().isEmpty()) {
      return waiting.size() >= size
          ? new Next.Form(addresses(waiting.subList(0, size)))
          : new Next.Wait(
              "%d of %d instances started; to run a single instance, set RAFT_CLUSTER_SIZE=1 (cluster.size: 1)"
                  .formatted(waiting.size(), size));
    }
    Group group = roster.group().get();
    Map<String, String> readdressed = withCurrentAddresses(group, roster);
    if (!readdressed.equals(group.members())) {
      return new Next.Form(readdressed);
    }
    if (waiting.isEmpty()) {
      return new Next.Settled();
    }
    // Members send heartbeats only while an instance waits, so earlier silence means nothing.
    Instant countFrom = later(steadySince, waiting.getFirst().since());
    return admit(roster, readdressed, waiting, countFrom);
  }

  /** Returns the members with their current addresses, which a restart can have changed. */
  private static Map<String, String> withCurrentAddresses(Group group, Roster roster) {
    Map<String, String> members = new LinkedHashMap<>(group.members());
    members.replaceAll((id, address) -> {
      Instance registered = roster.instances().get(id);
      return registered == null ? address : registered.raft();
    });
    return members;
  }

  /**
   * Gives waiting instances the free places and the places of silent members, provided that a
   * majority of the resulting group responds.
   */
  private Next admit(
      Roster roster, Map<String, String> members, List<Instance> waiting, Instant countFrom) {
    // An instance counts as dead once it has been silent for Roster.FRESH.
    List<String> absent = silent(roster, members, countFrom, Roster.FRESH);
    boolean hasMajority = absent.size() <= (members.size() - 1) / 2;
    // A group without a majority cannot work, so replace its silent members without waiting.
    List<String> leaving = hasMajority ? silent(roster, members, countFrom, replaceAfter) : absent;
    int vacancies = size - members.size() + leaving.size();
    if (vacancies <= 0) {
      return new Next.Wait(
          absent.isEmpty()
              ? "the cluster already has %d instances; this instance replaces the next one that fails"
                  .formatted(members.size())
              : "instance %s does not respond; this instance replaces it after %d s, or at once after `millrace cluster remove %s`"
                  .formatted(absent.getFirst(), replaceAfter.toSeconds(), absent.getFirst()));
    }
    Map<String, String> next = new LinkedHashMap<>(members);
    next.keySet().removeAll(leaving);
    waiting.stream().limit(vacancies).forEach(one -> next.put(one.id(), one.raft()));
    // Silent members keep the places that no new instance needs, because they may return.
    for (String id : leaving) {
      if (next.size() < members.size()) {
        next.put(id, members.get(id));
      }
    }
    long responding = next.keySet().stream().filter(id -> !absent.contains(id)).count();
    return responding > next.size() / 2
        ? new Next.Form(next)
        : new Next.Wait(
            "%d of %d instances respond: too few to elect a leader".formatted(responding, size));
  }

  /** Returns the members that have been silent for at least this long. */
  private List<String> silent(
      Roster roster, Map<String, String> members, Instant countFrom, Duration atLeast) {
    return members.keySet().stream()
        .filter(id -> silence(roster, id, countFrom).compareTo(atLeast) >= 0)
        .toList();
  }

  /**
   * Returns how long a member has been silent. Time before {@code countFrom} does not count,
   * because no heartbeat was expected then. A member that is no longer registered counts as silent
   * for long enough to be replaced at once.
   */
  private Duration silence(Roster roster, String id, Instant countFrom) {
    Instance registered = roster.instances().get(id);
    return registered == null
        ? replaceAfter.plus(Roster.FRESH)
        : Duration.between(later(registered.seen(), countFrom), roster.now());
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }

  private static Map<String, String> addresses(List<Instance> instances) {
    Map<String, String> addresses = new LinkedHashMap<>();
    instances.forEach(one -> addresses.put(one.id(), one.raft()));
    return addresses;
  }
}
