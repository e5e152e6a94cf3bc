package dev.millrace.ha.raft;

import dev.millrace.config.ClusterConfig;
import dev.millrace.ha.roster.Roster.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets this instance (Millrace process) take part in the leader elections of one Raft group at a
 * time, with Apache Ratis. The Raft log contains only elections, so losing it loses no data.
 */
final class RaftNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /**
   * After this many checks (calls of {@code follow}, about one a second) without a leader, this
   * instance reconnects to the others. An election takes one or two checks, or more on a busy
   * machine.
   */
  private static final int MAX_LEADERLESS_CHECKS = 5;

  /**
   * How long a new leader may take to replicate its first log entry. Even a busy machine needs only
   * a second or two.
   */
  private static final Duration READY_WITHIN = Duration.ofSeconds(4);

  /** After this many checks without a working leader, this instance discards its Raft log. */
  private static final int MAX_STALLED_CHECKS = 15;

  private final Path logFolder;
  private final RaftServers servers;
  private final RaftPeerId self;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong lastCallId = new AtomicLong();

  /** Records whether this instance is the leader, and reports each change to the listener. */
  private final LeadHolder lead;

  private final ElectionTimeouts timeouts = new ElectionTimeouts();
  private volatile @Nullable RaftGroupId group;
  private volatile RaftServer server;

  /** Whether the Raft server has been in a group, and so may have cached the members' addresses. */
  private boolean hasCachedPeers;

  /** The number of consecutive checks without a leader, since the last reconnection. */
  private int leaderlessChecks;

  /**
   * The number of consecutive checks without a working leader. Either there was no leader although
   * the Raft log has entries, or there was a leader, but this instance had applied no log entry of
   * the current Raft term.
   */
  private int stalledChecks;

  /** Whether the running Raft server has other timeouts than {@link #timeouts} requires. */
  private boolean timeoutsChanged;

  /**
   * Since when this instance has been elected but not confirmed by a majority, as {@link
   * System#nanoTime}; null if it is not in that state.
   */
  private @Nullable Long unreadySince;

  private RaftNode(
      InstanceFolder folder,
      RaftServers servers,
      int port,
      Consumer<Optional<ElectedLead>> listener) {
    this.logFolder = folder.log();
    this.servers = servers;
    this.self = RaftPeerId.valueOf(folder.id());
    this.lead =
        new LeadHolder(
            this::runningServer, self, clientId, this::nextCallId, this::handOver, listener);
    this.server = startServer(port);
  }

  /**
   * Starts the Raft server, which resumes in its previous group.
   *
   * @param host an address of this machine
   * @param port 0 for a free port
   * @param listener receives the leadership when it is won, and empty when it is lost; called on
   *     the server's threads
   * @throws dev.millrace.model.MillraceException {@code MR-CLUSTER-PORT} if it cannot listen
   */
  static RaftNode start(
      InstanceFolder folder,
      String host,
      int port,
      Optional<ClusterConfig.Tls> tls,
      Consumer<Optional<ElectedLead>> listener) {
    return new RaftNode(folder, new RaftServers(folder, host, tls), port, listener);
  }

  private RaftServer startServer(int port) {
    return servers.start(port, timeouts, lead::newStateMachine);
  }

  int port() {
    return server.getServerRpc().getInetSocketAddress().getPort();
  }

  /**
   * Joins this group, leaves any other, and recovers from stuck elections. Call it about once a
   * second, because the recovery counts these calls.
   *
   * @param next empty if this instance is not a member
   * @throws IOException if that fails; the caller may retry
   */
  void follow(Optional<Group> next) throws IOException {
    Optional<RaftGroupId> wanted = next.map(it -> RaftGroupId.valueOf(it.id()));
    boolean isJoined = false;
    for (RaftGroupId groupId : server.getGroupIds()) {
      hasCachedPeers = true;
      if (wanted.equals(Optional.of(groupId))
          && knowsMembers(groupId)
          && !mustDiscardLog(groupId)) {
        isJoined = true;
      } else {
        lead.lost();
        manageGroup(
            GroupManagementRequest.newRemove(clientId, self, nextCallId(), groupId, true, false));
      }
    }
    if (next.isPresent() && !isJoined) {
      if (hasCachedPeers) {
        // Restart the server, or it would keep using the members' old addresses.
        restartServer();
      }
      // Delete unreadable files that a killed process may have left for this group.
      FileUtils.deleteFully(logFolder.resolve(next.get().id().toString()));
      manageGroup(GroupManagementRequest.newAdd(clientId, self, nextCallId(), groupOf(next.get())));
    }
    group = wanted.orElse(null);
    // Ratis reports leader changes through callbacks. In case such a report was wrong, correct
    // `lead` from the Raft server's actual role.
    lead.correctLead(this::isUnready);
    adaptTimeouts();
    leaderlessChecks = electionState().leader().isEmpty() ? leaderlessChecks + 1 : 0;
    if (leaderlessChecks == MAX_LEADERLESS_CHECKS) {
      leaderlessChecks = 0;
      next.ifPresent(this::reconnectPeers);
    }
    repeatStalledElection();
  }

  /**
   * Adapts the election timeouts, which grow if the instances are too slow to keep a leader. A
   * change restarts the Raft server, because Ratis reads the timeouts only at its start. A leader
   * postpones the restart until it is no longer the leader.
   */
  private void adaptTimeouts() {
    ElectionState electionState = electionState();
    if (electionState.equals(ElectionState.NONE)) {
      timeouts.forget();
    } else {
      timeoutsChanged |=
          timeouts.update(
              electionState.term(), electionState.leader().isPresent(), System.nanoTime());
    }
    if (timeoutsChanged && !lead.isHeld()) {
      timeoutsChanged = false;
      LOG.info(
          "cluster: this instance waits up to {} ms for the leader from now on, because the instances {}",
          timeouts.longest().toMillis(),
          timeouts.factor() > 1 ? "are too slow to elect a lasting leader" : "are fast again");
      restartServer();
    }
  }

  /**
   * Forces a new election by restarting the Raft server, if this instance was elected but no
   * majority has confirmed it within {@code READY_WITHIN}.
   */
  private void repeatStalledElection() {
    Long since = unreadySince;
    if (!isUnready() && !lead.isUnconfirmed()) {
      unreadySince = null;
    } else if (since == null) {
      unreadySince = System.nanoTime();
    } else if (System.nanoTime() - since > READY_WITHIN.toNanos()) {
      unreadySince = null;
      LOG.info(
          "cluster: the other instances did not receive the result of the election; repeating it");
      restartServer();
    }
  }

  private void restartServer() {
    int port = port();
    lead.lost();
    RaftServers.close(server);
    server = startServer(port);
  }

  /**
   * Whether this instance is elected but not ready. Ratis 3.3.0 can stay in this state after a
   * leader was paused on a busy machine: no majority confirms the new leader, and no other instance
   * starts an election.
   */
  private boolean isUnready() {
    RaftGroupId groupId = group;
    if (groupId == null) {
      return false;
    }
    try {
      DivisionInfo info = server.getDivision(groupId).getInfo();
      return info.isLeader() && !info.isLeaderReady();
    } catch (IOException | IllegalStateException e) {
      LOG.debug("not in the group in this moment", e);
      return false;
    }
  }

  /**
   * Reconnects to the other members. A connection to an unreachable member backs off for up to two
   * minutes, even if the member has returned. A new connection tries at once.
   */
  private void reconnectPeers(Group to) {
    for (String id : to.members().keySet()) {
      RaftPeerId other = RaftPeerId.valueOf(id);
      if (!other.equals(self)) {
        // Use another thread, because this call waits for the requests in progress.
        Thread.ofVirtual()
            .start(() ->
                server.getServerRpc().handleException(other, new IOException("no leader"), true));
      }
    }
  }

  /** Whether Ratis knows the members. It loses them if it is killed before the first election. */
  private boolean knowsMembers(RaftGroupId groupId) throws IOException {
    return server.getDivision(groupId).getRaftConf().getPeer(self) != null;
  }

  /**
   * Counts one check, and returns whether elections have been stuck long enough to discard the log.
   *
   * <p>Suppose that only A and B of three members run, and B has lost its log. A cannot win,
   * because a candidate with committed entries ignores the vote of an instance with an empty log. B
   * cannot win, because its log is behind. They elect a leader only after A has discarded its log
   * too. Discarding also repairs a follower that cannot append to its log.
   */
  private boolean mustDiscardLog(RaftGroupId groupId) throws IOException {
    RaftServer.Division division = server.getDivision(groupId);
    TermIndex applied = division.getStateMachine().getLastAppliedTermIndex();
    boolean isStalled =
        division.getInfo().getLeaderId() == null
            ? division.getRaftLog().getLastEntryTermIndex() != null
            : applied == null || applied.getTerm() != division.getInfo().getCurrentTerm();
    stalledChecks = isStalled ? stalledChecks + 1 : 0;
    if (stalledChecks < MAX_STALLED_CHECKS) {
      return false;
    }
    stalledChecks = 0;
    LOG.info("cluster: no election succeeds; this instance discards its log of elections");
    return true;
  }

  private static RaftGroup groupOf(Group group) {
    return RaftGroup.valueOf(
        RaftGroupId.valueOf(group.id()),
        group.members().entrySet().stream()
            .map(it -> RaftPeer.newBuilder().setId(it.getKey()).setAddress(it.getValue()).build())
            .toList());
  }

  private void manageGroup(GroupManagementRequest request) throws IOException {
    RaftClientReply reply = server.groupManagement(request);
    if (!reply.isSuccess()) {
      throw new IOException("the request was rejected: " + request, reply.getException());
    }
  }

  private long nextCallId() {
    return lastCallId.incrementAndGet();
  }

  private RaftServer runningServer() {
    return server;
  }

  /**
   * The current election state.
   *
   * @param leader empty if no leader is known
   */
  record ElectionState(Optional<String> leader, long term, long logPosition) {
    static final ElectionState NONE = new ElectionState(Optional.empty(), 0, 0);
  }

  ElectionState electionState() {
    RaftGroupId groupId = group;
    if (groupId == null) {
      return ElectionState.NONE;
    }
    try {
      DivisionInfo info = server.getDivision(groupId).getInfo();
      RaftPeerId leader = info.getLeaderId();
      return new ElectionState(
          Optional.ofNullable(leader).map(RaftPeerId::toString),
          info.getCurrentTerm(),
          info.getLastAppliedIndex());
    } catch (IOException | IllegalStateException e) {
      LOG.debug("not in the group in this moment", e);
      return ElectionState.NONE;
    }
  }

  /**
   * If this instance is the leader, transfers the leadership to the next instance that accepts it.
   * The order is round-robin, so that every instance gets a turn if the pipelines keep failing.
   */
  void handOver() {
    RaftGroupId groupId = group;
    if (groupId == null || !electionState().leader().equals(Optional.of(self.toString()))) {
      return;
    }
    new LeaderTransfer(server, self, clientId, this::nextCallId).toNextIn(groupId);
  }

  @Override
  public void close() {
    lead.lost();
    RaftServers.close(server);
  }
}
