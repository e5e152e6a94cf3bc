package dev.millrace.views;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.query.InputChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The events of one reply of the stream. It decodes what they write once, for all views. */
final class DecodedReply {
  /** What the event of a document has written. */
  record Write(Namespace collection, List<FieldPath> paths) {}

  private final List<Change.Streamed> events = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();
  private final long sourceTime;
  private long bytes;

  DecodedReply(Batch reply) {
    sourceTime = reply.sourceTime().getValue();

    // The events of one updateMany share an object.
    Map<Write, Write> distinct = new HashMap<>();
    reply
        .changes()
        .forEachRemaining(event -> {
          Write write = new Write(event.namespace(), InputChanges.written(event));
          events.add(event);
          writes.add(distinct.computeIfAbsent(write, it -> it));
          bytes += event.event().raw().length();
        });
  }

  List<Change.Streamed> events() {
    return events;
  }

  Write write(int indexOfEvent) {
    return writes.get(indexOfEvent);
  }

  /** How old its last event was when MongoDB sent it. The reply must have an event. */
  Duration lag() {
    return Duration.ofSeconds(
        ClusterTime.seconds(sourceTime)
            - ClusterTime.seconds(events.getLast().event().clusterTime()));
  }

  long bytes() {
    return bytes;
  }
}
