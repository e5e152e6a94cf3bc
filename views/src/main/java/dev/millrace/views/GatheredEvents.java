package dev.millrace.views;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.views.plan.View;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The events that may affect one view, before their keys are read. While the view pauses, the
 * events of many replies gather here, and then share their queries. Not thread-safe.
 */
final class GatheredEvents {
  private static final long MAX_BYTES = 2 << 20;

  /**
   * All views share the memory of an event, but each view derives keys of its own from it. Taking
   * few events at a time limits the memory for those keys.
   */
  private static final int EVENTS_AT_ONCE = 2_000;

  /** Far less than the five minutes for which MongoDB knows former keys. */
  private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final View view;
  private final ViewRules rules;
  private List<Change.Streamed> events = new ArrayList<>();
  private long bytes;
  private long beganAt;

  GatheredEvents(View view, ViewRules rules) {
    this.view = view;
    this.rules = rules;
  }

  /** Returns whether any of its events may affect the view. */
  boolean add(DecodedReply reply) {
    beganAt = events.isEmpty() ? rules.nanoTime() : beganAt;
    int before = events.size();
    Map<DecodedReply.Write, Boolean> affectsView = new HashMap<>();
    for (int i = 0; i < reply.events().size(); i++) {
      Change.Streamed event = reply.events().get(i);
      if (event instanceof Change.OnDocument
          ? affectsView.computeIfAbsent(reply.write(i), this::affectsRows)
          : needsSnapshot(event)) {
        events.add(event);
      }
    }
    // One event keeps its whole reply in memory.
    bytes += events.size() > before ? reply.bytes() : 0;
    return events.size() > before;
  }

  private boolean affectsRows(DecodedReply.Write write) {
    return view.inputs().stream()
        .anyMatch(it ->
            write.collection().equals(view.collectionOf(it))
                && rules.affectsRows(it, write.paths()));
  }

  private boolean needsSnapshot(Change.Streamed event) {
    return view.inputs().stream().anyMatch(it -> rules.needsSnapshot(event, view.collectionOf(it)));
  }

  boolean isEmpty() {
    return events.isEmpty();
  }

  /** Whether the view has not kept up with the replies, so that the stream should wait. */
  boolean isFull() {
    return events.size() > EVENTS_AT_ONCE;
  }

  boolean canWait() {
    return events.size() < ViewQueries.MAX_IDS
        && bytes < MAX_BYTES
        && rules.nanoTime() - beganAt < LONGEST_WAIT_NANOS;
  }

  long openSince() {
    return events.isEmpty() ? KeyChanges.NONE_OPEN : events.getFirst().event().clusterTime();
  }

  /** Whether the view must wait for further events of this event's cluster time. */
  boolean isUnfinished(Change.Streamed change, long frontier) {
    return rules.needsWholeTimes(view)
        && !ClusterTime.isAfter(frontier, change.event().clusterTime());
  }

  /**
   * Takes the first events. Leaves those of an unfinished cluster time here, unless they alone
   * cannot wait.
   *
   * @param frontier all events before it were added
   */
  List<Change.Streamed> take(long frontier) {
    List<Change.Streamed> first = events.subList(0, Math.min(events.size(), EVENTS_AT_ONCE));
    List<Change.Streamed> finished =
        first.stream().takeWhile(it -> !isUnfinished(it, frontier)).toList();
    List<Change.Streamed> taken = finished.isEmpty() && !canWait() ? List.copyOf(first) : finished;
    if (!taken.isEmpty()) {
      // A list that is only cleared would keep the capacity of the largest reply.
      events = new ArrayList<>(events.subList(taken.size(), events.size()));
      bytes = 0;
      beganAt = rules.nanoTime();
    }
    return taken;
  }
}
