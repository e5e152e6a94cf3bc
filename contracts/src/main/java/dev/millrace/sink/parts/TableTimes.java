package dev.millrace.sink.parts;

import dev.millrace.model.Namespace;
import java.util.Map;

/** Tells how long the writes to each table take. */
@FunctionalInterface
public interface TableTimes {
  /** The fraction of the recent time that each collection's writes have taken. Thread-safe. */
  Map<Namespace, Double> tableShares();
}
