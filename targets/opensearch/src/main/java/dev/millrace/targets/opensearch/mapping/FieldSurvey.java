package dev.millrace.targets.opensearch.mapping;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.json.PlainJson;
import dev.millrace.model.RawValue;
import dev.millrace.writer.columns.MapKeys;
import dev.millrace.writer.columns.internal.KeyUsage;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BSONException;
import org.bson.BsonNull;
import org.bson.BsonValue;

/** Counts the types of one field's values in some documents, and those of the fields inside it. */
public final class FieldSurvey {
  /** Bounds the memory. It is higher than an index's usual limit of fields. */
  private static final int MAX_INNER_FIELDS = 2_000;

  private static final int MANY_KEYS = 300;

  /** Binary data up to this size is probably an id or a hash. */
  private static final int MAX_ID_BYTES = 64;

  private static final Pattern ID =
      Pattern.compile("[0-9a-f]{24}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private static final int BSON_DATE_CHARACTERS = "2026-01-01T00:00:00.000Z".length();

  final Shapes shapes = new Shapes();
  final Map<String, FieldSurvey> inner = new LinkedHashMap<>();
  private final Map<FieldType, Integer> votes = new EnumMap<>(FieldType.class);
  private int count;
  private boolean hasBsonTypes;
  private boolean hasFractions;
  private boolean hasLongs;
  private boolean mayBeText;
  private boolean mayBeBsonDate;
  private int longProse;

  /** Whether a text that is no prose needs a long keyword. */
  private boolean hasLongTerm;

  /** Whether this object stands for the beginning of a name with dots. */
  private boolean isPartOfName;

  /** Adds a document of the source's sample. Its types outweigh all that JSON suggests. */
  public void addSample(RawValue document) {
    try {
      JsonBuffer json = new JsonBuffer();
      PlainJson.document(document.bytes(), document.offset(), json);
      add(Value.parse(json.toByteArray()), document.toDocument(), false);
    } catch (MalformedBsonException | BSONException e) {
      // It becomes a dead letter when it arrives.
    }
  }

  /** Adds a document after those of the sample. */
  public void add(Value document) {
    add(document, BsonNull.VALUE, false);
  }

  /**
   * @param bson the same value with its type; null if that is unknown
   */
  private void add(Value value, BsonValue bson, boolean isInArray) {
    switch (value) {
      case Value.Items(List<Value> all) -> {
        for (int i = 0; i < all.size(); i++) {
          add(all.get(i), bson.isArray() ? bson.asArray().get(i) : BsonNull.VALUE, true);
        }
      }
      case Value.Fields(Map<String, Value> byName) -> {
        vote(FieldType.OBJECT, bson);
        byName.forEach((name, it) -> {
          if (inner.size() < MAX_INNER_FIELDS || inner.containsKey(name)) {
            FieldSurvey field = inner.computeIfAbsent(name, any -> new FieldSurvey());
            BsonValue typed =
                bson.isDocument() ? bson.asDocument().get(name, BsonNull.VALUE) : BsonNull.VALUE;
            field.shapes.add(it, typed, isInArray);
            field.add(it, typed, isInArray);
          }
        });
      }
      case Value.Numeral number -> {
        vote(FieldType.DOUBLE, bson);
        hasFractions |=
            bson.isDouble()
                || bson.isDecimal128()
                || !number.isWhole()
                || !number.isWithin(Long.SIZE);
        hasLongs |= bson.isInt64() || !number.isWithin(54);
      }
      // Programs write an empty text for a missing value of any type.
      case Value.Text(String text) when text.isEmpty() -> votes.putIfAbsent(FieldType.TEXT, 0);
      case Value.Text(String text) -> {
        vote(typeOf(text, bson), bson);
        mayBeText |= bson.isString() || !hasBsonTypes;
        mayBeBsonDate |=
            bson.isDateTime() || (!hasBsonTypes && text.length() == BSON_DATE_CHARACTERS);
        if (Prose.isLong(text)) {
          longProse++;
        } else {
          hasLongTerm |=
              text.length() > FieldType.SHORT_KEYWORD_CHARACTERS
                  && text.length() <= FieldType.MAX_TERM_CHARACTERS;
        }
      }
      case Value.Literal it -> {
        if (!it.equals(Value.Literal.NULL)) {
          vote(FieldType.BOOLEAN, bson);
        }
      }
    }
  }

  private static FieldType typeOf(String text, BsonValue bson) {
    return switch (bson.getBsonType()) {
      case OBJECT_ID -> FieldType.KEYWORD;
      case DATE_TIME -> FieldType.DATE;
      case DOUBLE, DECIMAL128 -> FieldType.DOUBLE;
      case BINARY ->
          bson.asBinary().getData().length <= MAX_ID_BYTES ? FieldType.KEYWORD : FieldType.BINARY;
      default -> ofText(text);
    };
  }

  /** Outside the sample, a date or an id cannot be told from its text, so both get one type. */
  private static FieldType ofText(String text) {
    if (Field.isDate(text)) {
      return FieldType.DATE;
    }
    return ID.matcher(text).matches() ? FieldType.KEYWORD : FieldType.TEXT;
  }

  private void vote(FieldType type, BsonValue bson) {
    count++;
    hasBsonTypes |= !bson.isNull();
    if (!hasBsonTypes || !bson.isNull()) {
      votes.merge(type, 1, Integer::sum);
    }
  }

  int count() {
    return count;
  }

  /** The most frequent type; empty if the field has only nulls. */
  Optional<FieldType> type() {
    return votes.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        // A whole number may get a fraction later, so only 64-bit integers are no doubles.
        .map(it -> it == FieldType.DOUBLE && hasLongs && !hasFractions ? FieldType.LONG : it);
  }

  boolean mayBeText() {
    return mayBeText;
  }

  boolean mayBeBsonDate() {
    return mayBeBsonDate;
  }

  /** Whether most values are long prose, and no other value needs a long keyword. */
  boolean isProse() {
    return longProse > count / 2 && !hasLongTerm;
  }

  /**
   * The inner fields as the servers see them, for which {@code a.b} is a field inside {@code a}.
   */
  Map<String, FieldSurvey> innerWithDotsAsSteps() {
    FieldSurvey expanded = new FieldSurvey();
    inner.forEach((name, it) -> {
      if (Mapping.isValid(name, false)) {
        FieldSurvey field = expanded;
        for (String step : name.split("\\.", -1)) {
          field.isPartOfName = true;
          field.count += it.count;
          field.votes.merge(FieldType.OBJECT, it.count, Integer::sum);
          field = field.inner.computeIfAbsent(step, any -> new FieldSurvey());
        }
        field.addAll(it);
      }
    });
    return expanded.inner;
  }

  private void addAll(FieldSurvey other) {
    count += other.count;
    hasFractions |= other.hasFractions;
    hasLongs |= other.hasLongs;
    longProse += other.longProse;
    hasLongTerm |= other.hasLongTerm;
    mayBeText |= other.mayBeText;
    mayBeBsonDate |= other.mayBeBsonDate;
    isPartOfName |= other.isPartOfName;
    shapes.addAll(other.shapes);
    other.votes.forEach((type, number) -> votes.merge(type, number, Integer::sum));
    other.inner.forEach(
        (name, it) -> inner.computeIfAbsent(name, any -> new FieldSurvey()).addAll(it));
  }

  /**
   * Whether the objects have numbers under the same few keys, such as the stock by size. A map's
   * field would compare those numbers as text.
   */
  boolean hasNumbersUnderFixedKeys() {
    return hasFixedKeys(KeyUsage.FEW)
        && descendants().anyMatch(it -> it.votes.containsKey(FieldType.DOUBLE));
  }

  /** Whether the same keys recur in the objects, and would take at most this many fields. */
  boolean hasFixedKeys(int maxFields) {
    KeyUsage keys = keys();
    return keys.isFixed()
        && !keys.isMostly(key -> key.contains("."))
        && descendants().count() <= maxFields;
  }

  private Stream<FieldSurvey> descendants() {
    return inner.values().stream().flatMap(it -> Stream.concat(Stream.of(it), it.descendants()));
  }

  /** Whether the field is an object whose keys are data, or too many to be fields. */
  boolean isMap() {
    if (isPartOfName) {
      return false;
    }
    KeyUsage keys = keys();
    return inner.size() > MANY_KEYS
        || keys.isMostly(key -> MapKeys.looksLikeValue(key) || key.contains("."))
        || keys.isScattered();
  }

  private KeyUsage keys() {
    Map<String, Integer> counts = new HashMap<>();
    inner.forEach((name, it) -> counts.put(name, it.count));
    return new KeyUsage(counts, count);
  }
}
