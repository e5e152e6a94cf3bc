package dev.millrace.sql;

import dev.millrace.removal.internal.RemovableTarget;
import dev.millrace.targets.TransactionalTarget;
import dev.millrace.writer.TargetWithColumns;
import java.util.Map;
import java.util.Set;

/** A SQL database as a target. */
public interface SqlTarget extends TargetWithColumns, TransactionalTarget, RemovableTarget {
  @Override
  default Map<String, Set<String>> namedCollections() {
    return Map.of("sink.collections", tables().columns().rules().named().keySet());
  }

  @Override
  default boolean keepsHistory() {
    return tables().columns().rules().hasHistory();
  }
}
