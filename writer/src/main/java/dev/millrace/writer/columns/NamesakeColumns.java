package dev.millrace.writer.columns;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.internal.FlattenedObject;
import dev.millrace.table.internal.NullValue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The columns that a table's fields have in the pipeline's other databases. A <em>namesake</em> of
 * a column stores the same field of a collection with the same name. A new column follows its
 * oldest namesake, so that one query can read the tables of all tenants.
 *
 * <p>The columns of {@code _id} follow none, because they depend on the table's own keys.
 */
public final class NamesakeColumns {
  /** The columns of a table whose collection is the only one of its name. */
  public static final NamesakeColumns NONE = new NamesakeColumns();

  private final Map<String, String> namesByField = new HashMap<>();
  private final Set<String> names = new HashSet<>();
  private final Map<String, FieldColumn> typedByField = new HashMap<>();

  /** The table of a collection with the same name, or its child table for the same array. */
  public record Table(FieldRules rules, List<FieldColumn> columns) {}

  private NamesakeColumns() {}

  /**
   * @param table the table that gets new columns
   * @param others the oldest comes first
   */
  public NamesakeColumns(TableColumns table, List<Table> others) {
    String prefix = table.path("");
    for (Table other : others) {
      for (FieldColumn column : other.columns()) {
        String field = column.field();
        if (isId(field)) {
          continue;
        }
        // Settings that give one database other names than the rest do so on purpose.
        if (!namesByField.containsKey(field)
            && other
                .rules()
                .columnName(field, prefix)
                .equals(table.rules().columnName(field, prefix))
            && names.add(column.name())) {
          namesByField.put(field, column.name());
        }
        if (!column.isUntyped() && !column.isDeclared()) {
          typedByField.putIfAbsent(field, column);
        }
      }
    }
  }

  private static boolean isId(String field) {
    return field.equals(FieldRules.ID) || field.equals(FieldRules.ID_AS_TEXT);
  }

  /** Whether younger tables could not change the name or the type of this field's column. */
  public boolean decides(String field) {
    return isId(field) || (namesByField.containsKey(field) && typedByField.containsKey(field));
  }

  Optional<String> nameOf(String field) {
    return Optional.ofNullable(namesByField.get(field));
  }

  /** The names that the other databases have given to fields. */
  Set<String> names() {
    return names;
  }

  /** Returns the type of the field's oldest namesake that has got one from values. */
  public Optional<ColumnType> typeOf(String field) {
    return Optional.ofNullable(typedByField.get(field)).map(FieldColumn::type);
  }

  /**
   * Gives the planned columns the types of their namesakes, if these hold all sampled values. An
   * object that its namesake stores whole, as a map, is stored so here too.
   *
   * @param sample the rows that the plan was made for, and a sample of the collection
   */
  public ColumnPlan applyTo(
      ColumnPlan plan, TableColumns table, Supplier<Stream<List<Cell>>> sample) {
    Set<String> maps = new HashSet<>(plan.maps());
    Map<String, ColumnType> fields = new LinkedHashMap<>();
    plan.fields()
        .forEach((field, own) -> {
          Optional<String> map = outermostMap(field, table);
          if (map.isPresent()) {
            maps.add(map.get());
            fields.put(map.get(), ColumnType.JSON);
          } else {
            fields.put(field, maps.contains(field) ? own : type(field, own, sample));
          }
        });
    maps.removeIf(it -> !fields.containsKey(it) && table.column(it).isEmpty());
    Set<String> untyped = new HashSet<>(plan.untyped());
    untyped.removeAll(typedByField.keySet());
    return new ColumnPlan(fields, maps, plan.found(), plan.fractions(), untyped);
  }

  /** As {@link #applyTo}, for the result of {@link ColumnPlanner#firstTypes}. */
  public Map<FieldColumn, Optional<ColumnType>> applyToFirstTypes(
      Map<FieldColumn, Optional<ColumnType>> types, Supplier<Stream<List<Cell>>> sample) {
    Map<FieldColumn, Optional<ColumnType>> applied = new LinkedHashMap<>(types);
    applied.replaceAll((column, own) -> own.map(it -> type(column.field(), it, sample)));
    return applied;
  }

  /**
   * Returns the field, or an object around it, whose namesake is a map. An object that already has
   * columns stays flattened, because a new column for it would need a snapshot.
   */
  private Optional<String> outermostMap(String field, TableColumns table) {
    if (table.isRequired(field)) {
      return Optional.empty();
    }
    return Stream.concat(FieldPaths.parents(field).stream(), Stream.of(field))
        .filter(it -> typedByField.containsKey(it) && typedByField.get(it).isMap())
        .filter(it -> table.column(it).isEmpty() && !table.hasColumnsInside(it))
        .filter(it -> table.rules().type(table.path(it), ColumnType.JSON) == ColumnType.JSON)
        .min(Comparator.comparingInt(String::length));
  }

  private ColumnType type(String field, ColumnType own, Supplier<Stream<List<Cell>>> sample) {
    return typeOf(field)
        .filter(type ->
            type == own
                || sample
                    .get()
                    .flatMap(List::stream)
                    .filter(cell -> cell.field().equals(field))
                    .allMatch(cell -> holds(new FieldColumn(field, field, type), cell)))
        .orElse(own);
  }

  private static boolean holds(FieldColumn column, Cell cell) {
    return cell.value() instanceof NullValue
        || cell.value() instanceof FlattenedObject
        || column.type().accepts(cell.type())
        || TextValues.fitted(column, cell) != null;
  }
}
