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
   * Joins two counts of missing values. That of the tables includes older rows, but a table does
   * not store why a value is missing. The pipeline knows the causes, but only of the rows that it
   * has written.
   *
   * @param ofThisRun the pipeline's count, which also stands for a table that cannot count
   */
  static ColumnGaps read(
      TableView tables,
      Set<Namespace> collections,
      Map<Namespace, Map<MissingField, Long>> ofThisRun) {
    MissingValues missing = new MissingValues();
    ofThisRun.forEach(missing::addAll);
    tables
        .countMissingValues(collections)
        .forEach((name, ofTable) -> {
          Map<MissingField, Long> ofPipeline = missing.of(name);
          if (!addsNothing(ofTable, ofPipeline)) {
            missing.forget(name);
            ofTable.forEach(
                (field, count) -> missing.add(name, withKnownCause(field, ofPipeline), count));
          }
        });
    return new ColumnGaps(missing.counts(), new TreeMap<>(tables.droppedColumns(collections)));
  }

  /** Whether the table knows no cause, and has the same number as the pipeline for each field. */
  private static boolean addsNothing(
      Map<MissingField, Long> ofTable, Map<MissingField, Long> ofPipeline) {
    return ofTable.keySet().stream().noneMatch(ColumnGaps::hasCause)
        && MissingValues.byField(ofTable).equals(MissingValues.byField(ofPipeline));
  }

  /** A table that does not know the cause reports {@code OTHER_TYPE}. */
  private static boolean hasCause(MissingField ofTable) {
    return ofTable.cause() != Cause.OTHER_TYPE;
  }

  /**
   * {@code OTHER_TYPE} makes Millrace advise another type for the column. So it stays only if the
   * pipeline has seen that cause, and otherwise becomes {@code UNKNOWN_TYPE}.
   */
  private static MissingField withKnownCause(
      MissingField ofTable, Map<MissingField, Long> ofPipeline) {
    // The pipeline's count has a placeholder for a name that looks like data.
    MissingField asCounted = ofTable.at(MissingValues.shown(ofTable.path()));
    return hasCause(ofTable) || ofPipeline.containsKey(asCounted)
        ? ofTable
        : Cause.UNKNOWN_TYPE.in(ofTable.path());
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
