package dev.millrace.ha.roster;

import java.util.Map;
import java.util.Optional;

/**
 * The registry in which the instances of a cluster find each other. One thread uses it, but any
 * thread may close it. Errors are {@code Transient} if a retry may succeed.
 */
public interface RosterStore extends AutoCloseable {
  /** Returns the roster; empty if no instance has ever registered. */
  Optional<Roster> read();

  /**
   * Registers an instance, or records that it is still alive.
   *
   * @param raft its address for elections, {@code host:port}
   * @param http its HTTP server, {@code host:port}
   * @param first whether this is the first call of its process
   */
  void seen(String instance, String raft, String http, boolean first);

  /**
   * Forms a new voting group, unless another instance has done so since the roster was read.
   *
   * @param members the address of each member, by id
   */
  void form(Roster roster, Map<String, String> members);

  /** Stores a group again that the roster has lost, unless the roster is missing or has a group. */
  void restore(Roster.Group group);

  /** Forgets an instance that will not come back, so that the next newcomer takes its place. */
  void forget(String instance);

  @Override
  void close();
}
