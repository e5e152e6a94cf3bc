package dev.millrace.targets.iceberg.table;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.NameWarnings;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.writer.columns.ColumnChooser;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldPaths;
import dev.millrace.writer.columns.TextValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Finds what {@code tables upgrade} must change in the columns of one table. */
public final class UpgradePlanner {
  private final IcebergSettings settings;
  private final Namespace collection;
  private final Table table;
  private final RowFormat format;
  private final FieldRules rules;

  /**
   * Types from the command line, by field. They stay out of the stored hash of settings, because
   * the next start does not know them.
   */
  private final Map<String, ColumnType> retyped;

  public UpgradePlanner(
      IcebergSettings settings,
      Namespace collection,
      Table table,
      Map<String, ColumnType> retyped) {
    this.retyped = retyped;
    this.settings = settings;
    this.collection = collection;
    this.table = table;
    this.format = new RowFormat(table);
    this.rules = settings.tables().columns().rules().of(collection);
  }

  private List<RowFormat.Column> columns() {
    return format.columns().stream().filter(format::exists).toList();
  }

  /** Warns of the columns that the upgrade would rename. Reads no file. */
  public Optional<Finding> keptNames() {
    Map<String, String> kept = new HashMap<>();
    names().forEach((column, name) -> kept.put(format.describe(column).name(), name));
    return NameWarnings.columnsKept(TableLabel.NAME.of(table), kept);
  }

  /** The columns that the settings give other names, with these names. */
  private Map<RowFormat.Column, String> names() {
    List<RowFormat.Column> misnamed = columns().stream().filter(this::isMisnamed).toList();
    Set<String> taken = new HashSet<>(SchemaEvolution.takenNames(table));
    misnamed.forEach(it -> taken.remove(format.describe(it).name()));
    Map<RowFormat.Column, String> names = new LinkedHashMap<>();
    for (RowFormat.Column column : misnamed) {
      String name = ColumnChooser.name(settings.names(), rules, column.field(), taken);
      taken.add(name);
      if (!name.equals(format.describe(column).name())) {
        names.put(column, name);
      }
    }
    return names;
  }

  /** A name that a person has given a column stays, unless {@code rename} has changed. */
  private boolean isMisnamed(RowFormat.Column column) {
    String configured = rules.names().get(column.field());
    boolean hasOtherRule =
        origin(column).map(it -> !Objects.equals(it.name(), configured)).orElse(configured != null);
    return hasOtherRule
        || (!isNamedBy(rules, column)
            && isNamedBy(rulesWith(!rules.snakeCase(), rules.names(), rules.types()), column));
  }

  /**
   * Whether these rules give the column its present name, apart from a suffix that avoids a clash.
   */
  private boolean isNamedBy(FieldRules naming, RowFormat.Column column) {
    String name = ColumnChooser.name(settings.names(), naming, column.field(), Set.of());
    return format.describe(column).name().matches(Pattern.quote(name) + "(_|_?\\p{XDigit}{8,})?");
  }

  public List<ColumnChange> changes() {
    Map<RowFormat.Column, String> names = names();
    Set<String> lacking = new Mismatches().count(table).keySet();
    Set<String> unread = new UnreadTexts(format, settings.json()).fieldsIn(table, lacking);
    // The documents of older rows can have the clear value of a field that is private now.
    for (String path : settings.tables().columns().declared().privatePaths(collection)) {
      unread.removeIf(field -> FieldPaths.overlaps(field, path));
    }
    Set<String> taken = new HashSet<>(SchemaEvolution.takenNames(table));
    taken.addAll(names.values());
    List<ColumnChange> changes = new ArrayList<>();
    for (RowFormat.Column column : columns()) {
      boolean lacksValues = lacking.contains(column.field());
      ColumnType type =
          column.map()
              ? column.type()
              : retyped.getOrDefault(column.field(), rules.type(column.field(), column.type()));
      RowFormat.Column next =
          new RowFormat.Column(
              column.id(),
              column.field(),
              type,
              column.map(),
              nextSettings(column, type),
              settings.widens(collection, column.field(), type),
              column.untyped() && type == column.type());
      Type stored =
          type == ColumnType.NUMBER
              ? numberType(column, lacksValues)
              : IcebergValues.type(type, new NumberSurvey());
      String name = names.getOrDefault(column, format.describe(column).name());
      boolean readsTexts = unread.contains(column.field());
      ColumnChange change = new ColumnChange(column, next, name, stored, readsTexts);
      if (change.changesValues(table.schema()) && Arrangement.hasPartitionNamed(table, name)) {
        // Iceberg lets only the present column share its name with a partition.
        name = ColumnChooser.name(settings.names(), rules, column.field(), taken);
        taken.add(name);
        change = new ColumnChange(column, next, name, stored, readsTexts);
      }
      if (names.containsKey(column)
          || !next.equals(column)
          || change.changesValues(table.schema())) {
        changes.add(change);
      }
    }
    return changes;
  }

  private Type numberType(RowFormat.Column column, boolean lacksValues) {
    String configured = settings.lake().layout(collection).numbers().get(column.field());
    if (configured != null) {
      return Types.fromPrimitiveString(configured);
    }
    if (column.type() != ColumnType.NUMBER) {
      return storedNumbers(column).best();
    }
    Type present = table.schema().findType(column.id());
    if (!lacksValues) {
      return present;
    }
    NumberSurvey mismatchedNumbers = new NumberSurvey();
    forEachNumber(
        column,
        ColumnType.NUMBER::fitted,
        it -> {
          if (IcebergValues.stored(present, it) == null) {
            mismatchedNumbers.add(it);
          }
        });
    return NumberSurvey.firstHoldingAll(mismatchedNumbers.ranking(), table, column.id())
        .orElse(present);
  }

  /** Includes text, because the user asks for a number column in place of another one. */
  private NumberSurvey storedNumbers(RowFormat.Column column) {
    NumberSurvey numbers = new NumberSurvey();
    FieldColumn next = new FieldColumn(column.field(), "", ColumnType.NUMBER);
    forEachNumber(column, cell -> TextValues.fitted(next, cell), numbers::add);
    return numbers;
  }

  private void forEachNumber(
      RowFormat.Column column, Function<Cell, @Nullable Object> number, Consumer<Object> visitor) {
    StoredDocument document = new StoredDocument(settings.json());
    for (FileScanTask task : Snapshots.files(table).values()) {
      ParquetFiles.readLive(
          table,
          task,
          table.schema().select(RowFormat.DOCUMENT),
          row -> {
            document.read(row, List.of(column.field()));
            document.cell(column.field(), ColumnType.NUMBER).map(number).ifPresent(visitor);
          });
    }
  }

  private Optional<ColumnOrigin> origin(RowFormat.Column column) {
    return ColumnOrigin.configured(settings, collection, column.field(), column.type(), false)
        .recover(column, table.schema().findField(column.id()));
  }

  /**
   * The column's hash of settings after the upgrade. If more than name and type have changed, the
   * old hash stays, so that the next snapshot replaces the column.
   */
  private String nextSettings(RowFormat.Column column, ColumnType type) {
    return origin(column)
        .map(it ->
            ColumnOrigin.configured(settings, collection, column.field(), type, it.isPrivate())
                .hash())
        .orElse(column.settings());
  }

  /**
   * Whether these changes are known to be all that separates the settings from earlier ones. The
   * table then needs no snapshot.
   *
   * @param rowSettings the earlier {@link IcebergSettings#rowSettings}
   */
  public boolean areOnlyDifference(List<ColumnChange> changes, String rowSettings) {
    Map<String, String> names = new HashMap<>(rules.names());
    Map<String, String> numbers = new TreeMap<>(settings.lake().layout(collection).numbers());
    Map<String, ColumnType> typesIfAdded = new HashMap<>(rules.types());
    Map<String, ColumnType> typesIfEdited = new HashMap<>(rules.types());
    for (ColumnChange change : changes) {
      String field = change.column().field();
      origin(change.column())
          .ifPresent(old -> {
            names.compute(field, (key, any) -> old.name());
            numbers.compute(field, (key, any) -> old.numbers());
            // With `json`, objects that were flattened get values in the column too.
            if (old.type() != change.next().type()
                && (rules.flatten() == 0 || change.next().type() != ColumnType.JSON)) {
              typesIfAdded.remove(field);
              typesIfEdited.replace(field, old.type());
            }
          });
    }
    return Stream.of(typesIfAdded, typesIfEdited)
        .anyMatch(types ->
            settings
                .rowSettings(rulesWith(rules.snakeCase(), names, types), numbers)
                .equals(rowSettings));
  }

  private FieldRules rulesWith(
      boolean snakeCase, Map<String, String> names, Map<String, ColumnType> types) {
    return new FieldRules(
        rules.flatten(),
        snakeCase,
        rules.include(),
        rules.exclude(),
        names,
        types,
        rules.key(),
        rules.childTables(),
        rules.history(),
        rules.maxColumns());
  }
}
