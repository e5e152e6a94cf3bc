package dev.millrace.tap.singer;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.Numbers;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The columns that a Singer target creates for a stream: a name and one type for each field.
 * Targets fail if a column changes to text, so a value that does not fit a column that the target
 * knows goes into a further column of text. Only the key cannot have one.
 *
 * <p>Targets made with Meltano's SDK 0.54 keep an integer column if the schema changes to {@code
 * number}, and PostgreSQL then rounds fractions without an error. A run without a state cannot know
 * the target's columns, so whole numbers get a column that also has room for fractions.
 *
 * <p>Not thread-safe.
 */
public final class SingerColumns {
  /** The limit of columns. PostgreSQL allows 1,600, and targets add some of their own. */
  static final int MAX_COLUMNS = 1_500;

  /**
   * Further columns have room of their own, so that one fits beside {@link #MAX_COLUMNS} others.
   */
  private static final int MAX_WITH_FURTHER = 1_580;

  private static final String FURTHER_SUFFIX = "_string";

  /** PostgreSQL's names have 63 bytes. This leaves room for the suffix and a number. */
  private static final int MAX_BYTES_BEFORE_SUFFIX = 53;

  private static final String KEY = "_id";
  private static final int MAX_LINEAR_SEARCH = 16;
  private static final long EXACT_IN_DOUBLE = 1L << 53;

  private final List<Column> columns = new ArrayList<>();
  private final Map<String, Column> byField = new HashMap<>();
  private final Map<String, Column> further = new LinkedHashMap<>();
  private final Map<String, TypeCounts> counts = new LinkedHashMap<>();
  private final DistinctNames names = new DistinctNames();
  private final Set<String> retyped = new LinkedHashSet<>();
  private final Map<String, String> newFurtherNames = new LinkedHashMap<>();
  private boolean hasLegacyColumns;
  private boolean grew;
  private int searchStart;

  /**
   * Creates an empty set of columns.
   *
   * @param hasLegacyColumns whether the target already has columns from Millrace 0.1.0. If so,
   *     columns that are derived from documents before the first schema is written get the field's
   *     unchanged name and that version's types: no integer columns, and text for the key.
   */
  public SingerColumns(boolean hasLegacyColumns) {
    this.hasLegacyColumns = hasLegacyColumns;
  }

  /** The type of a column. */
  public enum Type {
    BOOLEAN("boolean", "{\"type\": [\"null\", \"boolean\"]}"),
    /**
     * Only whole numbers so far. A new column is sent as {@link #NUMBER}, because some targets
     * create a column for each type. This schema is for the columns of Millrace 1.3 and earlier.
     */
    WHOLE("whole", "{\"type\": [\"null\", \"integer\", \"number\"]}"),
    /** For keys, declared columns, and integers that a double cannot hold. */
    INTEGER("integer", "{\"type\": [\"null\", \"integer\"]}"),
    NUMBER("number", "{\"type\": [\"null\", \"number\"]}"),
    /**
     * A number written as text, with all its digits. Targets made with Meltano's SDK store it as a
     * decimal. Others store text, because their numbers have only 15 digits.
     */
    DECIMAL("decimal", "{\"type\": [\"null\", \"string\"], \"format\": \"x-singer.decimal\"}"),
    TIME("date-time", "{\"type\": [\"null\", \"string\"], \"format\": \"date-time\"}"),
    OBJECT("object", "{\"type\": [\"null\", \"object\"]}"),
    /**
     * An array whose schema omits {@code items}. With {@code items}, some targets cannot store
     * nested arrays.
     */
    ARRAY("array", "{\"type\": [\"null\", \"array\"]}"),
    /** An array with the schema that Millrace 0.1.0 sent. */
    ITEMS("items", "{\"type\": [\"null\", \"array\"], \"items\": {}}"),
    TEXT("string", "{\"type\": [\"null\", \"string\"]}");

    private final String word;
    private final String schema;

    Type(String word, String schema) {
      this.word = word;
      this.schema = schema;
    }

    /** The name of this type in the Singer state. */
    public String word() {
      return word;
    }

    /** Returns the type that has this name in the Singer state. */
    public static Optional<Type> of(String word) {
      return Arrays.stream(values()).filter(type -> type.word.equals(word)).findFirst();
    }

    /** Returns the declared type if it can hold values of this type, and otherwise this type. */
    public Type orDeclared(@Nullable Type declared) {
      return declared != null && declared.holdsIfDeclared(this) ? declared : this;
    }

    /** A user who declares a number accepts that the target may round large integers. */
    private boolean holdsIfDeclared(Type value) {
      return holds(value) || (this == NUMBER && value == INTEGER);
    }

    boolean holds(Type value) {
      return this == value
          || this == TEXT
          || (this == INTEGER && value == WHOLE)
          || (this == NUMBER && value == WHOLE)
          || (this == DECIMAL && (NUMBER.holds(value) || value == INTEGER))
          || (this == ITEMS && value == ARRAY);
    }

    /** Whether values are written as JSON strings, whatever their own type is. */
    boolean isWrittenAsText() {
      return this == TEXT || this == DECIMAL;
    }
  }

  /** The column of one field. */
  public static final class Column {
    private final String field;
    private final byte[] fieldName;
    private final String name;
    private final byte[] quotedName;
    private Type type;
    private boolean isSent;
    private boolean isDeclared;

    private Column(String field, String name, Type type) {
      this.field = field;
      this.fieldName = field.getBytes(StandardCharsets.UTF_8);
      this.name = name;
      this.quotedName = new JsonBuffer().quoted(name).ascii(": ").toByteArray();
      this.type = type;
    }

    public String field() {
      return field;
    }

    /** The column's name in the target. */
    public String name() {
      return name;
    }

    public Type type() {
      return type;
    }

    boolean isKey() {
      return field.equals(KEY);
    }

    /** The name as a JSON key, with its quotes and the colon. */
    byte[] quotedName() {
      return quotedName;
    }
  }

  public List<Column> all() {
    return List.copyOf(columns);
  }

  /** Adds a column that an earlier run has already sent to the target. */
  public void restore(String field, String name, Type type) {
    names.keep(name);
    add(new Column(field, name, type)).isSent = true;
  }

  /** Adds the further column that an earlier run has sent for a {@link #restore restored} field. */
  public void restoreFurther(String field, String name) {
    if (byField.containsKey(field)) {
      names.keep(name);
      further.put(field, new Column(field, name, Type.TEXT));
    }
  }

  /** Returns the name of each further column, by its field. */
  public Map<String, String> furtherNames() {
    Map<String, String> byItsField = new LinkedHashMap<>();
    further.forEach((field, column) -> byItsField.put(field, column.name));
    return byItsField;
  }

  /** Returns those {@link #furtherNames} that were created since the last call. */
  public Map<String, String> takeNewFurtherNames() {
    Map<String, String> taken = new LinkedHashMap<>(newFurtherNames);
    newFurtherNames.clear();
    return taken;
  }

  /** Adds a column unless the target has it already. Later values may widen its type. */
  public void declare(String field, Type type) {
    Column column = byField.get(field);
    if (column == null) {
      column =
          add(
              new Column(
                  field, names.of(field), field.equals(KEY) ? initialType(field, type) : type));
    }
    column.isDeclared = column.type == type;
  }

  /** Adds or widens columns so that they can hold the fields of this document. */
  public void note(byte[] bson, int offset) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    int at = offset + 4;
    while (at < last) {
      byte type = bson[at];
      int name = at + 1;
      int value = BsonBytes.cstringEnd(bson, name, last) + 1;
      Column column = of(type, bson, name, value, last);
      Type needed = type(type, bson, value, last);
      if (column != null && needed != null && !column.isKey()) {
        counts.computeIfAbsent(column.field, any -> new TypeCounts()).add(needed);
      }
      at = BsonBytes.skipValue(type, bson, value, last);
    }
  }

  /**
   * Gives each {@link #note noted} field the type of most of its values, instead of text for
   * several types. A full refresh then chooses the columns that the target had before an odd value
   * arrived. Call this before the first schema is written.
   */
  public void useMostFrequentTypes() {
    for (Column column : columns) {
      TypeCounts found = counts.get(column.field);
      if (found != null) {
        Type frequent = found.mostFrequent();
        if (found.allFit(frequent) || furtherColumn(column) != null) {
          column.type = frequent;
        }
      }
    }
  }

  /** Adds a time column for a field that is not part of the documents. */
  void time(String field) {
    Column known = byField.get(field);
    if (known == null) {
      create(field, Type.TIME);
    }
  }

  /**
   * Returns the column for a field's value, after creating or widening it.
   *
   * @return null if the field has no column: its values were all null so far, or the limit of
   *     columns is reached
   */
  @Nullable Column of(byte type, byte[] bson, int name, int value, int limit) {
    Type needed = type(type, bson, value, limit);
    Column column = find(bson, name, value - 1);
    if (column == null) {
      String field = new String(bson, name, value - 1 - name, StandardCharsets.UTF_8);
      column = byField.get(field);
      if (column == null) {
        return needed != null || field.equals(KEY) ? create(field, orText(needed)) : null;
      }
    }
    return needed != null || column.isKey() ? fit(column, orText(needed)) : column;
  }

  /** Returns the column of the {@code _id}, after creating or widening it for this value. */
  @Nullable Column ofKey(byte type, byte[] bson, int value) {
    Type needed = orText(type(type, bson, value, bson.length));
    Column column = byField.get(KEY);
    return column == null ? create(KEY, needed) : fit(column, needed);
  }

  /**
   * Chooses text for a null value. An {@code _id} can be null, but no target accepts null as a key.
   */
  private static Type orText(@Nullable Type needed) {
    return needed == null ? Type.TEXT : needed;
  }

  /**
   * Looks for a field name in the few columns after the previous match, because documents usually
   * have the same field order. After a null result, the caller must still look in {@code byField}.
   */
  private @Nullable Column find(byte[] bson, int from, int to) {
    int size = columns.size();
    for (int i = 0, at = searchStart; i < Math.min(size, MAX_LINEAR_SEARCH); i++, at++) {
      if (at >= size) {
        at = 0;
      }
      byte[] name = columns.get(at).fieldName;
      if (Arrays.equals(bson, from, to, name, 0, name.length)) {
        searchStart = at + 1;
        return columns.get(at);
      }
    }
    return null;
  }

  private @Nullable Column create(String field, Type needed) {
    if (isFull()) {
      return null;
    }
    grew = true;
    if (hasLegacyColumns) {
      names.keep(field);
    }
    String name = hasLegacyColumns ? field : names.of(field);
    return add(new Column(field, name, initialType(field, needed)));
  }

  private Column add(Column column) {
    columns.add(column);
    byField.put(column.field, column);
    return column;
  }

  private Type initialType(String field, Type needed) {
    if (field.equals(KEY)) {
      return Type.INTEGER.holds(needed) && !hasLegacyColumns ? Type.INTEGER : Type.TEXT;
    }
    if (hasLegacyColumns && Type.INTEGER.holds(needed)) {
      return Type.NUMBER;
    }
    return hasLegacyColumns && needed == Type.ARRAY ? Type.ITEMS : needed;
  }

  /** Returns the column itself, widened if necessary, or its further column. */
  private Column fit(Column column, Type needed) {
    if (column.isDeclared ? column.type.holdsIfDeclared(needed) : column.type.holds(needed)) {
      return column;
    }
    Type common = column.isKey() ? Type.TEXT : commonType(column, needed);
    Column other = common == Type.TEXT && column.isSent ? furtherColumn(column) : null;
    if (other != null) {
      return other;
    }
    column.type = common;
    column.isDeclared = false;
    grew = true;
    if (column.isSent && common.isWrittenAsText()) {
      retyped.add(column.field);
    }
    return column;
  }

  /** Returns null for the key, and if the table has no room for another column. */
  private @Nullable Column furtherColumn(Column column) {
    Column other = further.get(column.field);
    if (other == null && !column.isKey() && columns.size() + further.size() < MAX_WITH_FURTHER) {
      other =
          new Column(column.field, names.of(shortened(column.name) + FURTHER_SUFFIX), Type.TEXT);
      further.put(column.field, other);
      newFurtherNames.put(column.field, other.name);
      grew = true;
    }
    return other;
  }

  private static String shortened(String name) {
    CharBuffer rest = CharBuffer.wrap(name);
    StandardCharsets.UTF_8
        .newEncoder()
        .encode(rest, ByteBuffer.allocate(MAX_BYTES_BEFORE_SUFFIX), true);
    return name.substring(0, rest.position());
  }

  /** Returns a type that can hold both the column's earlier values and those of the needed type. */
  private static Type commonType(Column column, Type needed) {
    if (column.type == Type.INTEGER
        || !Type.DECIMAL.holds(column.type)
        || !Type.DECIMAL.holds(needed)) {
      return Type.TEXT;
    }
    // A column of numbers may be a double in the target, which would round the large integer.
    boolean isNumber = column.isSent || column.type == Type.NUMBER;
    return needed == Type.INTEGER && isNumber ? Type.DECIMAL : needed;
  }

  /** Returns the column type that a value needs; null if the value fits any column. */
  private static @Nullable Type type(byte type, byte[] bson, int offset, int limit) {
    return switch (type) {
      case BsonBytes.NULL, BsonBytes.UNDEFINED, BsonBytes.MIN_KEY, BsonBytes.MAX_KEY -> null;
      case BsonBytes.INT32 -> Type.WHOLE;
      case BsonBytes.INT64 -> {
        long value = BsonBytes.readInt64(bson, offset, limit);
        yield value >= -EXACT_IN_DOUBLE && value <= EXACT_IN_DOUBLE ? Type.WHOLE : Type.INTEGER;
      }
      // JSON has no NaN and no infinity, so these need a type that is written as text.
      case BsonBytes.DOUBLE ->
          Double.isFinite(Double.longBitsToDouble(BsonBytes.readInt64(bson, offset, limit)))
              ? Type.NUMBER
              : Type.DECIMAL;
      case BsonBytes.DECIMAL128 -> {
        long low = BsonBytes.readInt64(bson, offset, limit);
        long high = BsonBytes.readInt64(bson, offset + 8, limit);
        yield Numbers.isExactInDouble(high, low) ? Type.NUMBER : Type.DECIMAL;
      }
      case BsonBytes.BOOLEAN -> Type.BOOLEAN;
      case BsonBytes.DATE_TIME, BsonBytes.TIMESTAMP -> Type.TIME;
      case BsonBytes.ARRAY -> Type.ARRAY;
      case BsonBytes.DOCUMENT,
          BsonBytes.REGULAR_EXPRESSION,
          BsonBytes.DB_POINTER,
          BsonBytes.JAVASCRIPT_WITH_SCOPE ->
          Type.OBJECT;
      default -> Type.TEXT;
    };
  }

  boolean isFull() {
    return columns.size() >= MAX_COLUMNS || columns.size() + further.size() >= MAX_WITH_FURTHER;
  }

  boolean grew() {
    boolean before = grew;
    grew = false;
    return before;
  }

  /**
   * Returns the fields whose columns were already sent to the target, and have changed to {@code
   * TEXT} or {@code DECIMAL} since the last call. Some targets lose the old values of such a
   * column.
   */
  public Set<String> retyped() {
    Set<String> fields = new LinkedHashSet<>(retyped);
    retyped.clear();
    return fields;
  }

  /** Appends the schema, and records that the target now knows all columns. */
  void write(JsonBuffer out) {
    if (!byField.containsKey(KEY)) {
      // Declare the key even without a document: targets create its column before any record.
      create(KEY, Type.TEXT);
    }
    out.ascii("{\"type\": \"object\", \"properties\": {");
    for (int i = 0; i < columns.size(); i++) {
      if (i > 0) {
        out.comma();
      }
      Column column = columns.get(i);
      if (!column.isSent && column.type == Type.WHOLE) {
        column.type = Type.NUMBER;
      }
      column.isSent = true;
      out.raw(column.quotedName).ascii(column.type.schema);
    }
    for (Column other : further.values()) {
      out.comma();
      out.raw(other.quotedName).ascii(other.type.schema);
    }
    out.ascii("}}");
    hasLegacyColumns = false;
    grew = false;
  }
}
