package dev.millrace.targets.postgres.types;

import dev.millrace.json.JsonBuffer;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Converts an array, or a BSON vector, to an SQL array. It fits only if all its elements do. Arrays
 * inside it become further dimensions, so they must have equal lengths.
 *
 * @param delimiter the element type's {@code typdelim}: a comma, except for {@code box} and the
 *     types of PostGIS
 */
record ArrayOf(PostgresConversion element, char delimiter) implements PostgresConversion {
  /** MAXDIM in the server. */
  private static final int MAX_DIMENSIONS = 6;

  /**
   * For each delimiter, matches a brace, a quoted element or a bare one in the text of an array.
   */
  private static final Map<Character, Pattern> TOKENS = new ConcurrentHashMap<>();

  private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)");

  @Override
  public ColumnType valueType() {
    return ColumnType.JSON;
  }

  @Override
  public @Nullable String stored(Cell cell) {
    Cell json = element.valueType() == ColumnType.NUMBER ? JsonCells.withVectorAsArray(cell) : cell;
    if (!(JsonCells.parse(json) instanceof BsonArray array)) {
      return null;
    }
    List<Integer> lengths = lengths(array);
    if (lengths.size() > MAX_DIMENSIONS || (lengths.contains(0) && !array.isEmpty())) {
      return null;
    }
    StringBuilder text = new StringBuilder();
    return append(array, lengths, text) ? text.toString() : null;
  }

  /** Returns the length of each dimension, as the first elements have it. */
  private List<Integer> lengths(BsonArray array) {
    List<Integer> lengths = new ArrayList<>(List.of(array.size()));
    if (hasDimensions() && !array.isEmpty() && array.getFirst() instanceof BsonArray inner) {
      lengths.addAll(lengths(inner));
    }
    return lengths;
  }

  /** For an element that is JSON or a vector, an inner array is one value. */
  private boolean hasDimensions() {
    return element.valueType() != ColumnType.JSON;
  }

  private boolean append(BsonValue value, List<Integer> lengths, StringBuilder out) {
    if (lengths.isEmpty()) {
      return !(value.isArray() && hasDimensions()) && appendElement(value, out);
    }
    if (!(value instanceof BsonArray array) || array.size() != lengths.getFirst()) {
      return false;
    }
    out.append('{');
    for (int i = 0; i < array.size(); i++) {
      if (i > 0) {
        out.append(delimiter);
      }
      if (!append(array.get(i), lengths.subList(1, lengths.size()), out)) {
        return false;
      }
    }
    out.append('}');
    return true;
  }

  private boolean appendElement(BsonValue value, StringBuilder out) {
    if (value.isNull()) {
      out.append("NULL");
      return true;
    }
    String text = element.stored(JsonCells.of(value));
    if (text != null) {
      out.append('"').append(text.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
    }
    return text != null;
  }

  @Override
  public Object comparable(Object value) {
    String text = value.toString();
    JsonBuffer json = new JsonBuffer();
    if (!text.startsWith("{")) {
      // Another program has written an array whose first index is not 1.
      return json.quoted(text).toByteArray();
    }
    boolean isFirst = true;
    for (Matcher tokens = TOKENS.computeIfAbsent(delimiter, ArrayOf::token).matcher(text);
        tokens.find(); ) {
      String token = tokens.group();
      json.ascii(isFirst || token.equals("}") ? "" : ", ");
      isFirst = token.equals("{");
      switch (token) {
        case "{" -> json.ascii('[');
        case "}" -> json.ascii(']');
        case "NULL" -> json.ascii("null");
        default -> {
          Object same = element.comparable(unquoted(token));
          if (same instanceof byte[] inner) {
            json.raw(inner);
          } else {
            json.quoted(same.toString());
          }
        }
      }
    }
    return json.toByteArray();
  }

  private static Pattern token(char delimiter) {
    return Pattern.compile(
        "(?s)[{}]|\"(?:[^\"\\\\]++|\\\\.)*+\"|[^{}\"\\x{%x}]++".formatted((int) delimiter));
  }

  private static String unquoted(String token) {
    return token.startsWith("\"")
        ? ESCAPE.matcher(token.substring(1, token.length() - 1)).replaceAll("$1")
        : token;
  }

  @Override
  public boolean isComparable() {
    return element.isComparable();
  }

  @Override
  public boolean mayRound() {
    return element.mayRound();
  }

  @Override
  public String castType() {
    return element.castType() + "[]";
  }

  @Override
  public String asValueType(String value) {
    return "to_jsonb(%s)".formatted(neutral(value));
  }

  @Override
  public Optional<String> neutralType() {
    return element.neutralType().map(it -> it + "[]");
  }

  @Override
  public boolean mayBeRejected() {
    return element.mayBeRejected();
  }
}
