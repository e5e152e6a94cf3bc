package dev.millrace.targets.iceberg.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.MissingField;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.writer.columns.ColumnStorage;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.avro.util.Utf8;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;
import org.jspecify.annotations.Nullable;

/**
 * The columns and partitions that a table has at one moment, and the conversion of rows to them.
 */
public final class RowFormat {
  public static final String ID = "id";
  public static final String DOCUMENT = "document";
  public static final String VERSION = "version";
  public static final String DELETED_AT = "deleted_at";

  /**
   * The columns of a new table. No identifier field: Unity refuses it, and only equality deletes
   * use it.
   */
  public static final Schema OWN_COLUMNS =
      new Schema(
          Types.NestedField.required(1, ID, Types.StringType.get()),
          Types.NestedField.optional(2, DOCUMENT, Types.StringType.get()),
          Types.NestedField.optional(3, TableShape.CHANGED_AT, Types.TimestampType.withZone()),
          Types.NestedField.optional(4, TableShape.MISMATCHES, Types.StringType.get()),
          Types.NestedField.optional(5, VERSION, Types.StringType.get()));

  /**
   * The column of a field.
   *
   * @param id Iceberg's id of the column, which a rename keeps
   * @param settings a hash of the settings that chose its name and type
   * @param widens whether it gets another type for numbers that it cannot hold. False if an older
   *     version created it
   * @param untyped see {@link FieldColumn#isUntyped}
   */
  public record Column(
      int id,
      String field,
      ColumnType type,
      boolean map,
      String settings,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean widens,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean untyped) {
    Column withId(int other) {
      return new Column(other, field, type, map, settings, widens, untyped);
    }
  }

  /** The value of {@link TableLabel#COLUMNS}. */
  public record Columns(List<Column> columns) {}

  private final Schema schema;
  private final PartitionSpec spec;
  private final List<Column> columns;
  private final GenericRecord emptyRow;
  private final PartitionKey partition;
  private final FieldValues values;

  /** Where a row has each column that still exists. */
  private final int[] places;

  private final Map<MissingField, Long> missingValues = new HashMap<>();

  public RowFormat(Table table) {
    this(table, (field, number) -> {});
  }

  /**
   * @param mismatchedNumbers receives each number that the number column of its field cannot hold
   */
  public RowFormat(Table table, BiConsumer<String, Object> mismatchedNumbers) {
    requireOwnColumns(table);
    schema = table.schema();
    spec = table.spec();
    String stored = TableLabel.COLUMNS.of(table);
    columns =
        stored.isEmpty()
            ? List.of()
            : StoredJson.read(stored, Columns.class, table.name()).columns();
    emptyRow = GenericRecord.create(schema);
    partition = new PartitionKey(spec, schema);
    List<Column> present = columns.stream().filter(this::exists).toList();
    places =
        present.stream()
            .mapToInt(it -> schema.columns().indexOf(schema.findField(it.id())))
            .toArray();
    Map<String, Type> types =
        present.stream().collect(Collectors.toMap(Column::field, it -> schema.findType(it.id())));
    values =
        new FieldValues(
            new Storage(types, mismatchedNumbers), present.stream().map(this::describe).toList());
  }

  /** Reports only real numbers that do not fit, so that text never widens a column. */
  private record Storage(Map<String, Type> types, BiConsumer<String, Object> mismatchedNumbers)
      implements ColumnStorage {
    @Override
    public @Nullable Object stored(FieldColumn column, Object value) {
      Object converted = converted(column, value);
      if (converted == null && column.type() == ColumnType.NUMBER) {
        mismatchedNumbers.accept(column.field(), value);
      }
      return converted;
    }

    @Override
    public @Nullable Object storedFromText(FieldColumn column, Object value) {
      return converted(column, value);
    }

    private @Nullable Object converted(FieldColumn column, Object value) {
      return IcebergValues.stored(Objects.requireNonNull(types.get(column.field())), value);
    }
  }

  public static void requireOwnColumns(Table table) {
    for (Types.NestedField own : OWN_COLUMNS.columns()) {
      if (!own.type().equals(table.schema().findType(own.name()))) {
        throw new TableException(
            "table %s lacks column %s of type %s. Add it again, or drop the table"
                .formatted(table.name(), own.name(), own.type()));
      }
    }
    for (Types.NestedField column : table.schema().columns()) {
      if (column.isRequired() && !column.name().equals(ID)) {
        throw new TableException(
            "column %s of table %s does not allow NULL. Allow it, or drop the column"
                .formatted(column.name(), table.name()));
      }
    }
  }

  public Schema schema() {
    return schema;
  }

  public PartitionSpec spec() {
    return spec;
  }

  /** In the order of their creation, with those that a person has dropped. */
  public List<Column> columns() {
    return columns;
  }

  public boolean exists(Column column) {
    return schema.findField(column.id()) != null;
  }

  /** The columns that a person has dropped. */
  public List<FieldColumn> dropped() {
    return places.length == columns.size()
        ? List.of()
        : columns.stream().filter(it -> !exists(it)).map(this::describe).toList();
  }

  public FieldColumn describe(Column column) {
    return new FieldColumn(
        column.field(),
        exists(column) ? schema.findColumnName(column.id()) : "",
        column.type(),
        column.map(),
        column.untyped());
  }

  /** The converter of cells, which counts the values that did not fit. */
  public FieldValues values() {
    return values;
  }

  /** Counts the values that {@link #record} has left out. */
  public Map<MissingField, Long> missingValues() {
    return missingValues;
  }

  public Record record(String id, Row.Put put, long changedAtMicros) {
    Record row = emptyRow.copy();
    FieldValues.Fitted fitted = values.of(put.fields().cells());
    for (int i = 0; i < places.length; i++) {
      row.set(places[i], fitted.stored()[i]);
    }
    for (MissingField field : fitted.missingFields()) {
      missingValues.merge(field, 1L, Long::sum);
    }
    row.setField(ID, id);
    row.setField(DOCUMENT, new Utf8(put.json()));
    row.setField(TableShape.MISMATCHES, fitted.mismatches());
    row.setField(VERSION, put.version());
    row.setField(TableShape.CHANGED_AT, changedAtMicros);
    return row;
  }

  /** A row that is already marked keeps its times. */
  public void markDeleted(Record row, String version, long commitMicros) {
    row.setField(VERSION, version);
    if (row.getField(DELETED_AT) == null) {
      long deletedAt = ChangeClock.microsOf(RowVersion.time(version));
      row.setField(DELETED_AT, deletedAt);
      row.setField(TableShape.CHANGED_AT, Math.max(deletedAt, commitMicros));
    }
  }

  PartitionKey partitionOf(Record row) {
    if (spec.isUnpartitioned()) {
      return partition;
    }
    // Iceberg's transforms need strings, not the bytes that spare a conversion elsewhere.
    for (PartitionField field : spec.fields()) {
      String column = schema.findColumnName(field.sourceId());
      if (row.getField(column) instanceof Utf8 text) {
        row.setField(column, text.toString());
      }
    }
    partition.partition(row);
    return partition.copy();
  }

  /**
   * Returns document and columns as one JSON text, which is the same for a written and a read row.
   */
  public byte[] show(Record row) {
    String document = String.valueOf(row.getField(DOCUMENT));
    if (!document.startsWith("{") || !document.endsWith("}")) {
      return document.getBytes(UTF_8);
    }
    @Nullable Object[] shown = new Object[places.length];
    for (int i = 0; i < places.length; i++) {
      Object value = row.get(places[i]);
      shown[i] =
          value instanceof ByteBuffer bytes
              ? ByteBuffers.toByteArray(bytes)
              : Objects.toString(value, null);
    }
    JsonBuffer json = new JsonBuffer(2 * document.length() + 64).raw(document.getBytes(UTF_8));
    values.show(new FieldValues.Fitted(shown, (String) row.getField(TableShape.MISMATCHES)), json);
    return json.toByteArray();
  }
}
