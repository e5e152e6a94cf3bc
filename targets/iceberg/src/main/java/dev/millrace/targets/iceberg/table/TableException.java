package dev.millrace.targets.iceberg.table;

import org.apache.iceberg.Table;

/** One table cannot be written, or needs a new snapshot. The message has the remedy. */
public final class TableException extends RuntimeException {
  public static final String CODE = "MR-ICEBERG-TABLE";

  public TableException(String message) {
    super(message);
  }

  public static TableException missing(String table) {
    return new TableException(
        "another program dropped, renamed or replaced table %s, so it needs a new snapshot"
            .formatted(table));
  }

  public static TableException changed(String table) {
    return new TableException(
        "another program rolled back table %s or changed its rows, so it needs a new snapshot"
            .formatted(table));
  }

  public static TableException foreign(String table) {
    return new TableException(
        "table %s exists, and this pipeline did not create it. Rename or drop it, or set another `sink.table` or `sink.namespace`"
            .formatted(table));
  }

  /**
   * As {@link #foreign(String)}, and names the pipeline that owns the table, if there is another.
   */
  public static TableException foreign(String name, Table table, String ownPipeline) {
    if (TableLabel.PIPELINE.of(table).equals(ownPipeline)
        && TableLabel.NAME.of(table).equals(name)
        && TableLabel.hasLostCollection(table)) {
      return new TableException(
          "table %s was emptied when its collection was dropped, and another program has given it rows since. Millrace does not overwrite them. Rename or drop the table, or delete its rows"
              .formatted(name));
    }
    return TableLabel.otherOwner(name, table, ownPipeline)
        .map(owner ->
            new TableException(
                "table %s belongs to pipeline %s. To keep both, set another `sink.table` or `sink.namespace`, or exclude the collection. To take the table over, add --overwrite to `start`, `run` or `copy` once. That DELETES its rows and history, unless this pipeline keeps rows of deleted documents"
                    .formatted(name, owner)))
        .orElseGet(() -> foreign(name));
  }
}
