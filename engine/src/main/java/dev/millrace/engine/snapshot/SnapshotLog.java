package dev.millrace.engine.snapshot;

import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the size and the end of each snapshot, and the collections that cannot be replicated. */
public final class SnapshotLog {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLog.class);

  private final String pipeline;
  private final String scope;
  private final String noun;
  private final Predicate<Namespace> isFiltered;
  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final List<Snapshot> running = new ArrayList<>();
  private final Set<Namespace> announced = new HashSet<>();

  /**
   * The running snapshots that have read a document. Their row counts cannot show this, because
   * those omit rows that an event superseded.
   */
  private final Set<Namespace> withDocuments = new HashSet<>();

  /** Whether an earlier start completed every snapshot, and this one has begun none. */
  private boolean wasComplete;

  private boolean hasListed;

  /**
   * Collections whose snapshots began together. They share log lines, because there can be
   * thousands.
   */
  private record Snapshot(List<Namespace> collections, long sinceNanos, boolean isResumed) {
    String subject(String noun) {
      return collections.size() == 1
          ? collections.getFirst().toString()
          : count(collections.size(), noun);
    }
  }

  /**
   * @param scope the database and the collections that the pipeline follows, for messages
   */
  public SnapshotLog(
      String pipeline,
      String scope,
      boolean hasViews,
      Predicate<Namespace> isFiltered,
      SnapshotContext context) {
    this.pipeline = pipeline;
    this.scope = scope;
    this.noun = hasViews ? "view" : "collection";
    this.isFiltered = isFiltered;
    this.context = context;
    this.progress = context.progress();
    this.wasComplete = progress.isConsistent();
  }

  /**
   * Logs the collections in a start's first listing that cannot be replicated. Views that are
   * created later are reported from their events.
   */
  void listed(Listing listing) {
    if (hasListed) {
      return;
    }
    hasListed = true;
    if (listing.collections().isEmpty()) {
      Warning.of(
              "MR-SOURCE-ABSENT",
              "pipeline {} has nothing to deliver{}, because MongoDB has no collection that matches {}",
              pipeline,
              endsAfterSnapshot() ? "" : " yet",
              scope)
          .advice(
              "Check the names of the database and the collections: `millrace check` suggests similar ones")
          .log(SnapshotLog.class);
    }
    List<Namespace> views = new ArrayList<>();
    new TreeMap<>(listing.collections())
        .forEach((name, entry) -> {
          if (entry.equals(Entry.NotCopyable.ABSENT)) {
            Warning.of(
                    "MR-SOURCE-ABSENT",
                    "the snapshot of pipeline {} leaves out {collection}, because MongoDB has no such collection",
                    pipeline,
                    name)
                .advice(
                    "Check its name{}", endsAfterSnapshot() ? "" : ", unless it is created later")
                .log(SnapshotLog.class);
          } else if (entry instanceof Entry.NotCopyable(Reason reason)
              && reason.is(Reason.Kind.VIEW)) {
            views.add(name);
          } else if (entry instanceof Entry.NotCopyable(Reason reason)
              && !(reason.is(Reason.Kind.NAMED_VIEW) && context.sink().copiesViews())) {
            Warning.of(
                    "MR-SOURCE-NO-STREAM",
                    "pipeline {} leaves out {collection} ({})",
                    pipeline,
                    name,
                    reason)
                .log(SnapshotLog.class);
          }
        });
    if (!views.isEmpty() && !context.sink().copiesViews()) {
      // This is no warning, because a view has no documents of its own.
      CodedLog.info(
          LOG, "MR-SOURCE-NO-STREAM", "{}", SkippedViews.leftOut("pipeline " + pipeline, views));
    }
  }

  /**
   * Logs the snapshots that have ended or begun since the last call.
   *
   * @param delivered the progress that the target has acknowledged
   */
  void advance(CopyState delivered) {
    for (var snapshots = running.iterator(); snapshots.hasNext(); ) {
      Snapshot snapshot = snapshots.next();
      if (snapshot.collections().reversed().stream().allMatch(this::isOver)) {
        snapshots.remove();
        snapshot.collections().forEach(announced::remove);
        logEnd(snapshot, delivered);
      }
    }
    List<CollectionSnapshot> begun = new ArrayList<>();
    for (CollectionSnapshot each : progress.pending()) {
      // Log the start of a snapshot only once the collection has a UUID. Before that, no listing
      // has found it, so its size is unknown.
      if (each.copy().uuid() != null && announced.add(each.namespace)) {
        begun.add(each);
      }
    }
    if (!begun.isEmpty()) {
      begin(begun);
    }
  }

  /** Call it after each chunk. After the last one, it warns if the filter has matched nothing. */
  void read(CollectionSnapshot it, int documents) {
    if (documents > 0 || it.copy().copied() > 0) {
      withDocuments.add(it.namespace);
    }
    if (!it.hasEmittedAllRows()) {
      return;
    }
    boolean isEmpty = !withDocuments.remove(it.namespace);
    if (isEmpty && it.copy().estimated() > 0 && isFiltered.test(it.namespace)) {
      Warning.of(
              "MR-FILTER-EMPTY",
              "the target of pipeline {} gets no document of {collection}, because the filter matches none of about {count}",
              pipeline,
              it.namespace,
              count(it.copy().estimated(), "document"))
          .advice(
              "Check its paths and the types of its values. If it is meant for other collections, move it to `source.per_collection`")
          .log(SnapshotLog.class);
    }
  }

  /** Call it when a pipeline that only takes a snapshot ends. */
  void finished(CopyState delivered) {
    advance(delivered);
    if (wasComplete) {
      Warning.of(
              "MR-SNAPSHOT-SKIPPED",
              "the target of pipeline {} may be out of date: this run copied nothing, because an earlier run completed the snapshot",
              pipeline)
          .advice(
              "To deliver the changes since then, set `snapshot: initial`, or use `millrace copy`")
          .log(SnapshotLog.class);
    }
  }

  private boolean endsAfterSnapshot() {
    return context.plan().snapshot() == CopyPlan.Snapshot.ONLY;
  }

  /**
   * Whether to log the end of a snapshot. That waits for the target's acknowledgement, because
   * users query the target as soon as they see the line.
   */
  private boolean isOver(Namespace name) {
    CollectionSnapshot it = progress.find(name);
    return progress.redefinedAt(name) == 0
        && (it == null || (!it.copy().isPending() && context.suspended().reason(name).isEmpty()));
  }

  private void begin(List<CollectionSnapshot> begun) {
    List<CollectionCopy> copies = begun.stream().map(CollectionSnapshot::copy).toList();
    long copied = copies.stream().mapToLong(CollectionCopy::copied).sum();
    long estimated = copies.stream().mapToLong(it -> Math.max(0, it.estimated())).sum();
    Snapshot snapshot =
        new Snapshot(
            begun.stream().map(it -> it.namespace).toList(),
            context.nanoClock().getAsLong(),
            copied > 0);
    running.add(snapshot);
    wasComplete = false;
    LOG.info(
        "pipeline {}: snapshot of {} {}: {} in total",
        pipeline,
        snapshot.subject(noun),
        snapshot.isResumed() ? "resumes after " + count(copied, "document") : "begins",
        copies.stream().anyMatch(it -> it.estimated() < 0)
            ? "an unknown number of documents"
            : "about " + count(estimated, "document"));
  }

  private void logEnd(Snapshot snapshot, CopyState delivered) {
    long documents = 0;
    int cancelled = 0;
    for (Namespace name : snapshot.collections()) {
      CollectionCopy copy = delivered.collections().get(name);
      if (copy != null && copy.status() == CollectionCopy.Status.DONE) {
        documents += copy.copied();
      } else {
        cancelled++;
      }
    }
    double seconds = (context.nanoClock().getAsLong() - snapshot.sinceNanos()) / 1e9;
    LOG.info(
        "pipeline {}: snapshot of {} {}: {}{}{}",
        pipeline,
        snapshot.subject(noun),
        cancelled == snapshot.collections().size() ? "is cancelled" : "is complete",
        count(documents, "document"),
        snapshot.isResumed() ? "" : String.format(Locale.ROOT, " in %,.1f s", seconds),
        cancelled == 0
            ? ""
            : "; %s dropped or renamed meanwhile".formatted(count(cancelled, noun)));
  }

  private static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
