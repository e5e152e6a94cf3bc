package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.tables.ColumnBudget;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.TypeSurvey;
import dev.millrace.targets.crate.writing.NewColumns.Addition;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Chooses the new objects that become maps in a table that is not native. That format promises a
 * column for each key, and queries rely on it. So only two kinds of objects become maps: those
 * whose keys are ids, and those for whose keys the table has no room.
 */
final class MapChoice {
  private final CrateTable table;
  private final Set<TypeSurvey> tooLarge = new HashSet<>();

  private MapChoice(CrateTable table) {
    this.table = table;
  }

  /** Returns the columns that {@code data} lacks, of which each map is one. */
  static List<Addition> missingIn(
      CrateTable table, NewColumns columns, Column data, TypeSurvey survey) {
    MapChoice choice = new MapChoice(table);
    List<Addition> missing;
    do {
      missing = columns.missingIn(data, survey, choice::columnFor);
    } while (choice.givesUpLargest(missing));
    return missing;
  }

  /** Returns the maps and the objects around them. The server creates all other columns. */
  static List<Addition> toDeclare(List<Addition> missing) {
    Set<List<String>> paths =
        missing.stream()
            .filter(it -> it.column().type() == Column.Type.IGNORED)
            .map(Addition::path)
            .flatMap(path ->
                IntStream.rangeClosed(1, path.size()).mapToObj(length -> path.subList(0, length)))
            .collect(Collectors.toSet());
    return missing.stream().filter(it -> paths.contains(it.path())).toList();
  }

  private Optional<Column> columnFor(TypeSurvey values) {
    return values
        .column(/* hasNumeric= */ true)
        .map(it ->
            it.type() == Column.Type.IGNORED && values.isReadableMap() && !tooLarge.contains(values)
                ? it.with(Column.Type.DYNAMIC, it.children())
                : it);
  }

  /** Returns false if all columns fit, or no further object could become a map. */
  private boolean givesUpLargest(List<Addition> missing) {
    List<Addition> readable =
        missing.stream()
            .filter(it -> it.column().type() == Column.Type.DYNAMIC && it.values().isMap())
            .toList();
    if (readable.isEmpty()
        || missing.stream().mapToInt(MapChoice::cost).sum() <= roomFor(readable)) {
      return false;
    }
    return readable.stream()
        .max(Comparator.comparingInt(it -> it.values().descendants()))
        .map(it -> tooLarge.add(it.values()))
        .orElse(false);
  }

  /** Keys that arrive one by one, as days do, get columns only within the {@link ColumnBudget}. */
  private long roomFor(List<Addition> maps) {
    long limit = table.maxColumns();
    boolean arriveAtOnce = maps.stream().allMatch(it -> it.values().hasFixedKeys());
    return (arriveAtOnce ? limit : ColumnBudget.forMaps(limit)) - table.columns().count();
  }

  /** Extended JSON needs a second column for the wrapper of a date or decimal. */
  private static int cost(Addition addition) {
    Column.Type type = addition.column().type();
    return type == Column.Type.TIMESTAMP || type == Column.Type.NUMERIC ? 2 : 1;
  }
}
