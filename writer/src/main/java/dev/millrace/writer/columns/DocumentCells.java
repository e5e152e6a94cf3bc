package dev.millrace.writer.columns;

import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import dev.millrace.table.RowFields;
import dev.millrace.table.TableOptions;
import dev.millrace.table.internal.FlattenedObject;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.bson.BSONException;
import org.bson.BsonBinary;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of fields from the JSON that a row stores in its column {@code document}. These
 * values fill the columns that were added after the row was written. Not thread-safe.
 */
public final class DocumentCells {
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final CellReader reader;
  private final CellReader singleValueReader = new CellReader(ColumnRules.USUAL);
  private final boolean isPlainJson;

  public DocumentCells(TableOptions config, Layout layout) {
    this.reader = CellReader.withOptionalCells(config.columns().rules());
    // Two table layouts can store plain JSON whatever the JSON mode is. With hasRest(), the
    // document omits the values that other columns hold, and is always plain. With TYPED, the
    // tables have had columns for fields from the start, and a setting decides.
    this.isPlainJson =
        config.json() == JsonMode.PLAIN
            || layout.hasRest()
            || (layout == Layout.TYPED && config.columns().plainJson());
  }

  /**
   * Returns the cells of a stored document. Returns none if the JSON is not a valid document, which
   * can happen if another program has written it.
   *
   * @param id the row's key, as stored in the column {@code id}
   */
  public RowFields read(Namespace namespace, String id, String json) {
    try {
      if (!isPlainJson) {
        return read(namespace, StoredDocuments.extended(json));
      }
      BsonDocument document = StoredDocuments.plain(json);
      RowFields fields = read(namespace, document);
      if (StoredDocuments.withSpecialTypes(document) instanceof BsonDocument withBsonTypes
          && !withBsonTypes.equals(document)) {
        fields = mergeReadings(fields, read(namespace, withBsonTypes));
      }
      // The key is a JSON object if the _id has a type such as UUID or date.
      return id.startsWith("{") ? withId(fields) : fields;
    } catch (JsonParseException
        | BSONException
        | NumberFormatException
        | MalformedBsonException e) {
      return RowFields.NONE;
    }
  }

  private RowFields read(Namespace namespace, BsonDocument document) {
    RawValue bson = RawValue.of(document);
    return reader.read(namespace, bson.bytes(), bson.offset());
  }

  /**
   * Merges two readings of one document. Plain JSON writes a BSON timestamp, for example, as an
   * object with the fields {@code t} and {@code i}. A real object may have a column for each field,
   * whereas a timestamp has a single column. The JSON does not show which it was, so the result has
   * the cells for both cases.
   *
   * @param asObjects the result of reading every JSON object as an ordinary object
   * @param asBsonTypes the result of reading the objects that look like a BSON type as that type
   */
  private static RowFields mergeReadings(RowFields asObjects, RowFields asBsonTypes) {
    // An item holds the cells of one array element.
    List<Item> items = new ArrayList<>(asObjects.items());
    for (int i = 0; i < items.size() && items.size() == asBsonTypes.items().size(); i++) {
      Item item = items.get(i);
      items.set(
          i,
          new Item(
              item.array(),
              item.position(),
              union(item.cells(), asBsonTypes.items().get(i).cells())));
    }
    return new RowFields(union(asObjects.cells(), asBsonTypes.cells()), items);
  }

  /**
   * Returns one cell for each field of either list. If both lists have a field, {@code cells} takes
   * precedence, unless its value is an object that was split into a cell for each of its fields.
   */
  private static List<Cell> union(List<Cell> cells, List<Cell> more) {
    Map<String, Cell> byField = new LinkedHashMap<>();
    cells.forEach(it -> byField.put(it.field(), it));
    more.forEach(it ->
        byField.merge(
            it.field(),
            it,
            (first, second) -> first.value() instanceof FlattenedObject ? second : first));
    return List.copyOf(byField.values());
  }

  /**
   * Adds the cell that fills a typed {@code _id} column, such as a UUID column. In plain JSON such
   * an id looks like a string. For a string id, the reader produces only a cell for the
   * pseudo-field {@code ID_AS_TEXT}, so this method copies that cell.
   */
  private static RowFields withId(RowFields fields) {
    List<Cell> cells = new ArrayList<>(fields.cells());
    fields.cells().stream()
        .filter(it -> it.field().equals(FieldRules.ID_AS_TEXT))
        .forEach(it -> cells.add(new Cell(FieldRules.ID, it.type(), it.value())));
    return new RowFields(cells, fields.items());
  }

  /**
   * Restores the type of a value that plain JSON stores as text, such as a date. The JSON does not
   * distinguish a date from a string that looks like one, so the caller must know that the original
   * value fits a column of {@code type}.
   */
  public Cell typed(Namespace namespace, Cell cell, ColumnType type) {
    Object value = cell.type().fitted(cell);
    BsonValue original =
        isPlainJson && value != null && cell.type() == ColumnType.TEXT
            ? parseAs(value.toString(), type)
            : null;
    if (original == null) {
      return cell;
    }
    RawValue bson = RawValue.of(new BsonDocument("value", original));
    return new Cell(
        cell.field(),
        type,
        singleValueReader.read(namespace, bson.bytes(), bson.offset()).cells().getFirst().value());
  }

  /** Whether a cell that {@link #read} has returned is text, and cannot have been an ObjectId. */
  public boolean isText(Cell cell) {
    return cell.type() == ColumnType.TEXT
        && !(isPlainJson && TextValues.mayBeObjectId(String.valueOf(cell.value())));
  }

  private static @Nullable BsonValue parseAs(String text, ColumnType type) {
    try {
      return switch (type) {
        case NUMBER -> NOT_FINITE.contains(text) ? new BsonDouble(Double.parseDouble(text)) : null;
        case TIMESTAMP -> {
          // A finer time than BSON's was text, and its column keeps the microseconds.
          Instant time = Instant.parse(text);
          yield time.equals(time.truncatedTo(ChronoUnit.MILLIS))
              ? new BsonDateTime(time.toEpochMilli())
              : null;
        }
        case UUID -> new BsonBinary(UUID.fromString(text));
        case BINARY -> new BsonBinary(Base64.getDecoder().decode(text));
        case TEXT, OBJECT_ID, BOOLEAN, JSON -> null;
      };
    } catch (DateTimeParseException | IllegalArgumentException | ArithmeticException e) {
      // The text is not of this type. That can happen in a history table, which keeps the past
      // states of documents: the field may have had another type in an earlier state.
      return null;
    }
  }
}
