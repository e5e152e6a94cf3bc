package dev.millrace.verify;

import dev.millrace.table.RowKey;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Normalizes JSON, so that equal values have equal text however a database reformats them. Fields
 * are sorted, and the last of duplicate names wins. Numbers count by value: {@code 1}, {@code 1.0}
 * and {@code 1E0} are equal. A string stored as {@code {"$escaped": "…"}} equals the original
 * string.
 *
 * <p>Long values become {@linkplain CondensedText hashes} while they are read, because the tree of
 * a large row would take many times its size.
 *
 * <p>A DBPointer equals a reference with the same content, because Millrace 0.1.0 wrote it so in
 * relaxed JSON.
 */
final class JsonValue {
  private static final String ESCAPED = "$escaped";
  private static final String POINTER = "$dbPointer";

  /** Numbers with more digits get an exponent. */
  private static final int PLAIN_DIGITS = 40;

  private static final int MAX_DEPTH = 2_000;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(MAX_DEPTH)
                          .maxNameLength(Integer.MAX_VALUE)
                          .maxStringLength(Integer.MAX_VALUE)
                          .maxNumberLength(10_000)
                          .build())
                  .build())
          .build();

  private JsonValue() {}

  /** Returns the normalized text of JSON in UTF-8. Invalid JSON equals only the same text. */
  static String text(byte[] json) {
    return text(json, json.length);
  }

  /** As {@link #text(byte[])}, of the first bytes. */
  static String text(byte[] json, int length) {
    String text = read(json, length, JsonValue::value);
    // No normalized JSON begins with this character.
    return text == null ? "!" + new String(json, 0, length, StandardCharsets.UTF_8) : text;
  }

  /** Returns a hash of the normalized text of the first bytes. */
  static String hash(byte[] json, int length) {
    return RowKey.sha256(text(json, length));
  }

  /**
   * Returns null for invalid JSON.
   *
   * @param reader gets the parser at the first token, and leaves it at the last
   */
  static <T> @Nullable T read(byte[] json, int length, Function<JsonParser, T> reader) {
    try (JsonParser parser = MAPPER.createParser(json, 0, length)) {
      T value = parser.nextToken() == null ? null : reader.apply(parser);
      return parser.nextToken() == null ? value : null;
    } catch (JacksonException | NumberFormatException e) {
      return null;
    }
  }

  /** Reads the value that begins at the current token, and returns its normalized text. */
  static String value(JsonParser json) {
    return switch (json.currentToken()) {
      case START_OBJECT -> object(json);
      case START_ARRAY -> array(json);
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(json.getDecimalValue());
      case VALUE_STRING -> string(json);
      default -> json.getString();
    };
  }

  private static String array(JsonParser json) {
    CondensedText out = new CondensedText().add('[');
    while (json.nextToken() != JsonToken.END_ARRAY) {
      out.add(value(json)).add(',');
    }
    return out.add(']').toString();
  }

  private static String object(JsonParser json) {
    Map<String, String> fields = new TreeMap<>();
    String unwrapped = null;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken first = json.nextToken();
      if (name.equals(ESCAPED) && first == JsonToken.VALUE_STRING) {
        String escaped = json.getString();
        byte[] quoted = ('"' + escaped + '"').getBytes(StandardCharsets.UTF_8);
        fields.put(name, string(escaped));
        unwrapped = read(quoted, quoted.length, JsonValue::value);
      } else {
        fields.put(name, value(json));
        unwrapped =
            name.equals(POINTER) && first == JsonToken.START_OBJECT ? fields.get(name) : null;
      }
    }
    if (unwrapped != null && fields.size() == 1) {
      return unwrapped;
    }
    CondensedText out = new CondensedText().add('{');
    fields.forEach((name, value) -> out.add(string(name)).add(':').add(value).add(','));
    return out.add('}').toString();
  }

  private static String number(BigDecimal number) {
    BigDecimal value = number.stripTrailingZeros();
    boolean plain = value.scale() <= 0 && value.precision() - value.scale() <= PLAIN_DIGITS;
    return plain ? value.toPlainString() : value.toString();
  }

  private static String string(JsonParser json) {
    Quoted out = new Quoted();
    json.readString(out);
    return out.end();
  }

  private static String string(String text) {
    Quoted out = new Quoted();
    text.chars().forEach(out::write);
    return out.end();
  }

  /** Takes the characters of a string in pieces. */
  private static final class Quoted extends Writer {
    private final CondensedText text = new CondensedText().add('"');

    @Override
    public void write(int character) {
      if (character == '"' || character == '\\') {
        text.add('\\');
      }
      text.add((char) character);
    }

    @Override
    public void write(char[] characters, int from, int length) {
      for (int i = from; i < from + length; i++) {
        write(characters[i]);
      }
    }

    String end() {
      return text.add('"').toString();
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
