package dev.millrace.source.mongo.internal.views;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.source.mongo.internal.views.plan.View;
import dev.millrace.source.mongo.internal.views.query.InputChanges;
import dev.millrace.source.mongo.internal.views.query.KeyChanges;
import dev.millrace.source.mongo.internal.views.query.ViewQueries;
import dev.millrace.source.mongo.internal.views.query.ViewRules;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The events that may affect one view, before their keys are read. While the view pauses, the
 * events of many replies gather here, and then share their queries. Not thread-safe.
 */
final class GatheredEvents {
  private static final long MAX_BYTES = 2 << 20;

  /** Far less than the five minutes for which MongoDB knows former keys. */
  private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final View view;
  private final ViewRules rules;
  private final List<Change.Streamed> events = new ArrayList<>();
  private long bytes;
  private long beganAt;

  GatheredEvents(View view, ViewRules rules) {
    this.view = view;
    this.rules = rules;
  }

  void add(List<Change.Streamed> reply) {
    beganAt = events.isEmpty() ? rules.nanoTime() : beganAt;
    if (events.addAll(reply.stream().filter(this::mayAffectView).toList())) {
      // One event keeps its whole reply in memory.
      bytes += reply.stream().mapToLong(it -> it.event().raw().length()).sum();
    }
  }

  private boolean mayAffectView(Change.Streamed event) {
    return view.inputs().stream()
        .anyMatch(input ->
            event instanceof Change.OnDocument
                ? event.namespace().equals(view.collectionOf(input))
                    && rules.affectsRows(input, InputChanges.written(event))
                : rules.needsSnapshot(event, view.collectionOf(input)));
  }

  boolean isEmpty() {
    return events.isEmpty();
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
   * Leaves the events of an unfinished cluster time here, unless they alone cannot wait.
   *
   * @param frontier all events before it were added
   */
  List<Change.Streamed> take(long frontier) {
    List<Change.Streamed> finished =
        events.stream().takeWhile(it -> !isUnfinished(it, frontier)).toList();
    List<Change.Streamed> taken = finished.isEmpty() && !canWait() ? List.copyOf(events) : finished;
    if (!taken.isEmpty()) {
      events.subList(0, taken.size()).clear();
      bytes = 0;
      beganAt = rules.nanoTime();
    }
    return taken;
  }
}
