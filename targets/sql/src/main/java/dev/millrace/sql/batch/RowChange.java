package dev.millrace.sql.batch;

import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * One row of a batch.
 *
 * @param isRenewed whether it is a refresh: the document was read again, and replaces the stored
 *     row even if that has a newer version
 * @param isRetried whether it is the automatic retry of a dead letter
 */
record RowChange(Namespace collection, String id, Row row, boolean isRenewed, boolean isRetried) {
  boolean isDelete() {
    return row instanceof Row.Gone;
  }

  boolean replaces(String version) {
    return isRenewed || row.version().compareTo(version) >= 0;
  }

  static Map<Namespace, List<RowChange>> byCollection(Collection<RowChange> changes) {
    return changes.stream()
        .collect(
            Collectors.groupingBy(RowChange::collection, LinkedHashMap::new, Collectors.toList()));
  }

  static List<String> ids(Collection<RowChange> changes) {
    return changes.stream().map(RowChange::id).toList();
  }

  /** Leaves out the row, whose hash would read all of its fields. */
  @Override
  public int hashCode() {
    return Objects.hash(collection, id);
  }
}
