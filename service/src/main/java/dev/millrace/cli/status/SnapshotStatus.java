package dev.millrace.cli.status;

import dev.millrace.api.PipelineInfo;
import dev.millrace.api.SnapshotInfo;
import dev.millrace.cli.status.SnapshotTable.Pipeline;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.NamePattern;
import dev.millrace.progress.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Prints the snapshot progress of a running pipeline, and how its collections differ from the local
 * configuration.
 */
final class SnapshotStatus {
  private final MillraceConfig config;
  private final Listing listing;

  SnapshotStatus(MillraceConfig config, Listing listing) {
    this.config = config;
    this.listing = listing;
  }

  /** Prints nothing if there is neither a snapshot nor a difference. */
  void print(PipelineInfo pipeline, SnapshotInfo copy) {
    List<String> lines = new ArrayList<>();
    if (copy.active()) {
      copy.commit().ifPresent(commit -> lines.addAll(commitPointLines(commit, copy.waitingFor())));
    }
    copy.historyLeftSeconds()
        .map(left -> "MongoDB's oplog still contains the resume position for " + Wording.time(left))
        .ifPresent(lines::add);
    copy.edits().ifPresent(edits -> lines.addAll(differences(pipeline, edits)));
    pipeline.views().stream()
        .filter(it -> it.method().equals("whole"))
        .forEach(it -> lines.add("view %s is read %s".formatted(it.name(), it.description())));
    if (lines.isEmpty() && copy.collections().isEmpty()) {
      return;
    }
    listing.out().printf("%npipeline %s%n", pipeline.name());
    Pipeline state = pipeline.state().equals("running") ? Pipeline.RUNNING : Pipeline.NOT_RUNNING;
    new SnapshotTable(listing, state).print(copy.collections());
    lines.forEach(listing.out()::println);
  }

  private String joined(List<String> names) {
    return String.join(", ", listing.few(names));
  }

  /** Empty if no name is selected. */
  private Optional<String> joined(List<String> names, Predicate<String> isSelected) {
    List<String> selected = names.stream().filter(isSelected).toList();
    return selected.isEmpty() ? Optional.empty() : Optional.of(joined(selected));
  }

  private List<String> commitPointLines(SnapshotInfo.Commit commit, String waiting) {
    List<String> lines = new ArrayList<>();
    String why = commit.reason().isEmpty() ? "" : ": " + commit.reason();
    String state = commit.consistent() ? ", consistent" : ", no longer consistent" + why;
    lines.add(commit.time().map(it -> "commit point " + it + state).orElse("no commit point yet"));
    if (!waiting.isEmpty()) {
      lines.add("the next commit point waits for " + waiting);
    }
    if (!commit.excluded().isEmpty()) {
      lines.add("commit points do not include " + joined(commit.excluded()));
    }
    return lines;
  }

  private List<String> differences(PipelineInfo pipeline, SnapshotInfo.Edits edits) {
    List<String> lines = new ArrayList<>();
    Optional<PipelineConfig> configured =
        config.pipelines().stream().filter(p -> p.name().equals(pipeline.name())).findFirst();
    if (configured.isPresent()) {
      List<String> patterns = configured.get().source().patterns();
      Predicate<String> inFile =
          name ->
              (patterns.isEmpty() || NamePattern.matchesAny(patterns, name))
                  && !configured.get().source().excludes(name);
      joined(edits.added(), inFile.negate())
          .map(
              "added while running: %s (not in the file; `millrace collections remove NAME` undoes that)"
                  ::formatted)
          .ifPresent(lines::add);
      joined(edits.removed(), inFile)
          .map(
              "removed while running: %s (still in the file; `millrace collections add NAME` undoes that)"
                  ::formatted)
          .ifPresent(lines::add);
      String follows = configured.get().source().summary();
      if (!pipeline.source().isEmpty() && !pipeline.source().equals(follows)) {
        lines.add(
            "the file has changed to %s; `millrace reload` applies the file".formatted(follows));
      }
    }
    List<String> paused = edits.paused();
    if (!paused.isEmpty()) {
      String all = paused.contains("*") ? "all collections" : joined(paused);
      lines.add("paused: " + all + " (`millrace resume` continues)");
    }
    return lines;
  }
}
