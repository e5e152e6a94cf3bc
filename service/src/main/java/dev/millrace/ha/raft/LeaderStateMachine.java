package dev.millrace.ha.raft;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** The Raft state machine. It has no data, and only reports changes of the leader. */
final class LeaderStateMachine extends BaseStateMachine {
  private final Runnable won;
  private final Runnable lost;

  LeaderStateMachine(Runnable won, Runnable lost) {
    this.won = won;
    this.lost = lost;
  }

  /**
   * Reports a won election about 100 ms before the leader is ready, so that it can connect to its
   * servers meanwhile. {@link ElectedLead#confirm} waits if necessary.
   */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    if (self.getPeerId().equals(leader)) {
      won.run();
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
    lost.run();
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(Message.EMPTY);
  }
}
