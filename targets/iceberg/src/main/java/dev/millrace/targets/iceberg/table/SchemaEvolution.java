package dev.millrace.targets.iceberg.table;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.settings.TableLayout;
import dev.millrace.writer.columns.ColumnChooser;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NamesakeColumns;
import dev.millrace.writer.columns.TextValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.UnboundTerm;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * Gives tables the columns and partitions that their rows and the settings need. It commits at
 * once, because data files need the ids of their columns. Thread-safe.
 */
public final class SchemaEvolution {
  private final IcebergSettings settings;
  private final WarnOnce warnings;
  private final ColumnChooser chooser;
  private final CellReader sampleReader;

  /**
   * The collection of the running {@link #plan}, which the chooser does not pass with its warnings.
   */
  private Namespace planned = Namespace.NONE;

  public SchemaEvolution(IcebergSettings settings, WarnOnce warnings) {
    this.settings = settings;
    this.warnings = warnings;
    this.chooser =
        new ColumnChooser(
            settings.names(),
            settings.tables().columns(),
            (code, message) ->
                warnings.warn(
                    Warning.of("MR-ICEBERG-" + code, "{}", Phrase.about(planned, message))
                        .about(planned)));
    this.sampleReader = CellReader.withExactValues(settings.tables().columns().rules());
  }

  /**
   * New columns with their types.
   *
   * @param types by the names of the columns
   */
  public record Plan(ColumnChooser.Choice choice, Map<String, Type> types) {}

  /** See {@link ColumnChooser#choose}. */
  public synchronized Plan plan(
      Namespace collection,
      String table,
      List<FieldColumn> known,
      Set<String> taken,
      Map<String, List<Cell>> rows,
      boolean replacesAll,
      Supplier<List<NamesakeColumns.Table>> namesakes) {
    planned = collection;
    ColumnChooser.Choice choice =
        chooser.choose(
            collection,
            table,
            known,
            taken,
            settings.hasTypedColumns() ? rows : Map.of(),
            replacesAll,
            namesakes);
    Map<String, Type> types = new LinkedHashMap<>();
    Map<String, NumberSurvey> numbers =
        choice.isEmpty() ? Map.of() : numbers(collection, rows.values());
    for (FieldColumn column : choice.added()) {
      String configured = settings.lake().layout(collection).numbers().get(column.field());
      types.put(
          column.name(),
          configured != null && column.type() == ColumnType.NUMBER
              ? Types.fromPrimitiveString(configured)
              : IcebergValues.type(
                  column.type(), numbers.getOrDefault(column.field(), new NumberSurvey())));
    }
    return new Plan(choice, types);
  }

  /**
   * Drops the untyped columns that get their first values in these rows, because Iceberg cannot
   * change their types. Call it before {@link #plan}, which then chooses them again.
   */
  public void dropUntypedColumns(Table table, Namespace collection, Map<String, List<Cell>> rows) {
    RowFormat format = new RowFormat(table);
    List<FieldColumn> known = format.columns().stream().map(format::describe).toList();
    Set<FieldColumn> filled;
    synchronized (this) {
      filled =
          chooser.firstTypes(collection, table.name(), known, takenNames(table), rows).keySet();
    }
    List<RowFormat.Column> outdated =
        format.columns().stream()
            .filter(it -> filled.contains(format.describe(it)))
            // A column that partitions use must stay, as text.
            .filter(it -> !Arrangement.partitionsUse(table, it.id()))
            .toList();
    if (!outdated.isEmpty()) {
      Transaction transaction = table.newTransaction();
      new RetiredColumns(transaction).retire(outdated);
      commit(transaction, format.columns().stream().filter(it -> !outdated.contains(it)).toList());
    }
  }

  private Map<String, NumberSurvey> numbers(Namespace collection, Collection<List<Cell>> rows) {
    Map<String, NumberSurvey> numbers = new HashMap<>();
    Map<String, NumberSurvey> texts = new HashMap<>();
    FieldRules rules = settings.tables().columns().rules().of(collection);
    Stream.concat(
            rows.stream(), chooser.sample(collection).stream().map(it -> cells(collection, it)))
        .flatMap(List::stream)
        .forEach(cell -> {
          Object value = cell.value();
          if (cell.type() == ColumnType.NUMBER && value != null) {
            numbers.computeIfAbsent(cell.field(), any -> new NumberSurvey()).add(value);
          } else if (rules.types().get(cell.field()) == ColumnType.NUMBER) {
            Optional.ofNullable(TextValues.read(cell, ColumnType.NUMBER))
                .ifPresent(texts.computeIfAbsent(cell.field(), any -> new NumberSurvey())::add);
          }
        });
    // Text decides only for a field without numbers, whose number column a setting asks for.
    texts.forEach(numbers::putIfAbsent);
    return numbers;
  }

  /** Empty for invalid BSON, which becomes a dead letter when it is delivered. */
  public synchronized List<Cell> cells(Namespace collection, RawValue document) {
    try {
      return sampleReader.read(collection, document.bytes(), document.offset()).cells();
    } catch (MalformedBsonException e) {
      return List.of();
    }
  }

  /** The names that a new column cannot have. */
  public static Set<String> takenNames(Table table) {
    return Stream.concat(
            table.schema().columns().stream().map(Types.NestedField::name),
            partitionFields(table).map(PartitionField::name))
        .collect(Collectors.toSet());
  }

  private static Stream<PartitionField> partitionFields(Table table) {
    return table.specs().values().stream().flatMap(it -> it.fields().stream());
  }

  public void apply(Table table, Namespace collection, Plan plan) {
    Transaction transaction = table.newTransaction();
    UpdateSchema update = transaction.updateSchema();
    plan.types()
        .forEach((name, type) -> update.addColumn(name, type).moveBefore(name, RowFormat.DOCUMENT));
    update.commit();
    List<RowFormat.Column> columns = new ArrayList<>(new RowFormat(table).columns());
    for (FieldColumn it : plan.choice().added()) {
      int id = transaction.table().schema().findField(it.name()).fieldId();
      columns.add(
          new RowFormat.Column(
              id,
              it.field(),
              it.type(),
              false,
              settings(collection, it.field(), it.type()),
              settings.widens(collection, it.field(), it.type()),
              it.isUntyped()));
    }
    columns.replaceAll(it ->
        new RowFormat.Column(
            it.id(),
            it.field(),
            it.type(),
            it.map() || plan.choice().maps().contains(it.field()),
            it.settings(),
            it.widens(),
            it.untyped()));
    if (settings.tables().columns().declared().hasSeveralDatabases()) {
      TableLabel.noteCreation(transaction, table);
    }
    if (plan.choice().needsSnapshot()) {
      transaction.updateProperties().set(TableLabel.UNFILLED.key(), "true").commit();
    }
    commit(transaction, columns);
  }

  /**
   * Drops the columns that other settings have chosen, because Iceberg cannot change their types.
   * Call it when a snapshot begins: its rows then add and fill new columns.
   */
  public void dropOutdatedColumns(Table table, Namespace collection, boolean keepsRows) {
    dropped(collection);
    RowFormat format = new RowFormat(table);
    List<RowFormat.Column> kept =
        format.columns().stream()
            .filter(it ->
                format.exists(it)
                    && it.settings().equals(settings(collection, it.field(), it.type())))
            .toList();
    if (kept.equals(format.columns())) {
      return;
    }
    Transaction transaction = table.newTransaction();
    Map<Boolean, List<RowFormat.Column>> outdated =
        format.columns().stream()
            .filter(it -> format.exists(it) && !kept.contains(it))
            .collect(Collectors.partitioningBy(it -> chooser.isPrivate(collection, it.field())));
    RetiredColumns retired = new RetiredColumns(transaction);
    retired.retirePrivate(outdated.getOrDefault(true, List.of()));
    // A snapshot cannot refill kept rows, so they keep the old column.
    retired.retire(
        outdated.getOrDefault(false, List.of()), keepsRows || settings.tables().softDeletes());
    commit(transaction, kept);
  }

  private static void commit(Transaction transaction, List<RowFormat.Column> columns) {
    transaction
        .updateProperties()
        .set(TableLabel.COLUMNS.key(), StoredJson.write(new RowFormat.Columns(columns)))
        .commit();
    new RetiredColumns(transaction).moveToSuccessors();
    transaction.commitTransaction();
  }

  private String settings(Namespace collection, String field, ColumnType type) {
    return ColumnOrigin.configured(
            settings, collection, field, type, chooser.isPrivate(collection, field))
        .hash();
  }

  public void addDeletedAt(Table table) {
    if (settings.tables().softDeletes() && table.schema().findField(RowFormat.DELETED_AT) == null) {
      table.updateSchema().addColumn(RowFormat.DELETED_AT, Types.TimestampType.withZone()).commit();
    }
  }

  /**
   * Makes new files follow {@code partition_by}, also if another engine has set other partitions.
   * Without that setting, the table keeps its spec.
   */
  public void partition(Table table, Namespace collection) {
    List<TableLayout.Partition> wanted = settings.lake().layout(collection).partitionBy();
    Map<TableLayout.Partition, PartitionField> present = new HashMap<>();
    table
        .spec()
        .fields()
        .forEach(it ->
            present.put(
                new TableLayout.Partition(
                    it.transform().toString(), table.schema().findColumnName(it.sourceId())),
                it));
    if (wanted.isEmpty() || present.keySet().equals(Set.copyOf(wanted))) {
      return;
    }
    try {
      UpdatePartitionSpec update = table.updateSpec();
      List<PartitionField> removed =
          present.entrySet().stream()
              .filter(it -> !wanted.contains(it.getKey()))
              .map(Map.Entry::getValue)
              .toList();
      removed.forEach(it -> update.removeField(it.name()));
      for (TableLayout.Partition it : wanted) {
        if (!present.containsKey(it)) {
          UnboundTerm<?> term =
              Expressions.transform(it.column(), Transforms.fromString(it.transform()));
          int columnId = term.bind(table.schema().asStruct(), true).ref().fieldId();
          update.addField(Arrangement.partitionName(it.column(), it.transform(), columnId), term);
        }
      }
      update.commit();
      removed.stream()
          .filter(it -> !Arrangement.isOwn(it))
          .forEach(it ->
              Arrangement.warn(
                  table,
                  Phrase.of(
                      "no longer has the partition {} that another program added, because `partition_by` overrules it",
                      it.name()),
                  "To keep it, add it to `partition_by` in `sink.layout`, or remove that setting and add the partition again"));
    } catch (ValidationException | IllegalArgumentException e) {
      warnings.warn(
          Warning.of(
                  "MR-ICEBERG-PARTITION",
                  "the table of {collection} does not follow `partition_by`: {}",
                  collection,
                  String.valueOf(e.getMessage()).replaceFirst("(?s) in struct.*", ""))
              .advice("Correct it in `sink.layout`"));
    }
  }

  /** Forgets the sample of a collection, because the next one of this name has other documents. */
  public synchronized void dropped(Namespace collection) {
    chooser.dropped(collection);
  }
}
