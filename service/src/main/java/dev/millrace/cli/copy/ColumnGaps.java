package dev.millrace.cli.copy;

import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.health.RemarkGroup;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingPart;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableView;
import dev.millrace.verify.MissingValueReport;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What a query of the target's columns misses, although the rows have arrived. */
record ColumnGaps(
    Map<Namespace, Map<MissingField, Long>> missingValues,
    Map<Namespace, List<MissingPart>> droppedColumns) {
  /**
   * @param ofThisRun the missing values that the pipeline has counted. It may not know older rows
   */
  static ColumnGaps read(
      TableView tables,
      Set<Namespace> collections,
      Map<Namespace, Map<MissingField, Long>> ofThisRun) {
    MissingValues missing = new MissingValues();
    ofThisRun.forEach(missing::addAll);
    tables
        .countMissingValues(collections)
        .forEach((name, counts) -> {
          Map<MissingField, Long> own = missing.of(name);
          // If both agree, the pipeline's counts also show which values have the right type.
          if (!agree(counts, own)) {
            missing.forget(name);
            counts.forEach((field, count) -> missing.add(name, confirmed(field, own), count));
          }
        });
    return new ColumnGaps(missing.counts(), new TreeMap<>(tables.droppedColumns(collections)));
  }

  private static boolean agree(Map<MissingField, Long> ofTarget, Map<MissingField, Long> own) {
    return ofTarget.keySet().stream().allMatch(it -> it.cause() == Cause.OTHER_TYPE)
        && MissingValues.byField(ofTarget).equals(MissingValues.byField(own));
  }

  /**
   * A table does not store why a value is missing, so its counts have {@code OTHER_TYPE} for all
   * fields. That cause is unknown, unless the pipeline has seen it too.
   */
  private static MissingField confirmed(MissingField field, Map<MissingField, Long> own) {
    return field.cause() != Cause.OTHER_TYPE
            || own.containsKey(field.at(MissingValues.shown(field.path())))
        ? field
        : Cause.UNKNOWN_TYPE.in(field.path());
  }

  boolean isEmpty() {
    return missingValues.isEmpty() && droppedColumns.isEmpty();
  }

  /** The words that follow "complete" in a collection's line. */
  String remark(Namespace collection) {
    if (droppedColumns.containsKey(collection)) {
      return ", but a column was dropped";
    }
    return missingValues.containsKey(collection) ? ", but columns lack values" : "";
  }

  /** Removes the warnings whose advice {@link #print} gives. */
  void removeCovered(List<Remark> warnings) {
    missingValues.forEach((name, fields) ->
        fields.keySet().stream()
            .map(field -> ColumnAdvice.phrase(name, field))
            .forEach(advice -> warnings.removeIf(it -> it.advice().includes(advice))));
  }

  void print(PrintStream out) {
    if (isEmpty()) {
      return;
    }
    List<Remark> dropped = new ArrayList<>();
    droppedColumns.forEach((name, parts) ->
        parts.forEach(it ->
            dropped.add(
                Remark.of(
                    "{collection}: {}",
                    name,
                    Phrase.about(name, it.advice().orElse(it.name() + " is missing"))
                        .naming("column", it.name())))));
    NoticePrinter printer = new NoticePrinter(out);
    out.println();
    printer.printBriefly(
        RemarkGroup.of(new MissingValueReport(missingValues).remarks()), "`millrace verify`");
    printer.print(dropped);
    out.println();
  }
}
