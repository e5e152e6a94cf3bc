package dev.millrace.sink.parts;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.util.Map;

/** Counts the values that a sink's typed columns lack. Thread-safe; no method may block. */
public interface ColumnCounts {
  /** The number of values that did not fit their columns since the sink was opened. */
  long mismatches();

  /**
   * The number of values that documents have but the target's columns lack, by collection and
   * field. A target that cannot count its rows cheaply reports those that it has written since it
   * was opened.
   *
   * @see dev.millrace.table.MissingValues
   */
  Map<Namespace, Map<MissingField, Long>> missingValues();
}
