package dev.millrace.cli.status;

import dev.millrace.cli.common.Table;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.NamePattern;
import dev.millrace.progress.Wording;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Prints the snapshot progress of a running pipeline, and how its collections differ from the local
 * configuration.
 */
final class SnapshotStatus {
  private static final String RELOAD = "`millrace reload` applies the file";

  private final MillraceConfig config;
  private final PrintStream out;

  SnapshotStatus(MillraceConfig config, PrintStream out) {
    this.config = config;
    this.out = out;
  }

  /** Prints nothing if there is neither a snapshot nor a difference. */
  void print(JsonNode pipeline) {
    List<String> lines = new ArrayList<>();
    JsonNode copy = pipeline.path("copy");
    if (copy.path("active").asBoolean(false)) {
      lines.addAll(commitPointLines(copy));
    }
    long left = copy.path("history_left_seconds").asLong(-1);
    if (left >= 0) {
      lines.add("MongoDB's oplog still contains the resume position for " + Wording.time(left));
    }
    lines.addAll(differences(pipeline));
    List<List<String>> rows = rows(copy.path("collections"));
    if (lines.isEmpty() && rows.size() == 1) {
      return;
    }
    out.println();
    out.println("pipeline " + pipeline.path("name").asString(""));
    if (rows.size() > 1) {
      Table.print(rows, out);
    }
    lines.forEach(out::println);
  }

  private static List<List<String>> rows(JsonNode collections) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("COLLECTION", "SNAPSHOT", "ROWS", "RANGES", "DETAIL"));
    for (JsonNode one : collections.values()) {
      String status =
          one.path("suspended").asBoolean(false)
              ? "suspended"
              : one.path("status").asString("").replace('_', ' ');
      rows.add(
          List.of(
              one.path("name").asString(""),
              one.path("paused").asBoolean(false) ? status + ", paused" : status,
              copied(one),
              Wording.ranges(one.path("ranges_complete").asInt(0), one.path("ranges").asInt(0)),
              one.path("reason").asString("")));
    }
    return rows;
  }

  /** Formats the row count, with the estimated total while the snapshot is pending. */
  private static String copied(JsonNode one) {
    boolean pending = one.path("status").asString("").matches("pending|unreadable");
    return Wording.snapshotRows(
        one.path("copied").asLong(0), one.path("estimated").asLong(-1), pending);
  }

  private static List<String> commitPointLines(JsonNode copy) {
    List<String> lines = new ArrayList<>();
    JsonNode commit = copy.path("commit");
    String time = commit.path("time").asString("");
    String why = commit.path("reason").asString("");
    lines.add(
        time.isEmpty()
            ? "no commit point yet"
            : "commit point "
                + time
                + (commit.path("consistent").asBoolean(false)
                    ? ", consistent"
                    : ", no longer consistent" + (why.isEmpty() ? "" : ": " + why)));
    String waiting = copy.path("waiting_for").asString("");
    if (!waiting.isEmpty()) {
      lines.add("the next commit point waits for " + waiting);
    }
    List<String> excluded = texts(commit.path("excluded"));
    if (!excluded.isEmpty()) {
      lines.add("commit points do not include " + String.join(", ", excluded));
    }
    return lines;
  }

  private List<String> differences(JsonNode pipeline) {
    List<String> lines = new ArrayList<>();
    Optional<PipelineConfig> configured =
        config.pipelines().stream()
            .filter(p -> p.name().equals(pipeline.path("name").asString("")))
            .findFirst();
    JsonNode edits = pipeline.path("copy").path("edits");
    if (configured.isPresent()) {
      List<String> patterns = configured.get().source().patterns();
      Predicate<String> inFile =
          name ->
              (patterns.isEmpty() || NamePattern.matchesAny(patterns, name))
                  && !configured.get().source().excludes(name);
      addDifference(
          "added while running", edits.path("added"), inFile.negate(), "not in the file", lines);
      addDifference(
          "removed while running", edits.path("removed"), inFile, "still in the file", lines);
      String follows = configured.get().source().summary();
      if (!follows.equals(pipeline.path("source").asString(follows))) {
        lines.add("the file has changed to %s; %s".formatted(follows, RELOAD));
      }
    }
    List<String> paused = texts(edits.path("paused"));
    if (!paused.isEmpty()) {
      String all = paused.contains("*") ? "all collections" : String.join(", ", paused);
      lines.add("paused: " + all + " (`millrace resume` continues)");
    }
    return lines;
  }

  private static void addDifference(
      String what, JsonNode names, Predicate<String> differs, String how, List<String> lines) {
    List<String> selected = texts(names).stream().filter(differs).toList();
    if (!selected.isEmpty()) {
      lines.add("%s: %s (%s; %s)".formatted(what, String.join(", ", selected), how, RELOAD));
    }
  }

  private static List<String> texts(JsonNode list) {
    return list.values().stream().map(node -> node.asString("")).toList();
  }
}
