package dev.millrace.cli.copy;

import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.ColumnAdvice;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;

/** The columns that a copy has retyped, and those that need a command for that. */
record CopiedTypes(List<TypeNotice> notices) {
  /** Leaves out the retypes of earlier runs, which a repeated copy would report for a day. */
  static CopiedTypes since(Instant began, List<TypeNotice> all) {
    return new CopiedTypes(
        all.stream()
            .filter(
                it -> !(it instanceof TypeNotice.Changed changed && changed.time().isBefore(began)))
            .toList());
  }

  boolean needsCommand() {
    return notices.stream().anyMatch(TypeNotice.Needed.class::isInstance);
  }

  /** Removes the warnings that {@link #print} repeats, or that a retype has made untrue. */
  void removeCovered(List<Remark> warnings) {
    for (TypeNotice notice : notices) {

      Phrase advice = ColumnAdvice.phrase(notice.collection(), notice.field());
      warnings.removeIf(it -> it.advice().includes(advice));
    }
  }

  void print(PrintStream out) {
    if (notices.isEmpty()) {
      return;
    }
    out.println();
    new NoticePrinter(out)
        .print(notices.stream().map(it -> Warning.from(it.finding()).message()).toList());
    out.println();
  }
}
