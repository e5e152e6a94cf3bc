package dev.millrace.targets.iceberg.table;

import dev.millrace.internal.log.Phrase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateSchema;

/**
 * Takes columns away from their fields, within a transaction. Iceberg cannot drop a column that the
 * {@link Arrangement} uses, so such a column is renamed to {@code NAME_replaced_ID}. When its field
 * has a new column, which can be in a later commit, the arrangement moves there.
 */
public final class RetiredColumns {
  private final Transaction transaction;
  private final Table table;

  /**
   * A renamed column that waits for the next column of its field.
   *
   * @param name the one that it had
   * @param keepsValues whether it stays afterwards, because kept rows have values only there
   */
  public record Retired(int id, String field, String name, boolean keepsValues) {}

  /** The value of {@link TableLabel#RETIRED}. */
  public record Label(List<Retired> columns) {}

  public RetiredColumns(Transaction transaction) {
    this.transaction = transaction;
    this.table = transaction.table();
  }

  /** Frees the names of these columns. The caller updates {@link TableLabel#COLUMNS}. */
  public void retire(List<RowFormat.Column> columns) {
    retire(columns, false);
  }

  /** As above, but the columns can stay for their values. */
  void retire(List<RowFormat.Column> columns, boolean keepsValues) {
    if (columns.isEmpty()) {
      return;
    }
    List<Retired> waiting = new ArrayList<>(waiting());
    UpdateSchema update = transaction.updateSchema();
    for (RowFormat.Column column : columns) {
      String name = table.schema().findColumnName(column.id());
      boolean isUsed = isUsed(column.id());
      if (isUsed) {
        waiting.add(new Retired(column.id(), column.field(), name, keepsValues));
      }
      if (isUsed || keepsValues) {
        update.renameColumn(name, retiredName(name, column.id()));
      } else {
        update.deleteColumn(name);
      }
    }
    update.commit();
    store(waiting);
  }

  /** As {@link #retire}, but a sort order does not keep the clear values of these fields. */
  void retirePrivate(List<RowFormat.Column> columns) {
    for (RowFormat.Column column : columns) {
      if (Arrangement.sortOrderUses(table, column.id())) {
        Arrangement.stopSortingBy(table, column.id());
        Arrangement.warn(
            table,
            Phrase.of(
                "is no longer sorted by column {column}, because its field is private and Millrace replaces the column",
                table.schema().findColumnName(column.id())),
            "To sort by the concealed values, set the sort order again after the snapshot");
      }
    }
    retire(columns);
  }

  static String retiredName(String name, int id) {
    return name + "_replaced_" + id;
  }

  /** Call it after new columns have been added to the schema and to {@link TableLabel#COLUMNS}. */
  void moveToSuccessors() {
    List<Retired> waiting = waiting();
    if (!waiting.isEmpty()) {
      store(moveToSuccessors(waiting));
    }
  }

  /**
   * Moves the arrangement from renamed columns to the present ones of their fields, and drops the
   * renamed ones that nothing needs any more.
   *
   * @return those whose fields have no column yet
   */
  List<Retired> moveToSuccessors(List<Retired> retired) {
    RowFormat format = new RowFormat(table);
    Map<String, Integer> idsByField = new HashMap<>();
    format.columns().stream()
        .filter(format::exists)
        .forEach(it -> idsByField.put(it.field(), it.id()));
    Map<Integer, Integer> successors = new HashMap<>();
    List<Retired> waiting = new ArrayList<>();
    for (Retired column : retired) {
      Integer successor = idsByField.get(column.field());
      if (table.schema().findField(column.id()) == null) {
        // Another program has dropped it meanwhile.
        continue;
      }
      if (successor == null) {
        waiting.add(column);
      } else {
        successors.put(column.id(), successor);
        warnIfNameIsTaken(column, table.schema().findColumnName(successor));
      }
    }
    Arrangement.move(table, successors);
    List<Retired> unused =
        retired.stream()
            .filter(it -> successors.containsKey(it.id()) && !it.keepsValues() && !isUsed(it.id()))
            .toList();
    if (!unused.isEmpty()) {
      UpdateSchema drops = transaction.updateSchema();
      unused.forEach(it -> drops.deleteColumn(table.schema().findColumnName(it.id())));
      drops.commit();
    }
    return waiting;
  }

  private void warnIfNameIsTaken(Retired column, String successor) {
    if (successor.startsWith(column.name())
        && Arrangement.hasPartitionNamed(table, column.name())) {
      Arrangement.warn(
          table,
          Phrase.of(
              "has a new column for field {field}. It is named {column}, because Iceberg reserves the name {} for a partition",
              column.field(),
              successor,
              column.name()),
          "Use the new name in your queries");
    }
  }

  private boolean isUsed(int id) {
    return Arrangement.partitionsUse(table, id) || Arrangement.sortOrderUses(table, id);
  }

  private List<Retired> waiting() {
    String stored = TableLabel.RETIRED.of(table);
    return stored.isEmpty()
        ? List.of()
        : StoredJson.read(stored, Label.class, table.name()).columns();
  }

  private void store(List<Retired> waiting) {
    if (waiting.equals(waiting())) {
      return;
    }
    String key = TableLabel.RETIRED.key();
    if (waiting.isEmpty()) {
      transaction.updateProperties().remove(key).commit();
    } else {
      transaction.updateProperties().set(key, StoredJson.write(new Label(waiting))).commit();
    }
  }
}
