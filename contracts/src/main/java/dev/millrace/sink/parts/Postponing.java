package dev.millrace.sink.parts;

import dev.millrace.model.Finding;
import java.util.List;

/** The part of a sink that completes changes of tables, such as new columns, after their batch. */
@FunctionalInterface
public interface Postponing {
  /**
   * Returns a warning for each table that is blocked, and {@link Finding#ok} for each whose change
   * is under way. Thread-safe; must not block.
   */
  List<Finding> postponedChanges();
}
