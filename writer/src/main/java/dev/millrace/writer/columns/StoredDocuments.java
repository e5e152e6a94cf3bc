package dev.millrace.writer.columns;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDbPointer;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonJavaScriptWithScope;
import org.bson.BsonNull;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.json.JsonParseException;
import org.bson.json.JsonReader;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;

/**
 * Parses the JSON in a table's column {@code document} back to BSON. The column holds either
 * Extended JSON, or {@linkplain dev.millrace.json.PlainJson plain JSON}.
 */
public final class StoredDocuments {
  private static final String JSON_STRING = "\"(?:[^\"\\\\]|\\\\.)*+\"";

  /**
   * Matches an integer with 19 or more digits, which may not fit a long. It also matches whole
   * strings, so that digits inside a string are not mistaken for a number.
   */
  private static final Pattern STRING_OR_LARGE_INTEGER =
      Pattern.compile(JSON_STRING + "|(?<![.\\d])-?\\d{19,}+(?![.eE])");

  /** Matches one JSON token. It skips commas and colons: valid JSON can be parsed without them. */
  private static final Pattern TOKEN = Pattern.compile(JSON_STRING + "|[{}\\[\\]]|[-+.\\w]++");

  /**
   * Matches a {@code $dbPointer} whose fields PostgreSQL's {@code jsonb} has reordered so that
   * {@code $id} is first. They must be swapped back, or the MongoDB driver's parser ends the
   * document too early.
   */
  private static final Pattern REORDERED_POINTER =
      Pattern.compile(
          "(\"\\$dbPointer\": \\{)(\"\\$id\": \\{[^}]*+\\}), (\"\\$ref\": " + JSON_STRING + ")");

  private StoredDocuments() {}

  /** Parses Extended JSON. */
  public static RawBsonDocument extended(String stored) {
    String json = REORDERED_POINTER.matcher(stored).replaceAll("$1$3, $2");
    try {
      return RawBsonDocument.parse(json);
    } catch (NumberFormatException e) {
      // PostgreSQL shows the double 1e22 with all its digits, so the parser reads it as a long,
      // which overflows. Append ".0" to such numbers, so that they are read as doubles.
      return RawBsonDocument.parse(
          STRING_OR_LARGE_INTEGER
              .matcher(json)
              .replaceAll(token ->
                  Matcher.quoteReplacement(
                      isBeyondLong(token.group()) ? token.group() + ".0" : token.group())));
    }
  }

  private static boolean isBeyondLong(String token) {
    return token.charAt(0) != '"' && new BigInteger(token).bitLength() > Long.SIZE - 1;
  }

  /**
   * Parses plain JSON. It does not use the MongoDB driver's parser, which would round decimals, and
   * mistake an ordinary field named {@code $date}, for example, for a type marker.
   */
  public static BsonDocument plain(String json) {
    Matcher tokens = TOKEN.matcher(json);
    return value(next(tokens), tokens).asDocument();
  }

  /**
   * Converts objects back to the BSON types that plain JSON writes as objects: timestamps, regular
   * expressions, code with scope, and DBPointers. It recognizes them by their fields.
   */
  static BsonValue withSpecialTypes(BsonValue value) {
    if (value instanceof BsonArray array) {
      return new BsonArray(array.stream().map(StoredDocuments::withSpecialTypes).toList());
    }
    if (!(value instanceof BsonDocument it)) {
      return value;
    }
    if (it.size() == 2 && it.isInt64("t") && it.isInt64("i")) {
      return new BsonTimestamp(it.getInt64("t").intValue(), it.getInt64("i").intValue());
    } else if (it.size() == 2 && it.isString("pattern") && it.isString("options")) {
      return new BsonRegularExpression(
          it.getString("pattern").getValue(), it.getString("options").getValue());
    } else if (it.size() == 2 && it.isString("code") && it.isDocument("scope")) {
      return new BsonJavaScriptWithScope(it.getString("code").getValue(), it.getDocument("scope"));
    } else if (it.size() == 2
        && it.isString("ref")
        && it.get("id") instanceof BsonString id
        && ObjectId.isValid(id.getValue())) {
      return new BsonDbPointer(it.getString("ref").getValue(), new ObjectId(id.getValue()));
    }
    BsonDocument object = new BsonDocument();
    it.forEach((name, field) -> object.put(name, withSpecialTypes(field)));
    return object;
  }

  private static String next(Matcher tokens) {
    if (!tokens.find()) {
      throw new JsonParseException("the document is incomplete");
    }
    return tokens.group();
  }

  private static BsonValue value(String token, Matcher tokens) {
    return switch (token) {
      case "{" -> {
        BsonDocument object = new BsonDocument();
        for (String name = next(tokens); !name.equals("}"); name = next(tokens)) {
          object.put(text(name), value(next(tokens), tokens));
        }
        yield object;
      }
      case "[" -> {
        BsonArray array = new BsonArray();
        for (String element = next(tokens); !element.equals("]"); element = next(tokens)) {
          array.add(value(element, tokens));
        }
        yield array;
      }
      case "true", "false" -> BsonBoolean.valueOf(token.equals("true"));
      case "null" -> BsonNull.VALUE;
      default -> token.charAt(0) == '"' ? new BsonString(text(token)) : number(token);
    };
  }

  private static String text(String token) {
    try (JsonReader reader = new JsonReader(token)) {
      return reader.readString();
    }
  }

  /**
   * Parses a number as a long or a double if that reproduces its digits, and otherwise as a
   * decimal. The notation does not show the original type, because PostgreSQL's {@code jsonb}
   * writes all numbers without exponents.
   */
  private static BsonValue number(String token) {
    BigDecimal exact = new BigDecimal(token);
    if (exact.scale() == 0 && exact.unscaledValue().bitLength() < Long.SIZE) {
      return new BsonInt64(exact.longValue());
    }
    double nearestDouble = Double.parseDouble(token);
    // Plain JSON writes the double 5 without a fraction, so 5.0 must have been a decimal.
    boolean isDouble =
        Double.isFinite(nearestDouble)
            && (nearestDouble != Math.rint(nearestDouble) || exact.scale() <= 0)
            && BigDecimal.valueOf(nearestDouble).toPlainString().equals(exact.toPlainString());
    return isDouble ? new BsonDouble(nearestDouble) : new BsonDecimal128(Decimal128.parse(token));
  }
}
