package dev.millrace.cli.verify;

import static dev.millrace.progress.Wording.counted;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.internal.log.Remark;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.progress.Terminal;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Differing;
import dev.millrace.verify.Findings;
import dev.millrace.verify.MissingValueReport;
import dev.millrace.verify.RowId;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.BsonValue;
import tools.jackson.databind.json.JsonMapper;

/** Presents the findings of a verification as text, JSON and exit code. */
public final class VerifyReport implements Report {
  static final int MAX_EXAMPLES = 10;
  private static final int MAX_KEY_LENGTH = 100;

  private final String pipeline;
  private final String noun;
  private final Findings found;
  private final long begunNanos;
  private long repaired;

  public VerifyReport(String pipeline, Findings found, long begunNanos) {
    this(pipeline, "collection", found, begunNanos);
  }

  VerifyReport(String pipeline, String noun, Findings found, long begunNanos) {
    this.noun = noun;
    this.pipeline = pipeline;
    this.found = found;
    this.begunNanos = begunNanos;
  }

  Findings found() {
    return found;
  }

  @Override
  public Map<RowId, BsonValue> toRepair() {
    Map<RowId, BsonValue> rows = new LinkedHashMap<>();
    found.differing().forEach((row, it) -> rows.put(row, it.id()));
    return rows;
  }

  void repaired(long rows) {
    repaired = rows;
  }

  /** Prints some keys for each kind of difference, but never the content of documents. */
  public void examples(PrintStream err) {
    for (Difference how : Difference.values()) {
      found.differing().entrySet().stream()
          .filter(row -> row.getValue().how() == how)
          .limit(MAX_EXAMPLES)
          .forEach(row ->
              err.printf(
                  "%-9s %s %s%n",
                  how.name().toLowerCase(Locale.ROOT),
                  row.getKey().namespace(),
                  abbreviated(row.getKey().key())));
    }
    new NoticePrinter(err).print(reservations(found, noun));
  }

  /** Lists the reasons why the target may differ from the source, other than repairable rows. */
  static List<Remark> reservations(Findings found, String noun) {
    List<String> lines = new ArrayList<>(Differing.advice(found.differing().values()));
    if (found.undelivered() > 0) {
      lines.add(
          "%,d rows are not delivered yet, because the pipeline is not running"
              .formatted(found.undelivered()));
    }
    if (found.unsettled() > 0) {
      lines.add(
          "%,d rows could not be compared: they changed all the time (try a longer --wait), their table is behind, or their _id cannot be queried"
              .formatted(found.unsettled()));
    }
    if (found.deadLetters() > 0) {
      lines.add(
          "%,d rows differ because the target rejected their documents: see `millrace deadletters list`"
              .formatted(found.deadLetters()));
    }
    if (found.leftOut() > 0) {
      lines.add(counted(found.leftOut(), noun) + " could not be compared: see `millrace status`");
    }
    if (!found.complete()) {
      lines.add(
          "too many rows differ, so the comparison stopped: take a new snapshot with `millrace snapshot`");
    }
    return Stream.concat(
            lines.stream().map(Remark::plain),
            new MissingValueReport(found.missingValues()).remarks().stream())
        .toList();
  }

  static String abbreviated(String key) {
    return key.length() <= MAX_KEY_LENGTH ? key : key.substring(0, MAX_KEY_LENGTH) + "…";
  }

  @Override
  public int print(Console console) {
    if (exitCode() == ExitCode.OK && found.collections() == 0) {
      console.printJson(json());
      throw Failure.fatal(
          "MR-VERIFY-NOTHING",
          "MongoDB has no collection of this pipeline to compare: check the names with `millrace check`");
    }
    printResult(console, Terminal.isStderr());
    return exitCode();
  }

  /**
   * Prints the result as JSON on stdout, and as a sentence on stderr. A person at a terminal sees
   * the sentence last. Otherwise the JSON is last, because a script may merge both streams and
   * parse the last line.
   *
   * @param terminal whether stderr is a terminal
   */
  void printResult(Console console, boolean terminal) {
    if (terminal) {
      console.printJson(json());
      new NoticePrinter(console.err()).print(List.of(Remark.plain(sentence())));
    } else {
      console.err().println(sentence());
      console.printJson(json());
    }
  }

  /**
   * Calls the target equal only if nothing speaks against that. The exit code is less strict: it is
   * also 0 with dead letters, undelivered changes and missing values.
   */
  private String sentence() {
    List<String> clauses = new ArrayList<>();
    long remaining = found.differing().size() - repaired;
    if (repaired > 0) {
      clauses.add(rows(repaired, "was repaired", "were repaired"));
    }
    if (remaining > 0) {
      String still = repaired > 0 ? "still " : "";
      clauses.add(rows(remaining, still + "differs", still + "differ"));
    }
    if (found.deadLetters() > 0) {
      clauses.add(rows(found.deadLetters(), "has a dead letter", "have dead letters"));
    }
    if (found.undelivered() > 0) {
      clauses.add(rows(found.undelivered(), "is", "are") + " not delivered yet");
    }
    if (!new MissingValueReport(found.missingValues()).entries().isEmpty()) {
      clauses.add("some values do not fit their type in the target");
    }
    if (!found.isDecided()) {
      clauses.add("the comparison is incomplete");
    } else if (clauses.isEmpty()) {
      clauses.add("the target equals the source");
    } else if (remaining == 0) {
      clauses.add("nothing else differs");
    }
    String last = clauses.removeLast();
    return "Compared %s in %s: %s."
        .formatted(
            counted(found.documents(), "document"),
            counted(found.collections(), noun),
            clauses.isEmpty() ? last : String.join(", ", clauses) + ", and " + last);
  }

  private static String rows(long count, String singular, String plural) {
    return counted(count, "row") + " " + (count == 1 ? singular : plural);
  }

  @Override
  public String json() {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("pipeline", pipeline);
    line.put("collections", found.collections());
    line.put("left_out", found.leftOut());
    line.put("documents", found.documents());
    line.put("missing", found.count(Difference.MISSING));
    line.put("different", found.count(Difference.DIFFERENT));
    line.put("extra", found.count(Difference.EXTRA));
    line.put("dead_letters", found.deadLetters());
    line.put("undelivered", found.undelivered());
    line.put("unsettled", found.unsettled());
    line.put("repaired", repaired);
    line.put("missing_values", new MissingValueReport(found.missingValues()).entries());
    line.put("seconds", secondsSince(begunNanos));
    line.put("cluster_time", ClusterTime.text(found.time()));
    return JsonMapper.shared().writeValueAsString(line);
  }

  static double secondsSince(long begunNanos) {
    return Math.round((System.nanoTime() - begunNanos) / 1e8) / 10.0;
  }

  int exitCode() {
    if (repaired < found.differing().size()) {
      return ExitCode.FAILED;
    }
    return found.isDecided() ? ExitCode.OK : ExitCode.UNREACHABLE;
  }
}
