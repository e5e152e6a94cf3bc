package dev.millrace.cli.verify;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.model.ClusterTime;
import dev.millrace.progress.Terminal;
import dev.millrace.progress.TerminalText;
import dev.millrace.progress.Wording;
import dev.millrace.verify.DocumentFinding;
import dev.millrace.verify.DocumentFinding.Found;
import dev.millrace.verify.DocumentFindings;
import dev.millrace.verify.DocumentState;
import dev.millrace.verify.MissingValueReport;
import dev.millrace.verify.RowId;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonBinarySubType;
import org.bson.BsonValue;
import tools.jackson.databind.json.JsonMapper;

/** Presents the findings for single documents as text, JSON and exit code. */
final class DocumentReport implements Report {
  private final String pipeline;
  private final String noun;
  private final DocumentFindings found;
  private final long begunNanos;

  /** What has become of each document that was sent again. */
  private final Map<RowId, DocumentFinding> afterRepair = new HashMap<>();

  DocumentReport(String pipeline, String noun, DocumentFindings found, long begunNanos) {
    this.pipeline = pipeline;
    this.noun = noun;
    this.found = found;
    this.begunNanos = begunNanos;
  }

  @Override
  public Map<RowId, BsonValue> toRepair() {
    Map<RowId, BsonValue> rows = new LinkedHashMap<>();
    found.documents().stream()
        .filter(it -> it.state().needsRepair())
        .flatMap(it -> it.found().stream())
        .forEach(it -> rows.put(it.row(), it.id()));
    return rows;
  }

  /** Records the result of the repair, for which {@code compare} looks at a document again. */
  void repaired(BiFunction<String, Found, DocumentFinding> compare) {
    for (DocumentFinding each : found.documents()) {
      each.found()
          .filter(any -> each.state().needsRepair())
          .ifPresent(
              it -> afterRepair.computeIfAbsent(it.row(), any -> compare.apply(each.asked(), it)));
    }
  }

  private Optional<DocumentFinding> afterRepair(DocumentFinding finding) {
    return finding.found().map(it -> afterRepair.get(it.row()));
  }

  private boolean isRepaired(DocumentFinding finding) {
    return afterRepair(finding).filter(it -> it.state().isCorrect()).isPresent();
  }

  /** As in {@link VerifyReport#printResult}, a person sees the text last, and a script the JSON. */
  @Override
  public int print(Console console) {
    if (Terminal.isStderr()) {
      console.printJson(json());
      printText(console.err());
    } else {
      printText(console.err());
      console.printJson(json());
    }
    return exitCode();
  }

  private void printText(PrintStream err) {
    for (DocumentFinding each : found.documents()) {
      err.println(TerminalText.printable(subject(each) + ": " + description(each)));
      afterRepair(each)
          .map(it ->
              it.state().isCorrect()
                  ? "  repaired; " + description(it)
                  : "  sent again, but NOT repaired; " + description(it))
          .ifPresent(line -> err.println(TerminalText.printable(line)));
    }
    new NoticePrinter(err).print(new MissingValueReport(found.missingValues()).remarks());
    // A replay would delete a dead letter whose document no longer exists.
    if (afterRepair.isEmpty()
        && count(it -> it.state() == DocumentState.DEAD_LETTER && it.found().isPresent()) > 0) {
      err.println(
          "When the cause is fixed, `millrace deadletters replay --all` retries dead letters.");
    }
    if (afterRepair.isEmpty() && count(it -> it.state().isDifference()) > 0) {
      err.println(
          found.count(DocumentState.EXTRA) > 0
              ? "Add --repair to send documents again, and to DELETE the rows that have no document."
              : "Add --repair to send documents again.");
    }
  }

  private String subject(DocumentFinding finding) {
    String id = finding.asked().isBlank() ? '"' + finding.asked() + '"' : finding.asked();
    return finding
        .found()
        .map(it -> "%s %s (%s)".formatted(it.row().namespace(), id, type(it.id())))
        .orElseGet(() ->
            "%s in %s of pipeline %s"
                .formatted(id, Wording.counted(found.collections(), noun), pipeline));
  }

  private static String description(DocumentFinding finding) {
    String state =
        switch (finding.state()) {
          case EQUAL -> "equal";
          case MISSING, EXTRA -> "differs";
          case DIFFERENT ->
              finding.fields().isEmpty()
                  ? "differs"
                  : "differs in " + String.join(", ", finding.fields());
          case KEPT -> "kept";
          case DEAD_LETTER -> "dead letter";
          case UNDELIVERED, BEHIND -> "on its way";
          case EXCLUDED -> "excluded";
          case ABSENT -> "does not exist";
          case UNSETTLED -> "not compared";
        };
    String reason =
        Stream.of(
                finding.deadLetter().map(it -> it.code() + ": " + it.reason()).orElse(""),
                finding.reason())
            .filter(it -> !it.isEmpty())
            .collect(Collectors.joining("; "));
    String advice = finding.state() == DocumentState.BEHIND ? "; see `millrace status`" : "";
    return state + (reason.isEmpty() ? "" : ": " + reason) + advice;
  }

  /** Tells apart the meanings that one spelling can have. */
  private static String type(BsonValue id) {
    return switch (id.getBsonType()) {
      case OBJECT_ID -> "ObjectId";
      case STRING, SYMBOL -> "text";
      case INT32, INT64, DOUBLE, DECIMAL128 -> "number";
      case BINARY -> binaryType(id.asBinary().getType());
      case DATE_TIME -> "date";
      default -> id.getBsonType().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    };
  }

  private static String binaryType(byte subtype) {
    if (subtype == BsonBinarySubType.UUID_STANDARD.getValue()) {
      return "UUID";
    }
    return subtype == BsonBinarySubType.UUID_LEGACY.getValue() ? "legacy UUID" : "binary";
  }

  /** Returns one line with the keys of {@link VerifyReport#json}, and the list {@code ids}. */
  @Override
  public String json() {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("pipeline", pipeline);
    line.put("collections", found.collections());
    line.put("left_out", 0);
    line.put("documents", count(it -> it.found().isPresent()));
    line.put("missing", found.count(DocumentState.MISSING));
    line.put("different", found.count(DocumentState.DIFFERENT));
    line.put("extra", found.count(DocumentState.EXTRA));
    line.put("dead_letters", found.count(DocumentState.DEAD_LETTER));
    line.put("undelivered", found.count(DocumentState.UNDELIVERED));
    line.put("unsettled", unsettled());
    line.put("repaired", count(this::isRepaired));
    line.put("missing_values", new MissingValueReport(found.missingValues()).entries());
    line.put("seconds", VerifyReport.secondsSince(begunNanos));
    line.put("cluster_time", ClusterTime.text(found.time()));
    line.put("ids", found.documents().stream().map(this::entry).toList());
    return JsonMapper.shared().writeValueAsString(line);
  }

  private Map<String, Object> entry(DocumentFinding finding) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("asked", finding.asked());
    finding
        .found()
        .ifPresent(it -> {
          entry.put("collection", it.row().namespace().toString());
          entry.put("id", it.row().key());
          entry.put("type", type(it.id()));
        });
    entry.putAll(result(finding));
    afterRepair(finding).ifPresent(it -> entry.put("after_repair", result(it)));
    return entry;
  }

  private static Map<String, Object> result(DocumentFinding finding) {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("state", finding.state().name().toLowerCase(Locale.ROOT));
    result.put("reason", finding.deadLetter().map(it -> it.reason()).orElse(finding.reason()));
    finding.deadLetter().ifPresent(it -> result.put("code", it.code()));
    result.put("fields", finding.fields());
    return result;
  }

  private long count(Predicate<DocumentFinding> which) {
    return found.documents().stream().filter(which).count();
  }

  private long unsettled() {
    return found.count(DocumentState.UNSETTLED) + found.count(DocumentState.BEHIND);
  }

  /** A dead letter is no difference, unless the user has asked for its repair. */
  private int exitCode() {
    long failed =
        count(it -> (it.state().isDifference() || afterRepair(it).isPresent()) && !isRepaired(it));
    if (failed > 0) {
      return ExitCode.FAILED;
    }
    return unsettled() > 0 ? ExitCode.UNREACHABLE : ExitCode.OK;
  }
}
