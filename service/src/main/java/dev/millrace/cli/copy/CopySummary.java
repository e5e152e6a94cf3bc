package dev.millrace.cli.copy;

import dev.millrace.cli.common.Advice;
import dev.millrace.cli.common.Table;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.engine.CollectionActivity;
import dev.millrace.engine.CopyView;
import dev.millrace.internal.advice.Messages;
import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.progress.Wording;
import dev.millrace.sink.parts.FollowedDefinitions;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What one run of a pipeline has copied, and what the target lacks.
 *
 * @param before the stored snapshot progress before the run
 * @param after the same after the run
 */
record CopySummary(
    PipelineConfig pipeline,
    CopyView view,
    CopyState before,
    CopyState after,
    Map<Namespace, CollectionActivity> activity,
    Map<Namespace, Rejected> rejected,
    ColumnGaps columns,
    CopiedTypes types,
    FollowedDefinitions.Report definitions) {

  /** The dead letters of one collection. */
  record Rejected(long count, DeadLetter example) {
    Rejected plus(Rejected more) {
      return new Rejected(count + more.count, example);
    }
  }

  /** Prints a table for each pipeline, and one result for all. */
  static void print(List<CopySummary> all, Duration took, Advice advice, PrintStream out) {
    long documents = 0;
    long changes = 0;
    for (CopySummary it : all) {
      advice.about(it.pipeline.name());
      it.printTable(out);
      documents += it.view.collections().stream().mapToLong(it::documents).sum();
      changes += it.view.collections().stream().mapToLong(it::changes).sum();
    }
    List<String> skipped =
        all.stream()
            .flatMap(it ->
                it.view.collections().stream()
                    .filter(it::isSkippedView)
                    .map(view -> it.nameOf(view.namespace())))
            .toList();
    if (!skipped.isEmpty()) {
      out.println(SkippedViews.summary(skipped));
    }
    out.printf(
        Locale.ROOT,
        "Copied %s and %s in %.1f s.%s%n",
        Wording.counted(documents, "document"),
        Wording.counted(changes, "change"),
        took.toMillis() / 1000.0,
        verdict(all));
  }

  private static String verdict(List<CopySummary> all) {
    if (all.stream().anyMatch(it -> !it.columns.isEmpty())) {
      return " Some columns are incomplete.";
    }
    if (all.stream().anyMatch(it -> it.types.needsCommand())) {
      return " Some columns need another type.";
    }
    if (all.stream().anyMatch(it -> !it.definitions.isComplete())) {
      return " The target lacks some indexes, options or views.";
    }
    return all.stream().allMatch(it -> it.gaps().isEmpty()) ? " The target is up to date." : "";
  }

  private boolean isSkippedView(CopyView.Collection it) {
    return it.status() == CollectionCopy.Status.NOT_COPYABLE
        && it.reason().is(Reason.Kind.VIEW)
        && !definitions.views().contains(it.namespace());
  }

  private String nameOf(Namespace collection) {
    return pipeline.source().database().isPresent()
        ? collection.collection()
        : collection.toString();
  }

  private void printTable(PrintStream out) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of(pipeline.source().noun(), "documents", "changes", "result"));
    Map<Namespace, List<String>> byName = new TreeMap<>();
    before
        .collections()
        .forEach((name, copy) -> {
          if (copy.status() == CollectionCopy.Status.DONE || isLeftByScans(copy)) {
            byName.put(name, List.of(nameOf(name), "", "", whyAbsent(name)));
          }
        });
    view.collections().stream()
        .filter(it -> !isSkippedView(it))
        .forEach(it -> byName.put(it.namespace(), row(it)));
    rows.addAll(byName.values());
    Table.print(rows, out);
    types.print(out);
    columns.print(out);
    printAwaitingCutover(out);
  }

  private void printAwaitingCutover(PrintStream out) {
    if (definitions.awaitingCutover().isEmpty()) {
      return;
    }
    out.println("These wait for a cut-over, which ends the copying for good:");
    definitions
        .awaitingCutover()
        .forEach((name, what) -> out.printf("  %s: %s%n", nameOf(name), String.join(", ", what)));
    out.println(
        "To replace the source with the target, stop all writers and run `millrace cutover`.");
  }

  /** A time series or view stays in the summary, because only --scan keeps its table current. */
  private static boolean isLeftByScans(CollectionCopy copy) {
    return copy.status() == CollectionCopy.Status.LEFT
        && ClusterTime.isOfScan(copy.generation().since());
  }

  private String whyAbsent(Namespace name) {
    CollectionCopy now = after.collections().get(name);
    return now != null && now.status() == CollectionCopy.Status.LEFT
        ? "left out: its data stays in the target"
        : "dropped or renamed in the source";
  }

  private List<String> row(CopyView.Collection it) {
    String name = nameOf(it.namespace());
    if (definitions.views().contains(it.namespace())) {
      return List.of(name, "", "", "created as a view");
    }
    if (it.status() == CollectionCopy.Status.NOT_COPYABLE) {
      return List.of(name, "", "", "skipped: " + it.reason());
    }
    return List.of(
        name,
        "%9s".formatted(Wording.number(documents(it))),
        "%7s".formatted(Wording.number(changes(it))),
        resultOf(it));
  }

  private String resultOf(CopyView.Collection it) {
    if (gapOf(it).isPresent()) {
      return "INCOMPLETE";
    }
    // Mark a collection that $out or a rename has replaced, because its counts omit the documents
    // that arrived under its former name.
    long since = after.since(it.namespace());
    boolean isNew =
        before.active() && before.since(it.namespace()) != since && !ClusterTime.isOfScan(since);
    return (isNew ? "complete (new or replaced)" : "complete") + columns.remark(it.namespace());
  }

  /** Counts the documents that this run has copied, without those of an earlier run. */
  private long documents(CopyView.Collection it) {
    CollectionCopy earlier = before.collections().get(it.namespace());
    CollectionCopy now = after.collections().get(it.namespace());
    return earlier != null && now != null && earlier.generation().equals(now.generation())
        ? Math.max(0, it.copied() - earlier.copied())
        : it.copied();
  }

  private long changes(CopyView.Collection it) {
    CollectionActivity its = activity.get(it.namespace());
    return its == null ? 0 : its.changes();
  }

  /** One line for each collection that has not arrived completely. */
  List<Remark> gaps() {
    List<Remark> gaps = new ArrayList<>();
    for (CopyView.Collection each : view.collections()) {
      gapOf(each)
          .ifPresent(gap -> gaps.add(Remark.of("{collection}: {}", nameOf(each.namespace()), gap)));
    }
    view.edits()
        .removed()
        .forEach(name ->
            gaps.add(Remark.of("{collection}: {}", name, Messages.COLLECTION_REMOVED.text())));
    return gaps;
  }

  private Optional<Phrase> gapOf(CopyView.Collection it) {
    if (it.reason().is(Reason.Kind.PRIVATE_HELD)) {
      return Optional.of(
          Phrase.of(
              "{}, which is --as-written here. If you correct a field in --mask, --hash or --omit, also give its old spelling to --reveal",
              Phrase.about(it.namespace(), it.reason().toString())));
    }
    if (it.status().isPending() || it.suspended()) {
      return Optional.of(
          Phrase.about(
              it.namespace(),
              it.paused() ? Messages.SNAPSHOT_PAUSED.text() : it.reason().toString()));
    }
    return Optional.ofNullable(rejected.get(it.namespace()))
        .map(its ->
            Phrase.of(
                "the target rejected {}, such as _id {id}: {}: {}",
                Phrase.counted(its.count(), "document"),
                its.example().id(),
                its.example().code(),
                Phrase.about(it.namespace(), its.example().reason())))
        .or(() -> it.sharedIdsAdvice().map(advice -> Phrase.about(it.namespace(), advice)));
  }
}
