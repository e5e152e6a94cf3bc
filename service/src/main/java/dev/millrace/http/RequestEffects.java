package dev.millrace.http;

import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.model.Namespace;
import dev.millrace.progress.Wording;
import dev.millrace.sink.internal.KeptRows;
import java.util.Collection;
import java.util.List;

/** Says what a stored request does to a pipeline's target, and what it does not do. */
record RequestEffects(CopyView copy, KeptRows kept) {
  private static final String PROGRESS = "`millrace status` shows the progress";

  String of(CopyRequest request) {
    String names = request.names().isEmpty() ? "all collections" : listed(request.names());
    return switch (request) {
      case CopyRequest.Add add ->
          "added %s: the target gets a snapshot and all later changes; %s%s. Edit the file too, because a reload that changes the pipeline's collections discards this change"
              .formatted(names, PROGRESS, unlessPaused(request, true));
      case CopyRequest.Remove remove ->
          "removed %s: the rows stay in the target, and get no more changes. Edit the file too, because a reload that changes the pipeline's collections discards this change"
              .formatted(names);
      case CopyRequest.Pause pause ->
          "paused the snapshots of %s until you run `millrace resume`%s. Changes are still written to the target: to stop those too, run `millrace stop`"
              .formatted(
                  names, pending(request) == 0 ? "; none is running, so only later ones wait" : "");
      case CopyRequest.Resume resume ->
          pending(request) == 0
              ? "the snapshots of %s are not paused any more; none is waiting".formatted(names)
              : "resumed the snapshots of %s; %s".formatted(names, PROGRESS);
      case CopyRequest.Again again ->
          "requested a new snapshot of %s; %s%s. %s"
              .formatted(names, PROGRESS, unlessPaused(request, false), removedRows(again));
      case CopyRequest.Renew renew ->
          "read %s of %s again, and delivered the result to the target"
              .formatted(Wording.counted(renew.ids().size(), "document"), renew.namespace());
      case CopyRequest.Reload reload -> "the collections of the file apply again";
    };
  }

  /** A request has each collection with and without its database, and the user gave one of them. */
  private static String listed(List<String> names) {
    return String.join(
        ", ",
        names.stream()
            .filter(name -> names.stream().noneMatch(other -> other.endsWith("." + name)))
            .toList());
  }

  private String removedRows(CopyRequest.Again again) {
    if (!kept.any()) {
      return "At its end, Millrace deletes the rows whose documents no longer exist";
    }
    return (again.keepsRows()
            ? "The rows that the settings keep (%s) stay; only `millrace snapshot --overwrite` deletes them"
            : "The snapshot will DELETE the rows that the settings keep (%s)")
        .formatted(kept.settings());
  }

  /**
   * @param isNew whether the pipeline has not listed the request's collections yet
   */
  private String unlessPaused(CopyRequest request, boolean isNew) {
    boolean waits =
        copy.edits().paused().contains("*")
            || (isNew
                ? request.names().stream().anyMatch(copy.edits().paused()::contains)
                : copy.collections().stream()
                    .filter(it -> covers(request.names(), it.namespace()))
                    .anyMatch(it -> isNamed(copy.edits().paused(), it.namespace())));
    return waits ? ". A paused snapshot waits until you run `millrace resume`" : "";
  }

  private long pending(CopyRequest request) {
    return copy.collections().stream()
        .filter(it -> it.status().isPending() && covers(request.names(), it.namespace()))
        .count();
  }

  private static boolean covers(List<String> names, Namespace collection) {
    return names.isEmpty() || isNamed(names, collection);
  }

  private static boolean isNamed(Collection<String> names, Namespace collection) {
    return names.contains(collection.collection()) || names.contains(collection.toString());
  }
}
