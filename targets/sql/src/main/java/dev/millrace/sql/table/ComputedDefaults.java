package dev.millrace.sql.table;

import dev.millrace.sql.database.RowWriter;
import dev.millrace.table.Cell;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.RowCells;
import dev.millrace.writer.columns.TableShape;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes a table that has declared columns with computed defaults, such as {@code now()}. A row
 * whose document lacks such a field goes by a statement without its column. So a new row gets the
 * default, and an existing row keeps its value.
 */
final class ComputedDefaults implements RowWriter {
  private final TableShape shape;
  private final Writers writers;
  private final Set<String> fields;
  private final RowWriter complete;

  /** The writers without some columns, by the fields of these. */
  private final Map<Set<String>, RowWriter> partial = new HashMap<>();

  /** Opens the writer for a table's columns. */
  @FunctionalInterface
  interface Writers {
    RowWriter of(TableShape shape) throws SQLException;
  }

  private ComputedDefaults(TableShape shape, Writers writers, Set<String> fields)
      throws SQLException {
    this.shape = shape;
    this.writers = writers;
    this.fields = fields;
    this.complete = writers.of(shape);
  }

  /**
   * Returns the writer for any table.
   *
   * @param defaulted the columns to leave out for a document without their field
   */
  static RowWriter writer(TableShape shape, List<FieldColumn> defaulted, Writers writers)
      throws SQLException {
    Set<String> fields = defaulted.stream().map(FieldColumn::field).collect(Collectors.toSet());
    return fields.isEmpty() ? writers.of(shape) : new ComputedDefaults(shape, writers, fields);
  }

  @Override
  public void write(Map<String, Row> rows) throws SQLException {
    for (Map.Entry<Set<String>, Map<String, Row>> group : byAbsentFields(rows).entrySet()) {
      without(group.getKey()).write(group.getValue());
      if (!group.getKey().isEmpty()) {
        // The caller asks only one converter for the values that did not fit.
        RowCells.of(group.getValue().values()).forEach(values()::of);
      }
    }
  }

  @Override
  public Set<String> unchanged(Map<String, Row.Put> rows) throws SQLException {
    Set<String> unchanged = new HashSet<>();
    for (Map.Entry<Set<String>, Map<String, Row.Put>> group : byAbsentFields(rows).entrySet()) {
      unchanged.addAll(without(group.getKey()).unchanged(group.getValue()));
    }
    return unchanged;
  }

  private <R extends Row> Map<Set<String>, Map<String, R>> byAbsentFields(Map<String, R> rows) {
    Map<Set<String>, Map<String, R>> groups = new LinkedHashMap<>();
    rows.forEach((id, row) -> {
      Set<String> absent = new HashSet<>();
      for (List<Cell> cells : RowCells.of(List.of(row))) {
        absent.addAll(fields);
        cells.forEach(it -> absent.remove(it.field()));
      }
      groups.computeIfAbsent(absent, any -> new LinkedHashMap<>()).put(id, row);
    });
    return groups;
  }

  private RowWriter without(Set<String> absent) throws SQLException {
    RowWriter writer = absent.isEmpty() ? complete : partial.get(absent);
    if (writer == null) {
      writer =
          writers.of(
              new TableShape(
                  shape.name(),
                  shape.columns(),
                  shape.softDeletes(),
                  shape
                      .fields()
                      .map(all -> all.stream().filter(it -> !absent.contains(it.field())).toList()),
                  shape.waiting(),
                  shape.storesRest()));
      partial.put(absent, writer);
    }
    return writer;
  }

  @Override
  public FieldValues values() {
    return complete.values();
  }

  @Override
  public void close() throws SQLException {
    for (RowWriter each : partial.values()) {
      each.close();
    }
    complete.close();
  }
}
