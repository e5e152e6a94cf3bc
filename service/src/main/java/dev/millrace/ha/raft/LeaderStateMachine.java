package dev.millrace.ha.raft;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** The Raft state machine. It has no data, and only reports changes of the leader. */
final class LeaderStateMachine extends BaseStateMachine {
  private final Consumer<LeaderStateMachine> won;
  private final Consumer<LeaderStateMachine> lost;

  LeaderStateMachine(Consumer<LeaderStateMachine> won, Consumer<LeaderStateMachine> lost) {
    this.won = won;
    this.lost = lost;
  }

  /**
   * Reports a won election about 100 ms before the leader is ready, so that it can connect to its
   * servers meanwhile. {@link ElectedLead#confirm} waits if necessary.
   */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    (self.getPeerId().equals(leader) ? won : lost).accept(this);
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
    lost.accept(this);
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(Message.EMPTY);
  }
}
