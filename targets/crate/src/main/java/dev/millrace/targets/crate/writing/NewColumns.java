package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateDiagnoses;
import dev.millrace.targets.crate.client.CrateError;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.tables.ColumnBudget;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TypeSurvey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Declares columns before their first values arrive, because the server infers no timestamp,
 * decimal or map.
 */
public final class NewColumns {
  private final CrateClient client;
  private final CrateTable table;

  /**
   * @param column without its nested columns, which are further additions
   * @param isInMap whether the column is for a key of a map that has a column for each key
   */
  public record Addition(List<String> path, Column column, TypeSurvey values, boolean isInMap) {
    public String sql() {
      return "ADD COLUMN data%s %s".formatted(Names.subscripts(path), column.sql());
    }
  }

  public NewColumns(CrateClient client, CrateTable table) {
    this.client = client;
    this.table = table;
  }

  /**
   * Returns the native columns that {@code data} lacks. Outer and frequent fields come first.
   *
   * @param choice returns the column for a field's values; empty if it gets none
   */
  public List<Addition> missingIn(
      Column data, TypeSurvey survey, Function<TypeSurvey, Optional<Column>> choice) {
    List<Addition> missing = new ArrayList<>();
    collect(new Addition(List.of(), data, survey, false), choice, missing);
    missing.sort(
        Comparator.comparing(Addition::isInMap)
            .thenComparingInt(it -> it.path().size())
            .thenComparingInt(it -> -it.values().occurrences()));
    return missing;
  }

  private void collect(
      Addition object, Function<TypeSurvey, Optional<Column>> choice, List<Addition> missing) {
    if (!object.column().isObject()) {
      return;
    }
    boolean isInMap = object.isInMap() || object.values().isMap();
    object
        .values()
        .children()
        .forEach((name, values) -> {
          Column column = object.column().child(name);
          List<String> path = Names.append(object.path(), name);
          if (column != null) {
            collect(new Addition(path, column, values, isInMap), choice, missing);
          } else if (object.column().type() == Column.Type.DYNAMIC
              && !(name.isEmpty() && table.columns().losesEmptyValues())) {
            choice
                .apply(values)
                .map(it -> new Addition(path, it, values, isInMap))
                .ifPresent(it -> {
                  missing.add(it);
                  collect(it, choice, missing);
                });
          }
        });
  }

  /** Returns the first of these columns, as far as the table's limit allows them. */
  public List<Addition> affordable(List<Addition> wanted) {
    long limit = wanted.isEmpty() ? 0 : table.maxColumns();
    int present = table.columns().count();
    return IntStream.range(0, wanted.size())
        .takeWhile(
            i -> present + i < (wanted.get(i).isInMap() ? ColumnBudget.forMaps(limit) : limit))
        .mapToObj(wanted::get)
        .toList();
  }

  /** Adds the columns that the server accepts. Returns false if the table is full. */
  public boolean add(List<Addition> wanted) {
    List<Addition> affordable = affordable(wanted);
    // Each depth needs its own statement: CrateDB 5.7 turns an array into an object if one
    // statement adds a field to it too.
    for (List<Addition> level :
        affordable.stream()
            .collect(
                Collectors.groupingBy(it -> it.path().size(), TreeMap::new, Collectors.toList()))
            .values()) {
      boolean hasRoom =
          declare(level.stream().filter(it -> table.data().hasDynamicParentOf(it.path())).toList());
      table.reloadColumns();
      if (!hasRoom) {
        return false;
      }
    }
    return wanted.stream().skip(affordable.size()).allMatch(Addition::isInMap);
  }

  /**
   * Drops columns of {@code data}, except those on which something of the user's depends.
   *
   * @return the number of dropped columns
   */
  static int drop(CrateClient client, CrateTable table, List<List<String>> paths) {
    if (paths.isEmpty() || tryToDrop(client, table, paths)) {
      return paths.size();
    }
    int half = paths.size() / 2;
    return half == 0
        ? 0
        : drop(client, table, paths.subList(0, half))
            + drop(client, table, paths.subList(half, paths.size()));
  }

  private static boolean tryToDrop(CrateClient client, CrateTable table, List<List<String>> paths) {
    String sql =
        paths.stream()
            .map(it -> "DROP COLUMN data" + Names.subscripts(it))
            .collect(Collectors.joining(", ", "ALTER TABLE " + table.quoted() + " ", ""));

    return client
        .finish(
            client.begin(Request.of(sql)),
            "changing the columns of",
            table.name(),
            it -> it.message().contains("Dropping column") || it.message().contains("Cannot drop"))
        .error()
        .isEmpty();
  }

  private boolean declare(List<Addition> columns) {
    if (columns.isEmpty()) {
      return true;
    }
    String sql =
        "ALTER TABLE %s %s"
            .formatted(
                table.quoted(),
                columns.stream().map(Addition::sql).collect(Collectors.joining(", ")));
    Optional<CrateError> error =
        client
            .finish(
                client.begin(Request.of(sql)),
                "adding columns to",
                table.name(),
                it ->
                    CrateDiagnoses.namesValue(it) || it.message().contains("already has a column"))
            .error();
    if (error.isEmpty() || columns.size() == 1) {
      return error.filter(it -> it.message().contains("Limit of total")).isEmpty();
    }
    int half = columns.size() / 2;
    return declare(columns.subList(0, half)) && declare(columns.subList(half, columns.size()));
  }
}
