package dev.millrace.table;

import dev.millrace.internal.JsonSpans;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.internal.ExactValue;
import dev.millrace.table.internal.FlattenedObject;
import dev.millrace.table.internal.NullValue;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.bson.types.Decimal128;
import org.jspecify.annotations.Nullable;

/** Converts the fields of documents to column values. Not thread-safe. */
public final class CellReader {
  /**
   * The size of the cache of fields, whose names repeat in most documents. It must be a power of
   * two.
   */
  private static final int CACHED_FIELDS = 1 << 12;

  /**
   * The range of times that fit a column. It is that of PostgreSQL's {@code timestamptz}: 4713 BC
   * to the year 294276.
   */
  private static final long FIRST_MILLIS = Instant.parse("-4713-11-24T00:00:00Z").toEpochMilli();

  private static final long LAST_MILLIS =
      Instant.parse("+294276-12-31T23:59:59.999Z").toEpochMilli();

  private static final long FIRST_USUAL_MILLIS =
      Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();
  private static final long LAST_USUAL_MILLIS =
      Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

  private final ColumnRules rules;
  private final boolean hasOptionalCells;
  private final boolean hasExactValues;

  /** The root of each collection's tree of fields. */
  private final Map<Namespace, FieldNode> documents = new HashMap<>();

  /** Collections with equal rules share a root, and so the cached fields below it. */
  private final Map<FieldRules, FieldNode> roots = new HashMap<>();

  private final FieldNode[] nodes = new FieldNode[CACHED_FIELDS];
  private final JsonBuffer buffer = new JsonBuffer();
  private final JsonSpans nestedValues = new JsonSpans();

  public CellReader(ColumnRules rules) {
    this(rules, false, false);
  }

  private CellReader(ColumnRules rules, boolean hasOptionalCells, boolean hasExactValues) {
    this.hasExactValues = hasExactValues;
    this.rules = rules;
    this.hasOptionalCells = hasOptionalCells;
  }

  /**
   * Returns a reader that also produces the cells that only some tables need: {@link
   * FieldRules#ID_AS_TEXT}, the fields of a compound id, a {@link NullValue} for each null, and a
   * {@link FlattenedObject} after the fields of each flattened object.
   */
  public static CellReader withOptionalCells(ColumnRules rules) {
    return new CellReader(rules, true, false);
  }

  /** As {@link #withOptionalCells}, with an {@link ExactValue} for doubles, decimals and dates. */
  public static CellReader withExactValues(ColumnRules rules) {
    return new CellReader(rules, true, true);
  }

  /** Whether the collection has a history table, which needs every state of a document. */
  boolean keepsEachState(Namespace namespace) {
    return document(namespace).keepsHistory();
  }

  private FieldNode document(Namespace namespace) {
    return documents.computeIfAbsent(
        namespace, it -> roots.computeIfAbsent(rules.of(it), FieldNode::new));
  }

  /**
   * Reads the fields of the document at {@code offset}, in order. Nulls get only optional cells. An
   * {@code _id} that is an ObjectId or text gets only the optional {@code ID_AS_TEXT} cell, because
   * the row's key already holds it.
   *
   * @throws dev.millrace.json.MalformedBsonException for bytes that are not BSON
   */
  public RowFields read(Namespace namespace, byte[] bson, int offset) {
    return new Reading(bson, null).all(document(namespace), offset);
  }

  /**
   * Returns a row with the cells of {@link #read}, and the document as plain JSON. The cells of
   * top-level objects and arrays are copied from that JSON, which saves converting them twice.
   *
   * @param scratch a buffer whose content is discarded
   */
  Row.Put plainRow(Namespace namespace, String version, RawValue document, JsonBuffer scratch) {
    scratch.clear();
    PlainJson.documentWithSpans(document.bytes(), document.offset(), scratch, nestedValues);
    byte[] json = scratch.toByteArray();
    // This frees the array that a large document has needed.
    scratch.clear();
    Reading reading = new Reading(document.bytes(), json);
    return new Row.Put(version, json, reading.all(document(namespace), document.offset()));
  }

  /** Collects the cells of one document, or of one array element. */
  private final class Reading {
    private final byte[] bson;

    /**
     * The whole document as plain JSON, from which the cells of objects and arrays are copied. If
     * it is null, each of these cells is converted from the BSON.
     */
    private final byte @Nullable [] json;

    private final List<Cell> cells = new ArrayList<>(24);
    private List<Item> items = List.of();

    Reading(byte[] bson, byte @Nullable [] json) {
      this.bson = bson;
      this.json = json;
    }

    RowFields all(FieldNode root, int offset) {
      fields(root, offset);
      return new RowFields(cells, items, null, json);
    }

    void fields(FieldNode in, int offset) {
      int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
      int at = offset + 4;
      while (at < last) {
        byte type = bson[at];
        int nameEnd = BsonBytes.cstringEnd(bson, at + 1, last);
        int value = nameEnd + 1;
        int end = BsonBytes.skipValue(type, bson, value);
        FieldNode node = node(in, bson, at + 1, nameEnd);
        if (type != BsonBytes.NULL && type != BsonBytes.UNDEFINED) {
          field(node, type, value, end);
        } else if (hasOptionalCells
            && node.isColumn
            && !node.isChildTable
            && !node.isTop(FieldRules.ID)) {
          cells.add(new Cell(node.path, ColumnType.TEXT, NullValue.INSTANCE));
        }
        at = end;
      }
    }

    private void field(FieldNode node, byte type, int value, int end) {
      if (node.isChildTable) {
        items(node, type, value, end);
        return;
      }
      boolean isObject = type == BsonBytes.DOCUMENT;
      boolean isWholeId = node.isTop(FieldRules.ID) && !(isObject && node.isFlattened);
      if (isWholeId && node.isColumn) {
        id(type, value, end);
      }
      int before = cells.size();
      if (isObject && node.isOpened) {
        fields(node, value);
        dropIfAllNull(before);
      }
      if (!node.isColumn || isWholeId || (node.isBesideId && !hasOptionalCells)) {
        return;
      }
      if (isObject && node.isFlattened) {
        // Add a cell for the whole object only if one of its fields got a cell. An object such as
        // {} creates no column, so the table cannot tell that its rows contain one. If the object
        // gets a JSON column later, those rows have NULL in it, and new rows must match them.
        if (hasOptionalCells && cells.size() > before) {
          cells.add(new Cell(node.path, ColumnType.JSON, new FlattenedObject(bson, value, end)));
        }

      } else {
        boolean isNested = isObject || type == BsonBytes.ARRAY;
        byte[] converted = isNested && json != null ? nestedValues.copy(value, json) : null;
        cells.add(
            converted == null
                ? cell(node.path, type, bson, value, end)
                : new Cell(node.path, ColumnType.JSON, converted));
      }
    }

    /** An object with only nulls counts as empty, because nothing shows whether it is a map. */
    private void dropIfAllNull(int from) {
      for (int i = from; i < cells.size(); i++) {
        if (!(cells.get(i).value() instanceof NullValue)) {
          return;
        }
      }
      cells.subList(from, cells.size()).clear();
    }

    private void id(byte type, int value, int end) {
      Cell id = cell(FieldRules.ID, type, bson, value, end);
      if (!isKeyItself(type)) {
        cells.add(id);
      }
      if (hasOptionalCells && ColumnType.TEXT.fitted(id) != null) {
        cells.add(new Cell(FieldRules.ID_AS_TEXT, id.type(), id.value()));
      }
    }

    /**
     * Reads an array for its child table. Any other value counts as an array of one element, as in
     * {@code $unwind}.
     */
    private void items(FieldNode array, byte type, int value, int end) {
      if (items.isEmpty()) {
        items = new ArrayList<>();
      } else {
        // A document can have two fields of one name: the last one counts, as in columns.
        items.removeIf(item -> item.array().equals(array.path));
      }
      if (type != BsonBytes.ARRAY) {
        items.add(item(array, 0, type, value, end));
        return;
      }
      int position = 0;
      int at = value + 4;
      while (at < end - 1) {
        int element = BsonBytes.cstringEnd(bson, at + 1, end) + 1;
        int next = BsonBytes.skipValue(bson[at], bson, element);
        items.add(item(array, position++, bson[at], element, next));
        at = next;
      }
    }

    private Item item(FieldNode array, int position, byte type, int value, int end) {
      Reading element = new Reading(bson, null);
      if (type == BsonBytes.DOCUMENT) {
        element.fields(array, value);
      } else if (type != BsonBytes.NULL && type != BsonBytes.UNDEFINED) {
        element.cells.add(cell(Item.VALUE, type, bson, value, end));
      }
      return new Item(array.path, position, element.cells);
    }
  }

  private static boolean isKeyItself(byte type) {
    return type == BsonBytes.OBJECT_ID || type == BsonBytes.STRING || type == BsonBytes.SYMBOL;
  }

  private FieldNode node(FieldNode parent, byte[] bson, int from, int end) {
    int hash = System.identityHashCode(parent);
    for (int i = from; i < end; i++) {
      hash = 31 * hash + bson[i];
    }
    int slot = (hash ^ hash >>> 15) & CACHED_FIELDS - 1;
    FieldNode cached = nodes[slot];
    if (cached == null || !cached.is(parent, bson, from, end)) {
      String name = new String(bson, from, end - from, StandardCharsets.UTF_8);
      cached = new FieldNode(parent, Arrays.copyOfRange(bson, from, end), name);
      nodes[slot] = cached;
    }
    return cached;
  }

  private Cell cell(String name, byte type, byte[] bson, int at, int end) {
    return switch (type) {
      case BsonBytes.STRING, BsonBytes.SYMBOL, BsonBytes.JAVASCRIPT -> {
        // Text with a NUL fits no column: PostgreSQL cannot store it, and SQLite's functions treat
        // the NUL as the end.
        Utf8Text text = BsonBytes.hasNul(bson, at, end) ? null : Utf8Text.ofBson(bson, at, end);
        yield new Cell(name, ColumnType.TEXT, text);
      }
      case BsonBytes.INT32 ->
          new Cell(name, ColumnType.NUMBER, (long) BsonBytes.readInt32(bson, at));
      case BsonBytes.INT64 -> new Cell(name, ColumnType.NUMBER, BsonBytes.readInt64(bson, at));
      case BsonBytes.DOUBLE, BsonBytes.DECIMAL128 ->
          new Cell(name, ColumnType.NUMBER, fraction(type, bson, at));
      case BsonBytes.BOOLEAN ->
          new Cell(name, ColumnType.BOOLEAN, bson[at] == 0 ? "false" : "true");
      case BsonBytes.OBJECT_ID -> new Cell(name, ColumnType.OBJECT_ID, text(type, bson, at));
      case BsonBytes.DATE_TIME -> time(name, bson, at);
      case BsonBytes.BINARY -> {
        if (PlainJson.isUuid(bson, at)) {
          yield new Cell(name, ColumnType.UUID, text(type, bson, at));
        }
        int from = PlainJson.binaryStart(bson, at);
        yield new Cell(name, ColumnType.BINARY, Arrays.copyOfRange(bson, from, end));
      }
      default -> {
        buffer.clear();
        PlainJson.value(type, bson, at, buffer);
        yield new Cell(name, ColumnType.JSON, buffer.toByteArray());
      }
    };
  }

  private Object fraction(byte type, byte[] bson, int at) {
    String text = text(type, bson, at);
    if (!hasExactValues) {
      return text;
    }
    long low = BsonBytes.readInt64(bson, at);
    return type == BsonBytes.DOUBLE
        ? new ExactValue(Double.longBitsToDouble(low), text)
        : new ExactValue(
            Decimal128.fromIEEE754BIDEncoding(BsonBytes.readInt64(bson, at + 8), low), text);
  }

  /** Formats a value as in plain JSON, but without quotes. */
  private String text(byte type, byte[] bson, int at) {
    buffer.clear();
    PlainJson.value(type, bson, at, buffer);
    byte[] json = buffer.array();
    int quotes = json[0] == '"' ? 1 : 0;
    return new String(json, quotes, buffer.size() - 2 * quotes, StandardCharsets.ISO_8859_1);
  }

  private Cell time(String name, byte[] bson, int at) {
    long millis = BsonBytes.readInt64(bson, at);
    String text = null;
    if (millis >= FIRST_USUAL_MILLIS && millis <= LAST_USUAL_MILLIS) {
      text = text(BsonBytes.DATE_TIME, bson, at);
    } else if (millis >= FIRST_MILLIS && millis <= LAST_MILLIS) {
      text = timeOfRareYear(millis);
    }
    return new Cell(
        name,
        ColumnType.TIMESTAMP,
        hasExactValues && text != null ? new ExactValue(Instant.ofEpochMilli(millis), text) : text);
  }

  /**
   * Formats a time outside the years 1 to 9999 as PostgreSQL does: with a longer year, or with
   * {@code BC}.
   */
  private static String timeOfRareYear(long millis) {
    OffsetDateTime time = Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC);
    int year = time.getYear();
    return String.format(
        Locale.ROOT,
        "%04d-%02d-%02dT%02d:%02d:%02d.%03dZ%s",
        year > 0 ? year : 1 - year,
        time.getMonthValue(),
        time.getDayOfMonth(),
        time.getHour(),
        time.getMinute(),
        time.getSecond(),
        time.getNano() / 1_000_000,
        year > 0 ? "" : " BC");
  }
}
