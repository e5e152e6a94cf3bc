package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TypeSurvey;
import dev.millrace.targets.crate.values.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Prepares the untyped columns of a native table for their first values. A converted or replaced
 * table has such columns for fields that had only nulls or empty arrays, because queries fail
 * without them. If the server chose their types, a date would get a {@code BIGINT}.
 */
final class UntypedColumns {
  /** The server infers these types from the first value, and keeps the older empty arrays. */
  private static final Set<Column.Type> INFERRED_RIGHTLY =
      Set.of(Column.Type.TEXT, Column.Type.BOOLEAN, Column.Type.DOUBLE);

  private final CrateClient client;
  private final CrateTable table;

  UntypedColumns(CrateClient client, CrateTable table) {
    this.client = client;
    this.table = table;
  }

  /**
   * Lets {@link NewColumns} declare the types of the survey's values.
   *
   * @param pending a document that the caller writes afterwards
   * @return the dropped arrays, whose empty values older rows then have only in {@code data_misfit}
   */
  List<List<String>> prepareFor(TypeSurvey survey, Document pending) {
    List<List<String>> dropped = new ArrayList<>();
    List<List<String>> arraysOfObjects = new ArrayList<>();
    for (List<String> path : in(List.of(), table.data())) {
      Column old = table.data().at(path).orElseThrow();
      Column next = survey.at(path).column(/* hasNumeric= */ true).orElse(null);
      boolean staysArray =
          next != null && old.dimensions() > 0 && next.dimensions() == old.dimensions();
      if (next == null || (staysArray && INFERRED_RIGHTLY.contains(next.type()))) {
        continue;
      }
      if (staysArray && next.type() == Column.Type.DYNAMIC) {
        arraysOfObjects.add(path);
      } else if ((!staysArray || old.isProvisionalArray())
          && NewColumns.tryToDrop(client, table, path)) {
        dropped.add(path);
      }
    }
    List<List<String>> emptied =
        dropped.stream().filter(it -> table.data().at(it).orElseThrow().dimensions() > 0).toList();
    if (!dropped.isEmpty()) {
      table.reloadColumns();
    }
    if (!arraysOfObjects.isEmpty()) {
      // Only a row can make such a column one of objects, and so keep the empty arrays of older
      // rows. This row has its whole document in data_misfit until the caller writes it again.
      Value empty = emptyValues(table.data(), List.of(), arraysOfObjects::contains, true);
      var _ = new SingleRowWriter(client, table).write(pending.with(empty.json()));
      table.reloadColumns();
    }
    return emptied;
  }

  private static List<List<String>> in(List<String> path, Column column) {
    List<List<String>> found = new ArrayList<>();
    if (column.type() == Column.Type.UNDEFINED) {
      found.add(path);
    } else if (column.type() == Column.Type.DYNAMIC) {
      column.children().forEach((name, it) -> found.addAll(in(Names.append(path, name), it)));
    }
    return found;
  }

  /** Returns a document from which the server creates the same untyped columns in another table. */
  static Value creating(Column data) {
    return emptyValues(data, List.of(), any -> true, false);
  }

  /**
   * @param isWanted selects the untyped columns that get a value
   * @param asObjects whether that value is an empty object, instead of null
   */
  private static Value emptyValues(
      Column column, List<String> path, Predicate<List<String>> isWanted, boolean asObjects) {
    Map<String, Value> fields = new HashMap<>();
    column
        .children()
        .forEach((name, it) -> {
          List<String> inner = Names.append(path, name);
          if (in(inner, it).stream().anyMatch(isWanted)) {
            fields.put(name, emptyValues(it, inner, isWanted, asObjects));
          }
        });
    Value value = column.isObject() || asObjects ? new Value.Fields(fields) : new Value.Null();
    for (int i = 0; i < column.dimensions(); i++) {
      value = new Value.Elements(List.of(value));
    }
    return value;
  }
}
