package dev.millrace.targets.crate.writing;

import dev.millrace.internal.log.Warning;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Prepares the untyped columns of a native table for their first values. A field that has only
 * nulls or empty values has such a column, because queries fail without it. If the server chose its
 * type, a date would get a {@code BIGINT}.
 */
final class UntypedColumns {
  /** The server infers these types from the first value, and keeps the older empty arrays. */
  private static final Set<Column.Type> INFERRED_RIGHTLY =
      Set.of(Column.Type.TEXT, Column.Type.BOOLEAN, Column.Type.DOUBLE);

  private final CrateClient client;
  private final CrateTable table;

  private final ColumnReplacer replacer;

  UntypedColumns(CrateClient client, CrateTable table, ColumnReplacer replacer) {
    this.client = client;
    this.table = table;
    this.replacer = replacer;
  }

  /**
   * Gives the columns the types of the survey's values, or drops them so that {@link NewColumns}
   * does.
   *
   * @param pending a document that the caller writes afterwards
   */
  void prepareFor(TypeSurvey survey, MapChoice maps, Document pending) {
    replaceEmptyValues(survey, maps);
    List<List<String>> toDrop = new ArrayList<>();
    List<List<String>> arraysOfObjects = new ArrayList<>();
    for (List<String> path : in(List.of(), table.data())) {
      int dimensions = table.data().at(path).orElseThrow().dimensions();
      Optional<Column> next = maps.columnFor(survey.at(path));
      if (next.isPresent() && dimensions == 0) {
        toDrop.add(path);
      } else if (next.filter(
              it -> it.dimensions() == dimensions && it.type() == Column.Type.DYNAMIC)
          .isPresent()) {
        arraysOfObjects.add(path);
      }
    }
    int dropped = NewColumns.drop(client, table, toDrop);
    if (dropped > 0) {
      table.regainRoomOf(dropped);
      table.reloadColumns();
    }
    if (!arraysOfObjects.isEmpty()) {
      // A row can make such a column one of objects, which spares rewriting all rows. This row has
      // its whole document in data_misfit until the caller writes it again.
      Value empty = emptyValues(table.data(), List.of(), arraysOfObjects::contains, true);
      var _ = new SingleRowWriter(client, table).write(pending.with(empty.json()));
      table.reloadColumns();
    }
  }

  /**
   * Older rows must keep their empty arrays and objects, so these columns cannot just be dropped.
   */
  private void replaceEmptyValues(TypeSurvey survey, MapChoice maps) {
    Map<List<String>, Column> types = new HashMap<>();
    for (List<String> path : table.data().pathsOf(UntypedColumns::hasOnlyEmptyValues)) {
      Column old = table.data().at(path).orElseThrow();
      maps.columnFor(survey.at(path))
          .flatMap(it -> replacement(old, it))
          .ifPresent(it -> types.put(path, it));
    }
    // A column inside a replaced one needs no successor of its own.
    List<List<String>> outermost =
        types.keySet().stream()
            .filter(path ->
                IntStream.range(1, path.size())
                    .noneMatch(it -> types.containsKey(path.subList(0, it))))
            .toList();
    List<ColumnChange> changes =
        replacer.replaceable(outermost).stream()
            .map(it -> new ColumnChange(it, Objects.requireNonNull(types.get(it))))
            .toList();
    changes.stream()
        .filter(it -> it.type().type() == Column.Type.IGNORED)
        .forEach(it -> ColumnPlanner.explainMap(table, it.path()));
    changes.stream()
        .filter(
            it -> it.type().dimensions() < table.data().at(it.path()).orElseThrow().dimensions())
        .forEach(this::reportLostArrays);
    replacer.replace(changes);
  }

  private static boolean hasOnlyEmptyValues(Column column) {
    return column.type() == Column.Type.UNDEFINED
        ? column.dimensions() > 0
        : !column.contains(it ->
            it.type() != Column.Type.UNDEFINED
                && (it.type() != Column.Type.DYNAMIC || it.isDeclared()));
  }

  /** Returns empty if the old column suits the values, or the server makes it suit them. */
  private static Optional<Column> replacement(Column old, Column next) {
    boolean isSameShape = next.dimensions() == old.dimensions();
    if (old.isObject()) {
      return Optional.of(next).filter(it -> isSameShape && it.type() == Column.Type.IGNORED);
    }
    if (next.dimensions() == 0 && !next.isObject() && old.dimensions() == 1) {
      // An array takes a single value as its only element.
      return Optional.of(
          new Column(next.type(), 1, Map.of(), next.size(), /* isDeclared= */ false));
    }
    return Optional.of(next)
        .filter(it ->
            !isSameShape
                || !(INFERRED_RIGHTLY.contains(it.type()) || it.type() == Column.Type.DYNAMIC));
  }

  private void reportLostArrays(ColumnChange change) {
    Warning.of(
            "MR-CRATE-MISMATCH",
            "older rows of table {table} have NULL instead of an empty array in column {column}, because the field now has other values",
            table.name(),
            change.column())
        .advice("`data_misfit` has these documents")
        .risk(Warning.Risk.MISSES_VALUES)
        .log(UntypedColumns.class);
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
