package dev.millrace.views;

import dev.millrace.model.Batch;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import dev.millrace.views.plan.Topology;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Holds back the resume position of a pipeline that replicates MongoDB views. A change event makes
 * the pipeline compute the affected rows of a view again, which can take a while. The change stream
 * is read further meanwhile, but the resume position stays before the oldest event whose rows are
 * not delivered yet. A restart then repeats all unfinished work, so that work need not be stored.
 */
final class HeldPosition {
  /**
   * The limit of remembered positions. At the limit, each new one replaces the newest, so the
   * resume position later advances in a larger step.
   */
  private static final int MAX_CANDIDATES = 10_000;

  /**
   * A position that can become the resume position once the rows of all events up to it are
   * delivered.
   *
   * @param through the position after a reply of the change stream
   * @param lastEvent the cluster time of the newest event up to that position
   */
  private record Candidate(Position through, long lastEvent) {}

  private final Deque<Candidate> candidates = new ArrayDeque<>();
  private final boolean isSharded;
  private Position resumePosition;
  private long lastEvent;
  private long frontier = ClusterTime.NONE;

  HeldPosition(Position opened, Topology topology) {
    isSharded = topology == Topology.SHARDED;
    resumePosition = opened;
    lastEvent = opened.clusterTime();
  }

  /**
   * Records that this reply was read from the change stream.
   *
   * @param eventTime the cluster time of the reply's last event; 0 if it has none
   */
  void read(Batch reply, long eventTime) {
    lastEvent = ClusterTime.later(lastEvent, eventTime);
    frontier = ClusterTime.later(frontier, reply.frontier());
    Position through = reply.through();
    if (through != null) {
      if (!candidates.isEmpty()
          && (candidates.getLast().lastEvent() == lastEvent
              || candidates.size() == MAX_CANDIDATES)) {
        candidates.removeLast();
      }
      candidates.add(new Candidate(isSharded ? withoutShardKey(through) : through, lastEvent));
    }
  }

  /**
   * An event's token contains the shard key, which may be private, and NATS publishes each
   * position. Without the key, a start repeats the events of one cluster time, which only computes
   * their rows again.
   */
  private Position withoutShardKey(Position through) {
    return resumePosition.orLater(through.withoutDocumentKey());
  }

  /** The position that {@link #before} has last returned. */
  Position last() {
    return resumePosition;
  }

  /** All events before this cluster time were read. */
  long frontier() {
    return frontier;
  }

  /** The newest cluster time that the stream has reached. */
  long streamTime() {
    return ClusterTime.later(lastEvent, ClusterTime.before(frontier));
  }

  /**
   * Advances the resume position as far as is safe, and returns it.
   *
   * @param openSince the cluster time of the oldest event whose rows are not delivered yet. The
   *     position stays before all events with that time.
   */
  Position before(long openSince) {
    while (!candidates.isEmpty()
        && ClusterTime.isAfter(openSince, candidates.getFirst().lastEvent())) {
      resumePosition = candidates.removeFirst().through();
    }
    return resumePosition;
  }
}
