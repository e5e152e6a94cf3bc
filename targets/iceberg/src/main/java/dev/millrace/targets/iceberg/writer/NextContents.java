package dev.millrace.targets.iceberg.writer;

import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.CommitPoints;
import dev.millrace.writer.batch.StoredSuspensions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The bookkeeping of the next commit. It is in memory, because the state table has all of it. */
final class NextContents {
  private final DeadLetters deadLetters = new DeadLetters();
  private final Suspended suspensions = new Suspended();
  private final Bookkeeping<Map<DeadLetterId, Contents.Rejected>, RuntimeException> books =
      new Bookkeeping<>(suspensions, deadLetters, new LastCommitPoint());
  private @Nullable CommitPoint commitPoint;

  private static final class Suspended
      extends StoredSuspensions<Map<DeadLetterId, Contents.Rejected>, RuntimeException> {
    @Override
    protected void store(
        Map<DeadLetterId, Contents.Rejected> unused, Namespace name, @Nullable Suspension it) {}
  }

  private final class LastCommitPoint
      extends CommitPoints<Map<DeadLetterId, Contents.Rejected>, RuntimeException> {
    @Override
    protected void store(
        Map<DeadLetterId, Contents.Rejected> unused, CommitPoint point, long deadLetters) {
      commitPoint = point;
    }

    @Override
    protected void markInconsistent(Map<DeadLetterId, Contents.Rejected> unused, String reason) {
      if (commitPoint != null && commitPoint.consistent()) {
        commitPoint = new CommitPoint(commitPoint.time(), false, reason, commitPoint.excluded());
      }
    }
  }

  Bookkeeping<Map<DeadLetterId, Contents.Rejected>, RuntimeException> books() {
    return books;
  }

  DeadLetters letters() {
    return deadLetters;
  }

  void continueFrom(Contents stored) {
    deadLetters.continueFrom(stored.deadLetters());
    commitPoint = stored.commitPoint();
    suspensions.restore(
        stored.suspended().stream()
            .collect(
                Collectors.toMap(
                    Contents.Suspended::collection,
                    it ->
                        new Suspensions.Suspension(
                            Reason.decode(it.reason()), it.time(), it.bookmark()))));
  }

  Contents with(List<Contents.Entry> tables, String tableNames) {
    List<Contents.Suspended> suspended = new ArrayList<>();
    suspensions
        .all()
        .forEach((name, it) ->
            suspended.add(
                new Contents.Suspended(name, it.reason().encoded(), it.time(), it.bookmark())));
    return new Contents(
        tables, suspended, List.copyOf(deadLetters.open().values()), commitPoint, tableNames);
  }
}
