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
 * Chooses the new objects that become maps. CrateDB cuts fractions in sums and comparisons inside a
 * map, so only two kinds of objects become maps: those whose keys are ids, and those for whose keys
 * the table has no room.
 */
public final class MapChoice {
  private final CrateTable table;
  private final boolean isNative;
  private final boolean hasNumeric;
  private final Set<TypeSurvey> tooLarge = new HashSet<>();

  /**
   * @param isNative whether the new columns are native
   */
  public MapChoice(CrateTable table, boolean isNative, boolean hasNumeric) {
    this.table = table;
    this.isNative = isNative;
    this.hasNumeric = hasNumeric;
  }

  /** Returns the columns that {@code data} lacks, of which each map is one. */
  public List<Addition> missingIn(NewColumns columns, Column data, TypeSurvey survey) {
    int present = table.columns().count() - table.data().count() + data.count();
    List<Addition> missing;
    do {
      missing = columns.missingIn(data, survey, this::columnFor);
    } while (givesUpLargest(missing, present));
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

  /** Returns the column for these values, with the maps that {@link #missingIn} has chosen. */
  public Optional<Column> columnFor(TypeSurvey values) {
    return values
        .column(hasNumeric)
        .map(it ->
            it.type() == Column.Type.IGNORED && values.isReadableMap() && !tooLarge.contains(values)
                ? it.with(Column.Type.DYNAMIC, it.children())
                : it);
  }

  /** Returns false if all columns fit, or no further object could become a map. */
  private boolean givesUpLargest(List<Addition> missing, int present) {
    List<Addition> readable =
        missing.stream()
            .filter(it -> it.column().type() == Column.Type.DYNAMIC && it.values().isMap())
            .toList();
    if (readable.isEmpty()
        || present + missing.stream().mapToInt(this::cost).sum() <= limitFor(readable)) {
      return false;
    }
    return readable.stream()
        .max(Comparator.comparingInt(it -> it.values().descendants()))
        .map(it -> tooLarge.add(it.values()))
        .orElse(false);
  }

  /**
   * The keys of maps get columns only within the {@link ColumnBudget}, unless the server creates
   * them all from one row.
   */
  private long limitFor(List<Addition> maps) {
    long limit = table.maxColumns();
    boolean arriveAtOnce = !isNative && maps.stream().allMatch(it -> it.values().hasFixedKeys());
    return arriveAtOnce ? limit : ColumnBudget.forMaps(limit);
  }

  /** Extended JSON needs a second column for the wrapper of a date or decimal. */
  private int cost(Addition addition) {
    Column.Type type = addition.column().type();
    if (isNative) {
      return 1 + (type == Column.Type.DYNAMIC ? untypedColumnsIn(addition.values()) : 0);
    }
    return type == Column.Type.TIMESTAMP || type == Column.Type.NUMERIC ? 2 : 1;
  }

  /** Counts the columns that the server creates for an object's fields with only empty values. */
  private int untypedColumnsIn(TypeSurvey object) {
    return object.children().values().stream()
        .filter(it -> it.column(hasNumeric).isEmpty())
        .mapToInt(it -> 1 + it.descendants())
        .sum();
  }
}
