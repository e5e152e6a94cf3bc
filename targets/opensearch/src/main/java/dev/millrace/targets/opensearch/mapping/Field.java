package dev.millrace.targets.opensearch.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.source.PrivateFields;
import java.time.YearMonth;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * One field of an index's mapping. It predicts what the search server does with a value in this
 * field.
 */
final class Field {
  /** What happens to a value. */
  enum Fit {
    /**
     * Searches find the value. Also used if Millrace cannot predict the outcome for a user's
     * mapping.
     */
    INDEXED,
    /**
     * The server accepts the document, but searches miss the value or see an altered one, such as a
     * rounded number.
     */
    MISSED,
    /** The server would reject the document. */
    REJECTED
  }

  /** Who maps the new fields of an object. */
  enum NewFields {
    /** Millrace maps them. The server ignores the fields that Millrace has not mapped. */
    MILLRACE,
    /**
     * Millrace maps them before it writes. The server guesses a type for any that are still
     * unmapped.
     */
    MILLRACE_OR_SERVER,
    /** Millrace does not map them, because the user has chosen a rule with {@code dynamic}. */
    USER
  }

  private static final Pattern DATE =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\d(T([01]\\d|2[0-3]):[0-5]\\d(:[0-5]\\d(\\.\\d{1,9})?)?(Z|[+-](0\\d|1[0-4]):?[0-5]\\d)?)?");

  /** Occurs in the name of each type that accepts a masked or hashed text. */
  private static final Pattern TEXT_TYPE =
      Pattern.compile(
          "text|keyword|wildcard|search_as_you_type|completion|semantic|binary|disabled");

  private static final Set<String> NUMBERS =
      Set.of("double", "float", "long", "integer", "short", "byte");

  /** The types, apart from numbers, for which this class can predict which values fit. */
  private static final Set<String> PREDICTABLE =
      Set.of("object", "nested", "disabled", "text", "keyword", "binary", "boolean", "date");

  /** The fields inside this object, by name. */
  final Map<String, Field> inner = new HashMap<>();

  /** The type in the mapping, or "disabled" for a field with {@code enabled: false}. */
  final String type;

  final NewFields newFields;
  final JsonNode definition;

  /**
   * Whether only the server can tell which values fit, as for IP addresses, geographic points and
   * vectors.
   */
  final boolean isJudgedByServer;

  /**
   * Whether the definition equals one that Millrace itself creates. If not, it counts as a user's
   * definition.
   */
  private final boolean isOwn;

  /** What happens to a value that the server cannot parse as this type. */
  private final Fit ifMalformed;

  Field(JsonNode definition, NewFields inherited) {
    this.definition = definition;
    this.isOwn = FieldType.isOwn(definition);
    this.type =
        definition.path("enabled").asBoolean(true)
            ? definition.path("type").asString("object")
            : "disabled";
    this.isJudgedByServer =
        !(isNumber() || PREDICTABLE.contains(type))
            || (type.equals("date") && !isOwn)
            || definition
                .path("fields")
                .valueStream()
                .anyMatch(it -> !it.path("type").asString("").matches("text|keyword"));
    this.ifMalformed =
        definition.path("ignore_malformed").asBoolean(false) ? Fit.MISSED : Fit.REJECTED;
    this.newFields =
        switch (definition.path("dynamic").asString("")) {
          case "" -> inherited;
          case "true" -> NewFields.MILLRACE_OR_SERVER;
          default -> NewFields.USER;
        };
    definition
        .path("properties")
        .forEachEntry((name, it) -> inner.put(name, new Field(it, newFields)));
  }

  boolean isObject() {
    return type.equals("object") || type.equals("nested");
  }

  /** Whether the field indexes a whole object without mapping the object's keys. */
  boolean isMap() {
    return type.equals("flattened") || type.equals("flat_object");
  }

  boolean isNumber() {
    return NUMBERS.contains(type);
  }

  boolean isPoint() {
    return type.equals("geo_point");
  }

  boolean isVector() {
    return type.equals("dense_vector") || type.equals("knn_vector");
  }

  /**
   * Whether this is a vector field whose number of dimensions differs from {@code length}. Always
   * false for vectors of bits, whose dimensions do not count array elements.
   */
  boolean hasOtherDimensions(int length) {
    return isVector()
        && definition.path("dims").asInt(definition.path("dimension").asInt(length)) != length
        && !definition.path("element_type").asString("").equals("bit")
        && !definition.path("data_type").asString("").equals("binary");
  }

  /**
   * Decodes a BSON vector. Empty if the value is no vector, or if this field's type cannot hold its
   * numbers.
   */
  Optional<BsonVector> vectorIn(Value value) {
    return switch (type) {
      case "dense_vector", "knn_vector" -> BsonVector.of(value);
      case "double", "float", "half_float" -> BsonVector.of(value).filter(it -> !it.hasBits());
      case "long", "integer", "short", "byte" ->
          BsonVector.of(value).filter(it -> !it.hasBits() && !it.hasFloats());
      default -> Optional.empty();
    };
  }

  /**
   * Counts this field, its multi-fields and its inner fields, as the server does for the index's
   * limit on the number of fields.
   */
  int size() {
    return 1
        + definition.path("fields").size()
        + inner.values().stream().mapToInt(Field::size).sum();
  }

  /**
   * Predicts what the server does with a value, which must be neither an array nor null. For an
   * object, the caller must test the inner fields separately.
   *
   * @param mayBeConverted whether an ingest pipeline may change the value before it is indexed
   */
  Fit fit(Value value, boolean mayBeConverted) {
    if (!isOwn
        && value.asText().filter(PrivateFields::looksConcealed).isPresent()
        && !TEXT_TYPE.matcher(type).find()) {
      // The value is masked or hashed, so this type cannot hold it. REJECTED makes the caller
      // take the value out of the field before the write. If the server rejected the document
      // instead, the index would keep the previous state, which may show the unmasked value.
      return Fit.REJECTED;
    }
    Fit fit = fitType(value, mayBeConverted);
    // The ingest pipeline may make the value fit a user's definition, so let the server decide.
    return fit == Fit.REJECTED && mayBeConverted && !isOwn && !isObject() ? Fit.INDEXED : fit;
  }

  private Fit fitType(Value value, boolean mayBeConverted) {
    boolean isObject = value instanceof Value.Fields;
    return switch (type) {
      case "object", "nested", "flattened", "flat_object" -> isObject ? Fit.INDEXED : Fit.REJECTED;
      case "text", "keyword", "binary" -> isObject ? Fit.REJECTED : fitText(value);
      case "boolean" ->
          value instanceof Value.Literal
              ? Fit.INDEXED
              : value.asText().filter(it -> it.matches("true|false|")).isPresent()
                  ? Fit.MISSED
                  : Fit.REJECTED;
      case "date" -> isObject ? Fit.REJECTED : fitDate(value, mayBeConverted);
      case "double", "float", "long", "integer", "short", "byte" ->
          isObject ? Fit.REJECTED : fitNumber(value);
      // Only the server can tell which values the other types accept, so assume that this one
      // fits.
      default -> Fit.INDEXED;
    };
  }

  private Fit fitText(Value value) {
    if (!(value instanceof Value.Text(String text))) {
      return isOwn || type.equals("text") ? Fit.MISSED : Fit.INDEXED;
    }
    if (text.length() > definition.path("ignore_above").asInt(Integer.MAX_VALUE)) {
      return Fit.MISSED;
    }
    if (text.length() <= FieldType.MAX_TERM_CHARACTERS) {
      return Fit.INDEXED;
    }
    // A keyword field indexes the whole text as one search term, and the server rejects a term
    // that is too long.
    boolean becomesTerm =
        Stream.concat(Stream.of(definition), definition.path("fields").valueStream())
            .anyMatch(it ->
                it.path("type").asString("").equals("keyword")
                    && text.length() <= it.path("ignore_above").asInt(Integer.MAX_VALUE));
    return becomesTerm && text.getBytes(UTF_8).length > FieldType.MAX_TERM_BYTES
        ? Fit.REJECTED
        : Fit.INDEXED;
  }

  /**
   * Whether the value is no prose, and only a longer {@code NAME.keyword} of Millrace's field would
   * hold it. No keyword holds a text such as an image in Base64, so a warning would have no cure.
   */
  boolean escapesExactSearch(Value value) {
    return isOwn
        && value instanceof Value.Text(String text)
        && text.length() > FieldType.SHORT_KEYWORD_CHARACTERS
        && text.length() <= FieldType.MAX_TERM_CHARACTERS
        && type.equals("text")
        && text.length() > definition.path("fields").path("keyword").path("ignore_above").asInt()
        && !Prose.isLong(text);
  }

  private Fit fitDate(Value value, boolean mayBeConverted) {
    if (definition.has("format") || value.asText().filter(Field::isDate).isPresent()) {
      return Fit.INDEXED;
    }
    if (value instanceof Value.Numeral number) {
      // The server reads a number as milliseconds since 1970. A user who has defined the field may
      // intend that. In a field that Millrace has defined, it counts as an altered value.
      return !number.digits().matches("-?\\d{1,15}")
          ? Fit.REJECTED
          : isOwn ? Fit.MISSED : Fit.INDEXED;
    }
    if (mayBeConverted && ifMalformed == Fit.REJECTED) {
      // The index's ingest pipeline may convert the value to a date. If it does not, the server
      // rejects the document, so the value cannot go missing unnoticed.
      return Fit.INDEXED;
    }
    // The server understands more date formats than isDate, such as a year and month alone. So
    // leave the value in the document, but report that searches may miss it.
    return Fit.MISSED;
  }

  static boolean isDate(String text) {
    if (!DATE.matcher(text).matches()) {
      return false;
    }
    int month = Integer.parseInt(text, 5, 7, 10);
    return month >= 1
        && month <= 12
        && YearMonth.of(Integer.parseInt(text, 0, 4, 10), month)
            .isValidDay(Integer.parseInt(text, 8, 10, 10));
  }

  private Fit fitNumber(Value value) {
    if (value instanceof Value.Text(String text)
        && coerces()
        && text.matches("-?\\d{1,19}(\\.\\d{1,19})?")) {
      return fitNumber(new Value.Numeral(text));
    }
    if (!(value instanceof Value.Numeral number)) {
      // With coercion, the server reads an empty text as null.
      return coerces() && value.equals(new Value.Text("")) ? Fit.MISSED : ifMalformed;
    }
    return switch (type) {
      case "double" -> fitFraction(number.fitsDouble(), number, Double.MAX_VALUE);
      case "float" -> fitFraction(number.fitsFloat(), number, Float.MAX_VALUE);
      case "long" -> fitInteger(number, Long.SIZE);
      case "integer" -> fitInteger(number, Integer.SIZE);
      case "short" -> fitInteger(number, Short.SIZE);
      default -> fitInteger(number, Byte.SIZE);
    };
  }

  private boolean coerces() {
    return definition.path("coerce").asBoolean(true);
  }

  private Fit fitFraction(boolean isExact, Value.Numeral number, double largest) {
    if (isExact) {
      return Fit.INDEXED;
    }
    return Math.abs(Double.parseDouble(number.digits())) <= largest ? Fit.MISSED : ifMalformed;
  }

  private Fit fitInteger(Value.Numeral number, int bits) {
    if (!number.isWithin(bits)) {
      return Fit.REJECTED;
    }
    if (number.isWhole()) {
      return Fit.INDEXED;
    }
    return coerces() ? Fit.MISSED : ifMalformed;
  }
}
