package dev.millrace.sink.internal;

import dev.millrace.model.Namespace;
import java.util.Map;

/** A sink that can tell how long the writes to each table take. */
public interface TimedSink {
  /** The fraction of the recent time that each collection's writes have taken. Thread-safe. */
  Map<Namespace, Double> tableShares();
}
