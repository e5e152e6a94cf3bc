package dev.millrace.ha;

import java.util.List;
import java.util.Optional;

/**
 * The state of a cluster of instances, as this instance knows it.
 *
 * @param size the expected number of instances
 * @param self the id of this instance
 * @param leader the id of the leader; empty if none is known
 * @param term how many elections there were; not the pipelines' term
 * @param logPosition the last entry of the elections' log that is known here
 * @param waitingFor as {@link Leadership#waitingFor}
 */
public record ClusterView(
    String name,
    int size,
    String self,
    Optional<String> leader,
    long term,
    long logPosition,
    String waitingFor,
    List<Member> members) {
  /** The role of this instance. It is a follower only if it knows the leader. */
  public Role role() {
    return leader.equals(Optional.of(self))
        ? Role.LEADER
        : leader.isPresent() ? Role.FOLLOWER : Role.WAITING;
  }

  /** The leader, if one is known. */
  public Optional<Member> leading() {
    return members.stream().filter(member -> member.role() == Role.LEADER).findFirst();
  }

  /**
   * One instance.
   *
   * @param address where the others reach it, {@code host:port}
   * @param http the address of its API, {@code host:port}; empty if unknown
   */
  public record Member(String id, String address, String http, Role role) {}

  /** The role of an instance in the cluster. */
  public enum Role {
    LEADER,
    FOLLOWER,
    /** The instance does not vote yet, or no leader is known. */
    WAITING
  }
}
