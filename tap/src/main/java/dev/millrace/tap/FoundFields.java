package dev.millrace.tap;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields that the tap adds to a {@link DeclaredSchema}. A loader creates a column for each, and
 * updates only the columns of the current schema. So the state keeps these fields for later runs,
 * each with the kind from which the loader has chosen its column. Not thread-safe.
 */
final class FoundFields {
  /** Limits the schema and the state, because some documents use data as field names. */
  private static final int MAX_FIELDS = 2_000;

  /**
   * Each change of the schema costs the loader a commit. So a field that has left the schema this
   * often in one run returns only with a value of its kind.
   */
  private static final int MAX_WITHHOLDINGS = 20;

  private static final int EMPTY_ARRAY_BYTES = 5;

  private final TapStream stream;
  private final Map<String, Kind> kinds = new LinkedHashMap<>();

  /** The fields that have had a value of their kind in a record of this run. */
  private final Set<String> confirmed = new HashSet<>();

  /** The fields that the schema leaves out at present; see {@link #withhold}. */
  private final Set<String> withheld = new HashSet<>();

  private final Map<String, Integer> withholdings = new HashMap<>();

  /** If a sample has several kinds in one field, the first of these applies. */
  enum Kind {
    TIME("date-time", "{\"type\": \"string\", \"format\": \"date-time\"}"),
    NUMBER("number", "{\"type\": \"number\"}"),
    /** An array with times or fractions, whose items the schema describes. */
    ITEMS("items", "{\"type\": \"array\", \"items\": {}}"),
    OBJECT("object", "{\"type\": \"object\"}"),
    ARRAY("array", "{\"type\": \"array\"}");

    private final String word;
    private final String schema;

    Kind(String word, String schema) {
      this.word = word;
      this.schema = schema;
    }

    JsonNode schema() {
      return JsonMapper.shared().readTree(schema);
    }

    /** Whether a loader can store a value of this BSON type in the column for this kind. */
    private boolean holds(byte type) {
      return switch (this) {
        case TIME -> type == BsonBytes.DATE_TIME || type == BsonBytes.TIMESTAMP;
        case NUMBER ->
            type == BsonBytes.DOUBLE
                || type == BsonBytes.DECIMAL128
                || type == BsonBytes.INT32
                || type == BsonBytes.INT64;
        case ITEMS -> type == BsonBytes.ARRAY;
        case OBJECT, ARRAY -> true;
      };
    }

    private static Optional<Kind> of(String word) {
      return Stream.of(values()).filter(it -> it.word.equals(word)).findFirst();
    }
  }

  /**
   * @param stored the result of {@link #toJson} in an earlier run, or a missing node
   */
  FoundFields(TapStream stream, JsonNode stored) {
    this.stream = stream;
    stored.forEachEntry((name, word) -> Kind.of(word.asString("")).ifPresent(it -> add(name, it)));
  }

  JsonNode toJson() {
    ObjectNode stored = JsonMapper.shared().createObjectNode();
    kinds.forEach((name, kind) -> stored.put(name, kind.word));
    return stored;
  }

  Map<String, Kind> kinds() {
    return kinds;
  }

  /** Whether the schema must leave out this field at present. */
  boolean isWithheld(String name) {
    return withheld.contains(name);
  }

  /**
   * Keeps a field out of the schema for a value that its column cannot hold, such as {@code ""} for
   * a date. The loader would otherwise fail at an old document, only because a newer one has given
   * the field its kind. The field returns with the next record that has no such value, within
   * {@link #MAX_WITHHOLDINGS}. Once this run has delivered a value of its kind, it stays in the
   * schema.
   *
   * @param misfits gets each field whose column cannot hold the document's value
   * @return whether the schema has changed
   */
  boolean withhold(RawValue document, Consumer<String> misfits) {
    Set<String> unfit = new HashSet<>();
    forEachValue(
        document,
        (name, type, offset) -> {
          Kind kind = kinds.get(name);
          if (kind == null || type == BsonBytes.NULL || type == BsonBytes.UNDEFINED) {
            return;
          }
          if (!kind.holds(type)) {
            misfits.accept(name);
            unfit.add(name);
          } else if (!confirmed.contains(name) && kindOf(type, document.bytes(), offset) == kind) {
            confirmed.add(name);
          }
        });
    boolean hasChanged = withheld.removeIf(name -> !unfit.contains(name) && mayReturn(name));
    for (String name : unfit) {
      if (!confirmed.contains(name) && withheld.add(name)) {
        withholdings.merge(name, 1, Integer::sum);
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  private boolean mayReturn(String name) {
    return confirmed.contains(name) || withholdings.getOrDefault(name, 0) < MAX_WITHHOLDINGS;
  }

  /** Notes a document before the first schema is sent, while a field's kind can still change. */
  void addSample(RawValue document) {
    forEachField(
        document,
        (name, kind) -> {
          add(name, kind);
          kinds.computeIfPresent(
              name,
              (any, it) -> BinaryOperator.<Kind>minBy(Comparator.naturalOrder()).apply(it, kind));
        });
  }

  /** Notes the document of a record, and returns its fields that are new. */
  List<String> add(RawValue document) {
    List<String> added = new ArrayList<>();
    forEachField(
        document,
        (name, kind) -> {
          if (add(name, kind)) {
            added.add(name);
          }
        });
    return added;
  }

  /** Returns whether the field is new. */
  boolean add(String name, Kind kind) {
    boolean isNew =
        !kinds.containsKey(name)
            && kinds.size() < MAX_FIELDS
            && DeclaredSchema.lacksType(stream, name)
            && DeclaredSchema.arrives(stream, name);
    if (isNew) {
      kinds.put(name, kind);
    }
    return isNew;
  }

  private static void forEachField(RawValue document, BiConsumer<String, Kind> action) {
    forEachValue(
        document,
        (name, type, offset) -> {
          Kind kind = kindOf(type, document.bytes(), offset);
          if (kind != null) {
            action.accept(name, kind);
          }
        });
  }

  private interface ValueAction {
    void accept(String name, byte type, int offset);
  }

  private static void forEachValue(RawValue document, ValueAction action) {
    byte[] bson = document.bytes();
    int last = BsonBytes.documentEnd(bson, document.offset(), bson.length) - 1;
    for (int at = document.offset() + 4; at < last; ) {
      byte type = bson[at];
      int value = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      action.accept(new String(bson, at + 1, value - at - 2, StandardCharsets.UTF_8), type, value);
      at = BsonBytes.skipValue(type, bson, value, last);
    }
  }

  private static @Nullable Kind kindOf(byte type, byte[] bson, int offset) {
    return switch (type) {
      case BsonBytes.DATE_TIME, BsonBytes.TIMESTAMP -> Kind.TIME;
      case BsonBytes.DOUBLE, BsonBytes.DECIMAL128 -> Kind.NUMBER;
      case BsonBytes.DOCUMENT -> Kind.OBJECT;
      case BsonBytes.ARRAY -> kindOfArray(bson, offset);
      default -> null;
    };
  }

  /**
   * Meltano's loader fails if the kind does not suit an existing column, so an empty array must not
   * choose one.
   */
  private static @Nullable Kind kindOfArray(byte[] bson, int offset) {
    if (BsonBytes.readInt32(bson, offset) == EMPTY_ARRAY_BYTES) {
      return null;
    }
    return hasTimeOrFraction(bson, offset) ? Kind.ITEMS : Kind.ARRAY;
  }

  private static boolean hasTimeOrFraction(byte[] bson, int offset) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    for (int at = offset + 4; at < last; ) {
      byte type = bson[at];
      int value = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      boolean isFound =
          switch (type) {
            case BsonBytes.DATE_TIME, BsonBytes.TIMESTAMP, BsonBytes.DOUBLE, BsonBytes.DECIMAL128 ->
                true;
            case BsonBytes.DOCUMENT, BsonBytes.ARRAY -> hasTimeOrFraction(bson, value);
            default -> false;
          };
      if (isFound) {
        return true;
      }
      at = BsonBytes.skipValue(type, bson, value, last);
    }
    return false;
  }
}
