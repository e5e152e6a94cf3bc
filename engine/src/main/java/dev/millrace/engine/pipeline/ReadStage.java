package dev.millrace.engine.pipeline;

import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Batch;
import dev.millrace.source.Source;
import dev.millrace.source.parts.SourceParts;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change stream into the {@link EventQueue}. While the queue is full, it holds one batch
 * and keeps the source's session alive. It pauses between {@linkplain ReadRounds rounds}.
 */
final class ReadStage implements Stage {
  /** A target that leaves a reply in the queue for this long counts as slow. */
  private static final long ROOM_WAIT_MILLIS = 100;

  private final Source source;
  private final SourceParts parts;
  private final EventQueue queue;
  private final MetricsRecorder metrics;
  private final MemoryShare memory;
  private final ReadRounds rounds;
  private boolean isBetweenRounds;
  private boolean waitsForRoom;
  private @Nullable Batch unqueued;
  private volatile boolean stopping;

  ReadStage(
      Source source,
      EventQueue queue,
      MetricsRecorder metrics,
      MemoryShare memory,
      ReadRounds rounds) {
    this.rounds = rounds;
    this.memory = memory;
    this.source = source;
    this.parts = source.parts();
    this.queue = queue;
    this.metrics = metrics;
  }

  @Override
  public Progress step() {
    if (stopping) {
      return Progress.DONE;
    }
    Batch batch = unqueued;
    if (batch == null) {
      long pauseMillis = rounds.pauseMillis();
      queue.requestPause(pauseMillis > 0);
      isBetweenRounds = queue.isPausing();
      if (isBetweenRounds) {
        // The source takes this call as a sign of a slow target, so a short pause omits it.
        if (pauseMillis > LONGEST_WAIT_MILLIS) {
          source.keepAlive();
        }
        return Progress.IDLE;
      }
      boolean hasWaitedForRoom = waitsForRoom;
      waitsForRoom = !memory.hasRoomForReply(queue.bytes());
      if (memory.pausesReading() || (waitsForRoom && hasWaitedForRoom)) {
        source.keepAlive();
        return Progress.IDLE;
      }
      if (waitsForRoom) {
        // The reply that was just queued is no sign of a slow target yet.
        return Progress.IDLE;
      }
      batch = source.poll(queue.pollMillis());
      rounds.polled(parts.lastPollEnd());
      queue.requestPause(rounds.pauseMillis() > 0);
      metrics.read(batch.bytes(), batch.sourceTime());
    }
    if (queue.offer(batch)) {
      unqueued = null;
      return Progress.WORKED;
    }
    unqueued = batch;
    source.keepAlive();
    return Progress.IDLE;
  }

  @Override
  public void awaitWork() throws InterruptedException {
    if (isBetweenRounds) {
      queue.awaitPauseEnd(Math.min(rounds.pauseMillis(), LONGEST_WAIT_MILLIS));
    } else if (waitsForRoom) {
      queue.awaitBytes(memory::hasRoomForReply, ROOM_WAIT_MILLIS);
    } else {
      queue.awaitSpace(LONGEST_WAIT_MILLIS);
    }
  }

  /** Prevents further polls, but does not interrupt a running one. */
  void stop() {
    stopping = true;
    queue.close();
  }
}
