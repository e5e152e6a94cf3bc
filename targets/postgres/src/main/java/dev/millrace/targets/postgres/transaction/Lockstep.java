package dev.millrace.targets.postgres.transaction;

import dev.millrace.internal.log.LogContext;
import dev.millrace.sql.database.StatementQueue.Task;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in turns, so that they share round trips: each runs until it needs an answer, and when
 * all wait, one round trip answers them all.
 *
 * <p>A waiting task keeps its place on a thread. But only one thread runs at a time, in a fixed
 * order, so tasks need no locks. Tasks that never wait all run on the caller's thread.
 */
final class Lockstep {
  private final Queue<Task> unstarted;
  private final Task roundTrip;
  private final Queue<Semaphore> waiting = new ArrayDeque<>();
  private final Queue<Semaphore> answered = new ArrayDeque<>();
  private final Semaphore finished = new Semaphore(0);
  private @Nullable Throwable failure;

  Lockstep(List<Task> tasks, Task roundTrip) {
    this.unstarted = new ArrayDeque<>(tasks);
    this.roundTrip = roundTrip;
  }

  /** Returns when no task runs or waits. The first error ends all tasks, and is thrown here. */
  void run() throws SQLException {
    work();
    finished.acquireUninterruptibly();
    switch (failure) {
      case null -> {}
      case SQLException e -> throw e;
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      default -> throw new IllegalStateException(failure);
    }
  }

  /** Lets the other tasks run, and returns after the next round trip. */
  void awaitRoundTrip() {
    Semaphore turn = new Semaphore(0);
    waiting.add(turn);
    passTurn();
    turn.acquireUninterruptibly();
    if (failure != null) {
      throw new CancellationException("the transaction has failed");
    }
  }

  private void work() {
    while (failure == null && !unstarted.isEmpty()) {
      attempt(unstarted.remove());
    }
    passTurn();
  }

  private void passTurn() {
    if (failure == null && !unstarted.isEmpty()) {
      if (attempt(
          () ->
              Thread.ofVirtual().name("millrace-table").start(LogContext.inherited(this::work)))) {
        return;
      }
    }
    if (answered.isEmpty() && !waiting.isEmpty()) {
      if (failure == null) {
        attempt(roundTrip);
      }
      answered.addAll(waiting);
      waiting.clear();
    }
    (answered.isEmpty() ? finished : answered.remove()).release();
  }

  private boolean attempt(Task task) {
    try {
      task.run();
      return true;
    } catch (SQLException | RuntimeException | Error e) {
      if (failure == null) {
        failure = e;
      }
      return false;
    }
  }
}
