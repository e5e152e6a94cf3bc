package dev.millrace.cli.status;

import dev.millrace.api.AuditInfo;
import dev.millrace.cli.status.Listing.Attention;
import dev.millrace.cli.status.Listing.Row;
import dev.millrace.health.RemarkGroup;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Prints the audit result for each collection of a running pipeline. */
final class AuditStatus {
  private AuditStatus() {}

  static void print(String name, AuditInfo audit, Listing listing) {
    PrintStream out = listing.out();
    out.println();
    out.println("audit of pipeline %s: %s".formatted(name, audit.summary()));
    List<Row> rows = new ArrayList<>();
    List<Remark> notes = new ArrayList<>(List.of(Remark.plain(audit.error())));
    for (AuditInfo.Collection one : audit.collections().orElse(List.of())) {
      rows.add(new Row(List.of(one.name(), one.summary()), one.verdict(), attention(one)));
      if (!one.detail().isEmpty()) {
        notes.add(
            Remark.of(
                "{collection}: {}",
                one.name(),
                Phrase.of("{}", one.detail()).naming("collection", one.name())));
      }
    }
    notes.removeIf(it -> it.fact().isEmpty());
    listing.printCollections(List.of("COLLECTION", "AUDIT"), rows);
    listing.printNotices(RemarkGroup.of(notes));
    if (audit.verdict().equals("different")) {
      out.println(
          "the web page lists the rows that differ; `millrace verify %s --repair -f FILE` repairs %s"
              .formatted(
                  name, notes.isEmpty() ? "them" : "those that the lines above do not explain"));
    }
  }

  private static Attention attention(AuditInfo.Collection one) {
    return switch (one.verdict()) {
      case "equal", "unchecked", "incomplete" ->
          one.missingValueCount() > 0 ? Attention.REMARK : Attention.NONE;
      case "undecided" -> Attention.REMARK;
      default -> Attention.PROBLEM;
    };
  }
}
