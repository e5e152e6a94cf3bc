package dev.millrace.writer.columns;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Utf8Text;
import dev.millrace.table.internal.FlattenedObject;
import dev.millrace.table.internal.NullValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the fields of some documents, and the types of their values.
 *
 * <p>The counts also show which objects are {@linkplain MapKeys maps}. A map should get one column
 * as a whole. In contrast, each field of a flattened object arrives as a value ({@code Cell}) of
 * its own, and can get its own column.
 */
final class FieldSurvey {
  /**
   * At most this many different top-level fields are counted, to limit memory use. No table has
   * that many columns.
   */
  private static final int MAX_TOP_FIELDS = 20_000;

  /** The corresponding limit for the fields directly inside one object. */
  private static final int MAX_INNER_FIELDS = 2_000;

  /**
   * Rare keys make an object a map only if it has more different keys than this. Up to this number,
   * a column for each key costs little.
   */
  private static final int FEW_KEYS = 20;

  /** A key is rare if at most one in this many objects has it. */
  private static final int RARE_ONE_IN = 10;

  /** More rare keys than this make an object a map, however frequent its other keys are. */
  private static final int MANY_KEYS = 100;

  /**
   * An object needs more random-looking keys than this to count as a map for that reason, because
   * one or two ordinary names can look random by chance.
   */
  private static final int FEW_RANDOM_KEYS = 2;

  /**
   * A field of whole numbers becomes text if more than one in this many of its values is a code. A
   * few bad values must not turn a quantity into text.
   */
  private static final int CODES_ONE_IN = 20;

  private final Map<String, Field> byPath = new HashMap<>();

  /** Stands for the document itself. It is also the head of the linked list of all fields. */
  private final Field root = new Field("");

  private final Predicate<String> isRequired;

  /**
   * @param isRequired selects the fields that are counted even if their object has too many fields
   */
  FieldSurvey(Predicate<String> isRequired) {
    this.isRequired = isRequired;
  }

  /**
   * Counts the fields of one document.
   *
   * @param weight how many times to count it
   */
  void add(List<Cell> row, int weight) {
    Field previous = root;
    for (Cell cell : row) {
      Field field = field(cell.field());
      if (field == null) {
        continue;
      }
      if (field.count() == 0 && !field.hasNulls) {
        // The field occurs for the first time. Link it in after the field that precedes it here.
        field.next = previous.next;
        previous.next = field;
      }
      field.add(cell, weight);
      previous = field;
    }
  }

  /**
   * Returns, for each field with doubles or decimals, one such value as an example. Text counts
   * only in a field without numbers, which gets a number column if a setting asks for one.
   */
  Map<String, Object> fractions() {
    Map<String, Object> fractions = new HashMap<>();
    byPath.forEach((path, field) -> {
      Object example =
          field.countsByType.containsKey(ColumnType.NUMBER) ? field.fraction : field.fractionInText;
      if (example != null) {
        fractions.put(path, example);
      }
    });
    return fractions;
  }

  /**
   * Returns the statistics for a path, and creates them if needed. Returns null if the field is not
   * counted, because an enclosing object or the document has too many fields.
   */
  private @Nullable Field field(String path) {
    Field field = byPath.get(path);
    if (field == null) {
      String outer = FieldPaths.parent(path);
      Field parent = outer == null ? root : field(outer);
      boolean hasRoom =
          parent != null
              && parent.inner.size() < (outer == null ? MAX_TOP_FIELDS : MAX_INNER_FIELDS);
      if (!hasRoom && !isRequired.test(path)) {
        return null;
      }
      field = new Field(path);
      byPath.put(path, field);
      if (parent != null) {
        parent.inner.add(field);
      }
    }
    return field;
  }

  /**
   * Returns the fields in document order. If documents differ, the first document that has a field
   * decides its place: the documents {@code {a, c}} and {@code {a, b}} give a, b, c.
   */
  List<Field> fields() {
    List<Field> fields = new ArrayList<>();
    for (Field each = root.next; each != null; each = each.next) {
      fields.add(each);
    }
    return fields;
  }

  /** The statistics of one field. */
  static final class Field {
    private final String path;

    /**
     * The fields directly inside this field, if it is an object. Other comments in this class call
     * their names the keys of the object.
     */
    private final List<Field> inner = new ArrayList<>();

    /**
     * How many values had each type. Empty strings are not counted, because applications often
     * write them in place of a missing value of any type.
     */
    private final Map<ColumnType, Long> countsByType = new EnumMap<>(ColumnType.class);

    /** The types whose columns would read each of the texts. */
    private final Set<ColumnType> readingAllTexts =
        EnumSet.of(ColumnType.NUMBER, ColumnType.TIMESTAMP);

    private boolean hasNulls;

    /** One of the field's doubles or decimals. */
    private @Nullable Object fraction;

    /** One of the field's texts that read as numbers with a fraction. */
    private @Nullable Object fractionInText;

    /** How often the field was text that has a digit and is no number, such as a postcode. */
    private long codes;

    /** How often the field had a value that was neither null nor a flattened object. */
    private long valueCount;

    /** How often the field was an object whose own fields were counted separately. */
    private long flattenedObjects;

    /** The next field in document order. */
    private @Nullable Field next;

    private Field(String path) {
      this.path = path;
    }

    private void add(Cell cell, int weight) {
      if (cell.value() instanceof NullValue) {
        hasNulls = true;
        return;
      }
      if (cell.value() instanceof FlattenedObject) {
        flattenedObjects += weight;
        return;
      }
      valueCount += weight;
      if (!(cell.value() instanceof Utf8Text text && text.bytes().length == 0)) {
        countsByType.merge(cell.type(), (long) weight, Long::sum);
        if (cell.type() == ColumnType.TEXT) {
          readingAllTexts.removeIf(it -> !TextValues.readsAs(cell, it));
        }
      }
      if (cell.type() == ColumnType.NUMBER && !(cell.value() instanceof Long)) {
        fraction = fraction == null ? cell.value() : fraction;
      } else if (cell.value() instanceof Utf8Text text && hasDigit(text)) {
        Object number = TextValues.read(cell, ColumnType.NUMBER);
        if (number == null) {
          codes += weight;
        } else if (fractionInText == null && !(number instanceof Long)) {
          fractionInText = number;
        }
      }
    }

    private static boolean hasDigit(Utf8Text text) {
      for (byte each : text.bytes()) {
        if (each >= '0' && each <= '9') {
          return true;
        }
      }
      return false;
    }

    String path() {
      return path;
    }

    /**
     * How often the field had a value other than null, with each document counted by its weight.
     */
    long count() {
      return valueCount + flattenedObjects;
    }

    Set<ColumnType> types() {
      return countsByType.isEmpty() ? Set.of(type()) : countsByType.keySet();
    }

    /** As {@link #types}, without text that a column for the other values would read. */
    Set<ColumnType> typesAfterReading() {
      Set<ColumnType> types = EnumSet.copyOf(types());
      if (readingAllTexts.contains(type())) {
        types.remove(ColumnType.TEXT);
      }
      return types;
    }

    boolean isAlwaysFlattened() {
      return valueCount == 0 && flattenedObjects > 0;
    }

    boolean hasInnerFields() {
      return !inner.isEmpty();
    }

    /** Returns the most frequent type, but text for whole numbers among many codes. */
    ColumnType type() {
      ColumnType type = mostFrequentType();
      return type == ColumnType.NUMBER && fraction == null && codes * CODES_ONE_IN > valueCount
          ? ColumnType.TEXT
          : type;
    }

    /** A tie goes to JSON, then text, which accept more values. */
    private ColumnType mostFrequentType() {
      return countsByType.keySet().stream()
          .max(
              Comparator.<ColumnType>comparingLong(type -> countsByType.getOrDefault(type, 0L))
                  .thenComparing(type -> type == ColumnType.JSON)
                  .thenComparing(type -> type == ColumnType.TEXT))
          .orElse(isAlwaysFlattened() ? ColumnType.JSON : ColumnType.TEXT);
    }

    /**
     * Whether the field is an object with more different keys than a table may have columns, or
     * with mostly rare keys.
     */
    boolean hasChangingKeys(int maxColumns) {
      return inner.size() > FEW_KEYS
          && mostKeys(
              key -> inner.size() > maxColumns || key.count() * RARE_ONE_IN <= flattenedObjects);
    }

    /**
     * Whether the field is an object that keeps gaining new keys, such as a key for each user. The
     * signs are many rare keys, or mostly random-looking keys. Each batch may bring only one new
     * key, so this also counts the keys that already have columns in the table.
     */
    boolean collectsKeys(TableColumns table) {
      Map<String, Long> keys = new HashMap<>();
      table.fieldsInside(path).forEach(key -> keys.put(key, 0L));
      inner.forEach(key -> keys.put(key.path, key.count()));
      long rare = keys.values().stream().filter(it -> it * RARE_ONE_IN <= flattenedObjects).count();
      long random =
          keys.entrySet().stream()
              .filter(it -> it.getValue() < flattenedObjects && looksRandom(it.getKey()))
              .count();
      return flattenedObjects > 0
          && (rare > Math.clamp(table.rules().maxColumns() / 2, FEW_KEYS, MANY_KEYS)
              || (random > FEW_RANDOM_KEYS && 2 * random > keys.size()));
    }

    private static boolean looksRandom(String path) {
      return MapKeys.looksRandom(FieldRules.steps(path).getLast());
    }

    /** Whether the field is an object whose keys mostly look like data, such as ids or dates. */
    boolean hasValuesAsKeys() {
      return mostKeys(key -> MapKeys.looksLikeValue(FieldRules.steps(key.path).getLast()));
    }

    /**
     * Whether most of this object's keys meet the condition, counting every occurrence of a key.
     */
    private boolean mostKeys(Predicate<Field> condition) {
      return flattenedObjects > 0
          && inner.stream().mapToLong(key -> condition.test(key) ? key.count() : -key.count()).sum()
              > 0;
    }
  }
}
