package dev.millrace.writer.columns;

import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.table.internal.FlattenedObject;
import dev.millrace.table.internal.NullValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses which fields get columns, and of which types, from the rows that arrive and a sample of
 * their collection. A field gets its column no later than the first row that contains the field, or
 * never. So a new column need not be filled for older rows, which do not have the field. The
 * exception is a flattened object that later turns out to be a {@linkplain MapKeys map}: a new
 * snapshot must fill the map's column.
 *
 * <p>An object is <em>flattened</em> if each of its fields has a column of its own.
 *
 * <p>{@code ID_AS_TEXT} is a pseudo-field for an extra column that has the {@code _id} as plain
 * text, for joins. A table's {@code room()} is how many more columns the setting {@code
 * max_columns} allows.
 */
public final class ColumnPlanner {
  private static final Logger LOG = LoggerFactory.getLogger(ColumnPlanner.class);

  /**
   * The longest field path that gets a column. The path is part of the key of the table {@code
   * millrace_columns}, which lists the chosen columns, and PostgreSQL limits a key's size.
   */
  private static final int MAX_PATH_BYTES = 2_000;

  /**
   * When fields and types are counted, a sampled document counts as this many rows of the batch.
   * The random sample represents the whole collection, so it should outweigh a batch, which can be
   * larger but comes from only one part of the collection.
   */
  private static final int SAMPLE_WEIGHT = 25;

  /** A result of {@code columnNeed}: the field gets no new column, whatever its value is. */
  private static final int NEEDS_NO_COLUMN = 0;

  /**
   * A result of {@code columnNeed}: the field needs a new column, unless its value is a flattened
   * object, or is a null in place of an object whose fields already have columns.
   */
  private static final int MAY_NEED_COLUMN = 1;

  private final ColumnNames names;
  private final RecentSamples samples;
  private final CellReader reader;
  private final DeclaredTypes declared;
  private final Consumer<String> warnings;

  public ColumnPlanner(ColumnNames names, ColumnOptions options, Consumer<String> warnings) {
    this.names = names;
    this.samples = new RecentSamples(options.declared()::sample, System::nanoTime);
    this.reader = CellReader.withOptionalCells(options.rules());
    this.declared = options.declared();
    this.warnings = warnings;
  }

  /**
   * Chooses new columns. Samples the source only for a new table, or if a row has a new field.
   *
   * @param isNew whether the table has neither columns nor rows. It then also gets columns for the
   *     sample's fields and, if needed, for the {@code _id} as text
   */
  public ColumnPlan plan(TableColumns table, List<List<Cell>> rows, boolean isNew) {
    if (rows.isEmpty() || !(isNew || hasNewField(table, rows))) {
      return ColumnPlan.NONE;
    }
    if (table.room() == 0) {
      warnOfTooManyFields(table);
      return ColumnPlan.NONE;
    }
    FieldSurvey survey = new FieldSurvey(table::isRequired);
    rows.forEach(row -> survey.add(row, 1));
    List<FieldSurvey.Field> fieldsOfRows = survey.fields();
    sampledRows(table, table.namespace()).forEach(row -> survey.add(row, SAMPLE_WEIGHT));
    ColumnPlan plan = choose(table, isNew ? survey.fields() : fieldsOfRows, isNew);
    return new ColumnPlan(
        plan.fields(), plan.maps(), plan.found(), survey.fractions(), plan.untyped());
  }

  /**
   * Chooses types for the untyped columns that get their first values in these rows. The caller
   * must change the columns to these types before it calls {@link #plan}.
   *
   * @return for each such column the type that a new column for its field would get. The {@code
   *     Optional} is empty if the field would get no column, for example because it is an object
   *     that is flattened
   */
  public Map<FieldColumn, Optional<ColumnType>> firstTypes(
      TableColumns table, List<List<Cell>> rows) {
    if (table.untyped().isEmpty()) {
      return Map.of();
    }
    List<String> fields = table.untyped().stream().map(FieldColumn::field).toList();
    FieldLookupCache indexes = new FieldLookupCache(fields::indexOf);
    Set<FieldColumn> withValues = new LinkedHashSet<>();
    for (List<Cell> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        int index = indexes.of(row.get(i), i);
        if (index >= 0 && !(row.get(i).value() instanceof NullValue)) {
          withValues.add(table.untyped().get(index));
        }
      }
    }
    Map<FieldColumn, Optional<ColumnType>> types = new LinkedHashMap<>();
    ColumnPlan plan =
        withValues.isEmpty() ? ColumnPlan.NONE : plan(table.without(withValues), rows, false);
    for (FieldColumn column : withValues) {
      types.put(
          column,
          Optional.ofNullable(plan.fields().get(column.field()))
              .map(it -> table.rules().type(table.path(column.field()), it)));
    }
    return types;
  }

  /**
   * Chooses types for the untyped columns of {@code table} before the rows of {@code source} are
   * copied into it. Each column gets the type that it has in {@code source}. The result has the
   * same form as that of {@link #firstTypes}.
   */
  public static Map<FieldColumn, Optional<ColumnType>> firstTypesLike(
      TableColumns table, TableColumns source) {
    Map<FieldColumn, Optional<ColumnType>> types = new LinkedHashMap<>();
    for (FieldColumn column : table.untyped()) {
      Optional<FieldColumn> typed = source.column(column.field()).filter(it -> !it.isUntyped());
      if (typed.isPresent() || source.hasColumnsInside(column.field())) {
        types.put(column, typed.map(FieldColumn::valueType));
      }
    }
    return types;
  }

  /**
   * Discards the cached sample of a collection that was dropped, because a new collection of the
   * same name will have other documents.
   */
  public void dropped(Namespace namespace) {
    samples.forget(namespace);
  }

  public List<RawValue> sample(Namespace namespace) {
    return samples.of(namespace);
  }

  private void warnOfTooManyFields(TableColumns table) {
    warnings.accept(
        "documents of %s have more than %d different fields, probably because values such as ids are used as names of fields. Table %s gets no more columns; the column `document` has all fields"
            .formatted(table.namespace(), table.rules().maxColumns(), table.name()));
  }

  private boolean hasNewField(TableColumns table, List<List<Cell>> rows) {
    FieldLookupCache needs = new FieldLookupCache(field -> columnNeed(table, field));
    for (List<Cell> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        int need = needs.of(row.get(i), i);
        Object value = row.get(i).value();
        if (need == MAY_NEED_COLUMN
            && !(value instanceof FlattenedObject)
            && !(value instanceof NullValue && table.hasColumnsInside(row.get(i).field()))) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns {@code NEEDS_NO_COLUMN} or {@code MAY_NEED_COLUMN}. The result is an int so that {@code
   * FieldLookupCache} can cache it.
   */
  private int columnNeed(TableColumns table, String field) {
    if (table.column(field).isPresent()
        || field.equals(FieldRules.ID_AS_TEXT)
        || (table.isBesideId(field) && !takesFieldsOfId(table))
        || table.isInside(table.maps(), field)) {
      return NEEDS_NO_COLUMN;
    }
    if (names.storable(field).getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
      warnings.accept(
          "table %s gets no columns for fields whose names have more than %d bytes; the column `document` has all fields"
              .formatted(table.name(), MAX_PATH_BYTES));
      return NEEDS_NO_COLUMN;
    }
    return MAY_NEED_COLUMN;
  }

  /**
   * Whether the fields of a compound id get columns. A table that has stored such ids only whole
   * stays so, because its older rows would lack the values.
   */
  private boolean takesFieldsOfId(TableColumns table) {
    return declared.readsViews()
        && (table.column(FieldRules.ID).isEmpty()
            || table
                .fieldsInside(FieldRules.ID)
                .anyMatch(it -> table.isBesideId(it) && table.column(it).isPresent()));
  }

  /** Returns the rows that {@link #plan} examines, and the means to sample other tenants. */
  public TenantSample examined(TableColumns table, List<List<Cell>> rows) {
    return new TenantSample(table.namespace(), rows, it -> sampledRows(table, it));
  }

  private Stream<List<Cell>> sampledRows(TableColumns table, Namespace collection) {
    return samples.of(collection).stream()
        .flatMap(document -> {
          try {
            return table.rowsOf(reader.read(collection, document.bytes(), document.offset()));
          } catch (MalformedBsonException e) {
            // Skip the malformed document here. It becomes a dead letter when a batch delivers it.
            LOG.debug("the sample of {} has a document that is not valid BSON", collection);
            return Stream.empty();
          }
        });
  }

  private ColumnPlan choose(TableColumns table, List<FieldSurvey.Field> candidates, boolean isNew) {
    Set<String> maps =
        candidates.stream()
            .filter(it -> isNewMap(table, it))
            .map(FieldSurvey.Field::path)
            .collect(Collectors.toCollection(HashSet::new));
    Set<String> chosen = mostUseful(table, fieldsNeedingColumns(table, candidates, maps));
    Map<String, ColumnType> fields = new LinkedHashMap<>();
    Map<String, Set<ColumnType>> found = new HashMap<>();
    Set<String> untyped = new HashSet<>();
    for (FieldSurvey.Field field : candidates) {
      if (chosen.contains(field.path())) {
        fields.put(field.path(), maps.contains(field.path()) ? ColumnType.JSON : field.type());
        if (field.count() > 0) {
          found.put(field.path(), field.typesAfterReading());
        } else if (!hasDeclaredType(table, field.path())) {
          untyped.add(field.path());
        }
      } else if (isNew
          && field.path().equals(FieldRules.ID_AS_TEXT)
          && TextIds.areNeededFor(field.types())) {
        fields.put(field.path(), ColumnType.TEXT);
      }
    }
    maps.removeIf(map -> !chosen.contains(map) && table.column(map).isEmpty());
    return new ColumnPlan(fields, maps, found, untyped);
  }

  /** Whether a setting or the collection's validator gives the field a type. */
  private boolean hasDeclaredType(TableColumns table, String field) {
    return table.rules().types().containsKey(table.path(field))
        || (!table.isChildTable()
            && declared.of(table.namespace()).keySet().stream()
                .anyMatch(it -> FieldRules.escaped(it).equals(field)));
  }

  private List<FieldSurvey.Field> fieldsNeedingColumns(
      TableColumns table, List<FieldSurvey.Field> candidates, Set<String> maps) {
    List<FieldSurvey.Field> wanted = new ArrayList<>(candidates);
    wanted.removeIf(
        it -> table.isInside(maps, it.path()) || columnNeed(table, it.path()) == NEEDS_NO_COLUMN);
    wanted.removeIf(it -> it.isAlwaysFlattened() && !maps.contains(it.path()));
    // A count of 0 means that the field was always null. If fields inside it have columns, the
    // null only stands for an absent object.
    wanted.removeIf(it -> it.count() == 0 && table.hasColumnsInside(it.path()));
    return wanted;
  }

  /**
   * Whether an object must be treated as a map from now on. Its column must have the type JSON, and
   * its keys must be too many or mostly rare ({@code hasChangingKeys}), keep growing in number
   * ({@code collectsKeys}), or look like ids or dates ({@code hasValuesAsKeys}).
   */
  private static boolean isNewMap(TableColumns table, FieldSurvey.Field field) {
    String path = field.path();
    if (!field.hasInnerFields() || table.maps().contains(path)) {
      return false;
    }
    ColumnType type =
        table
            .column(path)
            .map(FieldColumn::type)
            .orElseGet(() -> table.rules().type(table.path(path), ColumnType.JSON));
    return type == ColumnType.JSON
        && (field.hasChangingKeys(table.rules().maxColumns())
            || field.collectsKeys(table)
            || (!table.hasColumnsInside(path) && field.hasValuesAsKeys()));
  }

  /**
   * Selects as many fields as the table has room for. It prefers the {@code _id} and the fields
   * that a setting names, then the most frequent fields, then the least deeply nested fields.
   */
  private Set<String> mostUseful(TableColumns table, List<FieldSurvey.Field> fields) {
    if (fields.size() > table.room()) {
      warnOfTooManyFields(table);
    }
    return fields.stream()
        .sorted(
            Comparator.comparing((FieldSurvey.Field it) -> !table.isRequired(it.path()))
                .thenComparingLong(it -> -it.count())
                .thenComparingInt(it -> FieldPaths.parents(it.path()).size()))
        .limit(table.room())
        .map(FieldSurvey.Field::path)
        .collect(Collectors.toSet());
  }

  /**
   * Chooses the columns that {@code table} needs before the rows of {@code source} are copied into
   * it. That includes the <em>waiting</em> columns of {@code source}, which are chosen but not yet
   * added.
   */
  public ColumnPlan planLike(TableColumns table, TableColumns source) {
    Map<String, ColumnType> fields = new LinkedHashMap<>();
    int room = table.room();
    for (FieldColumn column : source.presentAndWaiting()) {
      String field = column.field();
      if (table.column(field).isPresent() || table.isInside(table.maps(), field)) {
        continue;
      }
      if (field.equals(FieldRules.ID_AS_TEXT) || room-- > 0) {
        fields.put(field, column.valueType());
      } else {
        warnOfTooManyFields(table);
      }
    }
    Set<String> maps = new HashSet<>(source.maps());
    maps.removeAll(table.maps());
    Set<String> untyped = new HashSet<>();
    source.untyped().forEach(it -> untyped.add(it.field()));
    untyped.removeIf(it -> table.rules().types().containsKey(table.path(it)));
    fields.keySet().removeIf(it -> untyped.contains(it) && table.hasColumnsInside(it));
    return new ColumnPlan(fields, maps, Map.of(), untyped);
  }
}
