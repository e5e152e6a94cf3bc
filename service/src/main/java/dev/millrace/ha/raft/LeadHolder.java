package dev.millrace.ha.raft;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds this instance's {@link ElectedLead} from a won election until the leadership is lost, and
 * reports both events to a listener. Thread-safe: Ratis reports elections on its own threads.
 */
final class LeadHolder {
  private static final Logger LOG = LoggerFactory.getLogger(LeadHolder.class);

  private final Supplier<RaftServer> server;
  private final RaftPeerId self;
  private final ClientId clientId;
  private final LongSupplier callIds;
  private final Runnable handOver;
  private final Consumer<Optional<ElectedLead>> listener;
  private volatile @Nullable Elected elected;

  /**
   * A won election, with the state machine that reported it. Each Raft group that the server joins
   * has its own state machine. The machine of a former group can still report a loss after the
   * current machine has reported a win, and that report must not end the new leadership.
   */
  private record Elected(LeaderStateMachine by, ElectedLead lead) {}

  /**
   * @param server returns the running Raft server, which each restart replaces
   * @param handOver transfers the leadership to another instance
   * @param listener receives the leadership when it is won, and empty when it is lost
   */
  LeadHolder(
      Supplier<RaftServer> server,
      RaftPeerId self,
      ClientId clientId,
      LongSupplier callIds,
      Runnable handOver,
      Consumer<Optional<ElectedLead>> listener) {
    this.server = server;
    this.self = self;
    this.clientId = clientId;
    this.callIds = callIds;
    this.handOver = handOver;
    this.listener = listener;
  }

  /** Creates a state machine that reports its won and lost elections to this holder. */
  LeaderStateMachine newStateMachine() {
    return new LeaderStateMachine(this::won, this::lost);
  }

  boolean isHeld() {
    return elected != null;
  }

  /** Whether this instance holds a leadership that the majority does not confirm. */
  boolean isUnconfirmed() {
    Elected known = elected;
    return known != null && known.lead().isUnconfirmed();
  }

  /**
   * Ends or begins the leadership if it disagrees with the Raft server's actual role. That happens
   * if a state machine's report of an election was wrong or late.
   *
   * @param isUnready whether the server is elected, but not yet ready to act as the leader
   */
  void correctLead(BooleanSupplier isUnready) {
    Elected known = elected;
    Optional<LeaderStateMachine> leading = leadingMachine();
    if (known != null && !leading.equals(Optional.of(known.by()))) {
      lost(known.by());
    } else if (known == null && leading.isPresent() && !isUnready.getAsBoolean()) {
      won(leading.get());
    }
  }

  /** The state machine of the running Raft server; empty unless that server is the leader. */
  private Optional<LeaderStateMachine> leadingMachine() {
    try {
      for (RaftGroupId one : server.get().getGroupIds()) {
        RaftServer.Division division = server.get().getDivision(one);
        if (division.getInfo().isAlive() && division.getInfo().isLeader()) {
          return Optional.of((LeaderStateMachine) division.getStateMachine());
        }
      }
    } catch (IOException | IllegalStateException e) {
      LOG.debug("not in the group in this moment", e);
    }
    return Optional.empty();
  }

  private synchronized void won(LeaderStateMachine by) {
    lost();
    ElectedLead next = new ElectedLead(() -> confirmLeadership(by), handOver, RaftServers.LEASE);
    elected = new Elected(by, next);
    listener.accept(Optional.of(next));
  }

  private synchronized void lost(LeaderStateMachine by) {
    Elected last = elected;
    if (last != null && last.by().equals(by)) {
      lost();
    }
  }

  /** Ends the leadership, if this instance holds it. */
  synchronized void lost() {
    Elected last = elected;
    if (last != null) {
      elected = null;
      listener.accept(Optional.empty());
      last.lead().lose();
    }
  }

  /**
   * Sends a linearizable read, to confirm that a majority still follows this leader. A follower
   * answers such a read too, with the help of its leader, so this method checks before and after
   * the read that this server is the leader.
   */
  private CompletableFuture<?> confirmLeadership(LeaderStateMachine by) {
    BooleanSupplier leads = () -> leadingMachine().equals(Optional.of(by));
    if (!leads.getAsBoolean()) {
      return CompletableFuture.failedFuture(new IllegalStateException("not the leader"));
    }
    RaftClientRequest read =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(self)
            .setGroupId(by.getGroupId())
            .setCallId(callIds.getAsLong())
            .setMessage(Message.EMPTY)
            .setType(RaftClientRequest.readRequestType())
            .build();
    try {
      return server
          .get()
          .submitClientRequestAsync(read)
          .thenAccept(reply -> {
            if (!reply.isSuccess() || !leads.getAsBoolean()) {
              throw new IllegalStateException("not confirmed", reply.getException());
            }
          });
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
