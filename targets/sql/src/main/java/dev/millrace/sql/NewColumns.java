package dev.millrace.sql;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.RowKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the fields that a table has no column for yet, and chooses their columns. */
final class NewColumns {
  /** More than any table has room for. */
  private static final int MOST = 2_000;

  private static final int HASH_DIGITS = 8;

  /** Names that a table with columns has, or may come to have. */
  private static final Set<String> OWN =
      Set.of(
          "id", "document", "version", "deleted_at", TableShape.CHANGED_AT, TableShape.MISMATCHES);

  private final Dialect dialect;
  private final FieldRules rules;
  private final String prefix;

  /**
   * @param prefix comes before the path of a field where the rules name it: of the array, with a
   *     dot, in a child table
   */
  NewColumns(Dialect dialect, FieldRules rules, String prefix) {
    this.dialect = dialect;
    this.rules = rules;
    this.prefix = prefix;
  }

  /**
   * The fields of these rows that are not known, with the types of their first values. Of more than
   * {@value #MOST}, some.
   */
  static Map<String, ColumnType> fields(Collection<List<Cell>> rows, Set<String> known) {
    Map<String, ColumnType> types = new LinkedHashMap<>();
    List<String> order = new ArrayList<>();
    FieldMemory isKnown = new FieldMemory(field -> known.contains(field) ? 1 : 0);
    for (List<Cell> row : rows) {
      String before = null;
      for (int i = 0; i < row.size(); i++) {
        if (types.size() > MOST) {
          break;
        }
        Cell cell = row.get(i);
        if (isKnown.of(cell, i) == 0) {
          if (types.putIfAbsent(cell.field(), cell.type()) == null) {
            // Beside the field that it follows in its document, also where others had none.
            order.add(before == null ? 0 : order.indexOf(before) + 1, cell.field());
          }
          before = cell.field();
        }
      }
    }
    Map<String, ColumnType> ordered = new LinkedHashMap<>();
    order.forEach(field -> ordered.put(field, types.get(field)));
    return ordered;
  }

  /**
   * Leaves out those that a table has no room for.
   *
   * @param columns how many it has
   * @param most that it may have
   * @return whether there are any
   */
  static boolean limit(Map<String, ColumnType> fields, int columns, int most) {
    int room = Math.max(0, most - columns);
    boolean exceeds = fields.size() > room;
    if (exceeds) {
      fields.keySet().removeAll(List.copyOf(fields.keySet()).subList(room, fields.size()));
    }
    return exceeds;
  }

  /**
   * Their columns.
   *
   * @param present the names of the columns that the table has
   */
  List<FieldColumn> columns(Map<String, ColumnType> fields, Collection<String> present) {
    Set<String> taken = new HashSet<>(OWN);
    taken.addAll(present);
    List<FieldColumn> columns = new ArrayList<>();
    fields.forEach((field, type) -> {
      String name = name(field, taken);
      taken.add(name);
      columns.add(new FieldColumn(field, name, rules.type(prefix + field, type)));
    });
    return columns;
  }

  private boolean isTaken(String name, Set<String> taken) {
    return dialect.columnValues().isReserved(name)
        || taken.contains(name)
        || taken.stream().anyMatch(other -> dialect.isSameName(name, other));
  }

  private String name(String field, Set<String> taken) {
    String wanted = rules.columnName(field, prefix);
    String name = dialect.fitting(wanted);
    if (isTaken(name, taken) && !wanted.isEmpty()) {
      // Such as id: easier to type than a hash.
      name = dialect.fitting(wanted + "_");
    }
    for (int digits = HASH_DIGITS; isTaken(name, taken); digits++) {
      name = dialect.fitting(wanted + "_" + RowKey.sha256(field).substring(0, digits));
    }
    return name;
  }
}
