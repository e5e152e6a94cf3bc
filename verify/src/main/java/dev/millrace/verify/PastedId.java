package dev.millrace.verify;

import dev.millrace.json.CanonicalKey;
import dev.millrace.table.DocumentKey;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonBinary;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.UuidRepresentation;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;

/**
 * A document's {@code _id} as a person has pasted it, with each value that it can mean. No text is
 * invalid, because any text can be an {@code _id}.
 *
 * @param meanings by their {@link CanonicalKey}, so no two are the same {@code _id} in MongoDB
 */
public record PastedId(String text, Map<String, BsonValue> meanings) {
  private static final Pattern OBJECT_ID = Pattern.compile("\\p{XDigit}{24}");
  private static final Pattern UUID_DIGITS =
      Pattern.compile("\\p{XDigit}{32}|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** No program prints a number with leading zeros, so 007 is only a text. */
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d{0,400})(\\.\\d{1,400})?([eE][-+]?\\d{1,4})?");

  /** A constructor with one argument, as shells and drivers print it. */
  private static final Pattern CALL =
      Pattern.compile("(?:new )?(\\w+)\\(\\s*+([\"']?)([-+.\\w]+)\\2\\s*+\\)");

  private static final Pattern BASE64_CALL =
      Pattern.compile("Binary\\.createFromBase64\\((.+), ?(\\d+)\\)");
  private static final Pattern JSON_START = Pattern.compile("[{\"']|(new )?[A-Z]\\w+\\(");
  private static final Pattern HASHED_KEY =
      Pattern.compile("\\{\"\\$sha256\":\"\\p{XDigit}{64}\"}");

  /** Limits the recursion of the driver's parser. MongoDB stores no deeper nesting. */
  private static final int MAX_BRACKETS = 200;

  /** Ends an id that a list has shortened. */
  private static final String ELLIPSIS = "…";

  public static PastedId of(String text) {
    String bare = text.strip();
    List<BsonValue> values = new ArrayList<>();
    DocumentKey.of(bare, null).ifPresent(values::add);
    values.addAll(objectIds(bare));
    values.addAll(numbers(bare));
    values.addAll(uuids(bare));
    values.addAll(constructed(bare).orElseGet(() -> json(bare)));
    values.add(new BsonString(text));
    values.add(new BsonString(bare));
    return meaning(text, values);
  }

  /** Returns the id with just these meanings, as far as a document can have them. */
  static PastedId meaning(String text, List<BsonValue> values) {
    Map<String, BsonValue> meanings = new LinkedHashMap<>();
    for (BsonValue value : values) {
      keyOf(value).ifPresent(key -> meanings.putIfAbsent(key, value));
    }
    return new PastedId(text, Collections.unmodifiableMap(meanings));
  }

  /** The row key, if the text is the hash that stands for a long {@code _id}. */
  Optional<String> hashedKey() {
    return Optional.of(text.strip()).filter(HASHED_KEY.asMatchPredicate());
  }

  /** The start of the row key, if the text looks like a key that a list has shortened. */
  Optional<String> keyPrefix() {
    return Optional.of(text.strip())
        .filter(it -> it.endsWith(ELLIPSIS) && !it.equals(ELLIPSIS))
        .map(it -> it.substring(0, it.length() - ELLIPSIS.length()));
  }

  private static Optional<String> keyOf(BsonValue value) {
    try {
      return canBeId(value) ? Optional.of(CanonicalKey.of(value)) : Optional.empty();
    } catch (RuntimeException e) {
      // BSON cannot hold the value, for example because a field's name has a NUL.
      return Optional.empty();
    }
  }

  /** A query would take a regular expression or an operator for a condition, and scan. */
  private static boolean canBeId(BsonValue value) {
    return switch (value.getBsonType()) {
      case ARRAY, REGULAR_EXPRESSION, UNDEFINED -> false;
      case DOCUMENT -> {
        BsonDocument fields = value.asDocument();
        boolean isDbRef = fields.containsKey("$ref") && fields.containsKey("$id");
        yield isDbRef || fields.isEmpty() || !fields.getFirstKey().startsWith("$");
      }
      default -> true;
    };
  }

  private static List<BsonValue> objectIds(String text) {
    return OBJECT_ID.matcher(text).matches()
        ? List.of(new BsonObjectId(new ObjectId(text)))
        : List.of();
  }

  /**
   * MongoDB compares numbers by their exact values. So a decimal finds each type that has this
   * value, but the double that is printed as 0.1 is another {@code _id} than the decimal 0.1.
   */
  private static List<BsonValue> numbers(String text) {
    if (!NUMBER.matcher(text).matches()) {
      return List.of();
    }
    BigDecimal exact = new BigDecimal(text);
    List<BsonValue> numbers = new ArrayList<>();
    try {
      BsonValue decimal = new BsonDecimal128(new Decimal128(exact));
      // A whole number becomes an integer again, which servers without decimals can query too.
      numbers.add(DocumentKey.of(CanonicalKey.of(decimal), null).orElse(decimal));
    } catch (NumberFormatException e) {
      // No decimal has so many digits, but a double may have this value.
    }
    double nearest = Double.parseDouble(text);
    if (Double.isFinite(nearest)
        && (BigDecimal.valueOf(nearest).compareTo(exact) == 0
            || new BigDecimal(nearest).compareTo(exact) == 0)) {
      numbers.add(new BsonDouble(nearest));
    }
    return numbers;
  }

  /** Older drivers store a UUID as subtype 3, each with its own order of the bytes. */
  private static List<BsonValue> uuids(String text) {
    if (!UUID_DIGITS.matcher(text).matches()) {
      return List.of();
    }
    String digits = text.replace("-", "");
    UUID uuid =
        new UUID(
            HexFormat.fromHexDigitsToLong(digits, 0, 16),
            HexFormat.fromHexDigitsToLong(digits, 16, 32));
    return Stream.of(UuidRepresentation.values())
        .filter(it -> it != UuidRepresentation.UNSPECIFIED)
        .<BsonValue>map(it -> new BsonBinary(uuid, it))
        .toList();
  }

  /** Empty unless the text calls the constructor of an ObjectId, a UUID or a number. */
  private static Optional<List<BsonValue>> constructed(String text) {
    Matcher call = CALL.matcher(text);
    if (!call.matches()) {
      return Optional.empty();
    }
    String argument = call.group(3);
    return switch (call.group(1)) {
      case "ObjectId", "ObjectID" -> Optional.of(objectIds(argument));
      case "UUID", "LUUID", "JUUID", "CSUUID", "PYUUID" -> Optional.of(uuids(argument));
      case "NumberInt", "NumberLong", "NumberDecimal", "Int32", "Long", "Double", "Decimal128" ->
          Optional.of(numbers(argument));
      default -> Optional.empty();
    };
  }

  /** Reads Extended JSON or the shell's syntax. The query {@code {_id: X}} also means X. */
  private static List<BsonValue> json(String text) {
    String json =
        BASE64_CALL.matcher(text).matches()
            ? BASE64_CALL.matcher(text).replaceFirst("BinData($2, $1)")
            : text;
    if (!JSON_START.matcher(json).lookingAt()
        || json.chars().filter(it -> it == '{' || it == '[').count() > MAX_BRACKETS) {
      return List.of();
    }
    try {
      // The second field shows that the parser has used the whole text for the first.
      BsonDocument parsed = BsonDocument.parse("{value: " + json + ", end: 1}");
      BsonValue value = parsed.get("value");
      if (value == null || !List.copyOf(parsed.keySet()).equals(List.of("value", "end"))) {
        return List.of();
      }
      BsonValue inner =
          value instanceof BsonDocument query && query.size() == 1 ? query.get("_id") : null;
      return inner == null ? List.of(value) : List.of(inner, value);
    } catch (RuntimeException e) {
      // The driver throws many kinds of exception for a text that is no JSON.
      return List.of();
    }
  }
}
