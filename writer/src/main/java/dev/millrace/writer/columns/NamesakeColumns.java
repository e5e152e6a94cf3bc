package dev.millrace.writer.columns;

import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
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

  /** How many namesakes of a field are considered. Each can cost a sample of its collection. */
  public static final int CONSIDERED = 3;

  private final Map<String, String> namesByField = new HashMap<>();
  private final Set<String> names = new HashSet<>();
  private final Map<String, List<Typed>> typedByField = new HashMap<>();

  /** The table of a collection with the same name, or its child table for the same array. */
  public record Table(Namespace collection, FieldRules rules, List<FieldColumn> columns) {}

  /** A namesake that has got its type from values. */
  private record Typed(Namespace collection, FieldColumn column) {}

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
          typedByField
              .computeIfAbsent(field, _ -> new ArrayList<>())
              .add(new Typed(other.collection(), column));
        }
      }
    }
  }

  private static boolean isId(String field) {
    return field.equals(FieldRules.ID) || field.equals(FieldRules.ID_AS_TEXT);
  }

  /** Whether younger tables could not change the name of this field's column. */
  public boolean decidesName(String field) {
    return isId(field) || namesByField.containsKey(field);
  }

  /** Whether younger tables need not be read for the type of this field's column. */
  public boolean decidesType(String field) {
    return isId(field) || typedByField.containsKey(field);
  }

  Optional<String> nameOf(String field) {
    return Optional.ofNullable(namesByField.get(field));
  }

  /** The names that the other databases have given to fields. */
  Set<String> names() {
    return names;
  }

  /** Returns the type for a field that has always been null. */
  public Optional<ColumnType> typeOf(String field, TenantSample sample) {
    return followed(field, NamesakeColumns::isWide, sample.withoutOwnValues())
        .map(FieldColumn::type);
  }

  /** Whether such a column holds the values of other types too, but compares them wrongly. */
  private static boolean isWide(ColumnType type) {
    return type.accepts(ColumnType.TEXT);
  }

  /** Returns the oldest namesake, but passes over wider ones that only stray values have typed. */
  private Optional<FieldColumn> followed(
      String field, Predicate<ColumnType> isWider, TenantSample sample) {
    return typedByField.getOrDefault(field, List.of()).stream()
        .limit(CONSIDERED)
        .filter(it -> !isWider.test(it.column().type()) || sample.hasWeight(it.collection(), field))
        .map(Typed::column)
        .findFirst();
  }

  /**
   * Gives the planned columns the types of their namesakes, if these hold all sampled values. An
   * object that its namesake stores whole, as a map, is stored so here too.
   */
  public ColumnPlan applyTo(ColumnPlan plan, TableColumns table, TenantSample sample) {
    Set<String> untyped = new HashSet<>(plan.untyped());
    Set<String> maps = new HashSet<>(plan.maps());
    Map<String, ColumnType> fields = new LinkedHashMap<>();
    plan.fields()
        .forEach((field, own) -> {
          Optional<String> map = outermostMap(field, table, sample);
          if (map.isPresent()) {
            maps.add(map.get());
            fields.put(map.get(), ColumnType.JSON);
            untyped.remove(map.get());
          } else if (untyped.contains(field)) {
            Optional<ColumnType> type = typeOf(field, sample);
            fields.put(field, type.orElse(own));
            type.ifPresent(_ -> untyped.remove(field));
          } else {
            fields.put(field, maps.contains(field) ? own : type(field, own, sample));
          }
        });
    maps.removeIf(it -> !fields.containsKey(it) && table.column(it).isEmpty());

    return new ColumnPlan(fields, maps, plan.found(), plan.fractions(), untyped);
  }

  /** As {@link #applyTo}, for the result of {@link ColumnPlanner#firstTypes}. */
  public Map<FieldColumn, Optional<ColumnType>> applyToFirstTypes(
      Map<FieldColumn, Optional<ColumnType>> types, TenantSample sample) {
    Map<FieldColumn, Optional<ColumnType>> applied = new LinkedHashMap<>(types);
    applied.replaceAll((column, own) -> own.map(it -> type(column.field(), it, sample)));
    return applied;
  }

  /**
   * Returns the field, or an object around it, whose namesake is a map. An object that already has
   * columns stays flattened, because a new column for it would need a snapshot.
   */
  private Optional<String> outermostMap(String field, TableColumns table, TenantSample sample) {
    if (table.isRequired(field)) {
      return Optional.empty();
    }
    return Stream.concat(FieldPaths.parents(field).stream(), Stream.of(field))
        .filter(it ->
            typedByField.getOrDefault(it, List.of()).stream()
                .anyMatch(other -> other.column().isMap()))
        .filter(it -> table.column(it).isEmpty() && !table.hasColumnsInside(it))
        .filter(it -> table.rules().type(table.path(it), ColumnType.JSON) == ColumnType.JSON)
        .filter(it ->
            followed(it, NamesakeColumns::isWide, sample).filter(FieldColumn::isMap).isPresent())
        .min(Comparator.comparingInt(String::length));
  }

  private ColumnType type(String field, ColumnType own, TenantSample sample) {
    return followed(field, it -> isWide(it) && !own.accepts(it), sample)
        .map(FieldColumn::type)
        .filter(it -> it == own || sample.fits(new FieldColumn(field, field, it)))
        .orElse(own);
  }
}
