package dev.millrace.http;

import dev.millrace.api.SnapshotInfo;
import dev.millrace.checkpoint.internal.age.TableAge;
import dev.millrace.engine.CopyView;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Describes the progress of snapshots for the API. */
final class CopyViews {
  private CopyViews() {}

  /**
   * @param collections whether to list the individual collections
   */
  static SnapshotInfo of(PipelineHandle pipeline, boolean collections, Disclosure shown) {
    CopyView copy = pipeline.copy();
    return new SnapshotInfo(
        copy.active(),
        copy.listed(),
        collections ? collections(copy, pipeline.metrics().ages(), shown) : List.of(),
        Optional.of(summary(copy.collections(), !pipeline.isCopyUnknown())),
        Optional.of(commit(copy.commit())),
        shown.waitingFor(copy.waitingFor()),
        Optional.of(edits(copy.edits())),
        Views.known(pipeline.metrics().historyLeftSeconds()),
        progress(copy));
  }

  /** Complete snapshots count too, or the progress would fall each time that one ends. */
  private static Optional<SnapshotInfo.Progress> progress(CopyView copy) {
    List<CopyView.Collection> all =
        copy.collections().stream()
            .filter(it -> !it.suspended())
            .filter(it -> it.status() == Status.PENDING || it.status() == Status.DONE)
            .toList();
    List<CopyView.Collection> pending =
        all.stream().filter(it -> it.status() == Status.PENDING).toList();
    if (pending.isEmpty()) {
      return Optional.empty();
    }
    long remaining =
        pending.stream().mapToLong(it -> Math.max(0, it.estimated() - it.copied())).sum();
    return Optional.of(
        new SnapshotInfo.Progress(
            all.size(),
            all.size() - pending.size(),
            all.stream().mapToLong(CopyView.Collection::copied).sum(),
            pending.stream().anyMatch(it -> it.estimated() < 0)
                ? Optional.empty()
                : Optional.of(remaining),
            pending.stream().allMatch(CopyView.Collection::paused)));
  }

  private static List<SnapshotInfo.Collection> collections(
      CopyView copy, Map<Namespace, TableAge> ages, Disclosure shown) {
    return copy.collections().stream()
        .map(it -> collection(it, ages.getOrDefault(it.namespace(), TableAge.UNKNOWN), shown))
        .toList();
  }

  private static SnapshotInfo.Summary summary(List<CopyView.Collection> all, boolean isKnown) {
    Function<Predicate<CopyView.Collection>, Optional<Long>> count =
        which -> isKnown ? Optional.of(all.stream().filter(which).count()) : Optional.empty();
    return new SnapshotInfo.Summary(
        count.apply(any -> true),
        count.apply(it -> it.status() == Status.PENDING),
        count.apply(CopyView.Collection::suspended));
  }

  static SnapshotInfo.Collection withoutSnapshot(String name) {
    return new SnapshotInfo.Collection(
        name,
        "none",
        "",
        0,
        Optional.empty(),
        0,
        0,
        0,
        false,
        false,
        Optional.empty(),
        Optional.empty());
  }

  static SnapshotInfo.Collection collection(
      CopyView.Collection collection, TableAge age, Disclosure shown) {
    return new SnapshotInfo.Collection(
        collection.namespace().toString(),
        SnapshotInfo.Collection.word(collection.status()),
        shown.reason(collection),
        collection.copied(),
        Views.known(collection.estimated()),
        collection.ranges(),
        collection.rangesComplete(),
        collection.reading(),
        collection.paused(),
        collection.suspended(),
        age.completeUpTo(),
        Views.known(age.seconds()));
  }

  private static SnapshotInfo.Commit commit(CommitPoint commit) {
    Optional<Long> time = Optional.of(commit.time()).filter(it -> it != ClusterTime.NONE);
    return new SnapshotInfo.Commit(
        time.map(ClusterTime::iso),
        time.map(ClusterTime::text),
        commit.consistent(),
        commit.reason(),
        commit.excluded());
  }

  private static SnapshotInfo.Edits edits(CopyState.Edits edits) {
    return new SnapshotInfo.Edits(
        List.copyOf(edits.added()), List.copyOf(edits.removed()), List.copyOf(edits.paused()));
  }
}
