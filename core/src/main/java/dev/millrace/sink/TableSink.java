package dev.millrace.sink;

import dev.millrace.internal.Unlisted;
import dev.millrace.model.Namespace;
import java.util.Set;

/** A sink that stores the current state of each document, rather than a log of changes. */
@Unlisted
public interface TableSink extends Sink {
  /**
   * Returns the collections of which the target may have rows, including rows of other writers.
   * Called after {@link #fence} if no snapshot progress is stored. The snapshots of these
   * collections then remove rows whose documents no longer exist.
   */
  @Override
  Set<Namespace> collections();
}
