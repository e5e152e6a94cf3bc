package dev.millrace.sql.table;

import dev.millrace.json.JsonBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.bson.json.JsonParseException;
import org.bson.json.JsonReader;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object whose fields can be added and removed. Values stay text, so that no number is
 * rounded. An inner object is parsed only if a path leads into it.
 *
 * <p>Methods throw {@link JsonParseException} for text that they cannot divide into fields.
 */
final class JsonObject {
  /** Each value is its JSON text, or a {@code JsonObject}. */
  private final Map<String, Object> fields = new LinkedHashMap<>();

  JsonObject(String text) {
    String json = text.strip();
    if (!json.startsWith("{") || !json.endsWith("}")) {
      throw new JsonParseException("not an object");
    }
    for (int at = json.indexOf('"'); at >= 0; ) {
      int colon = next(json, at, ":");
      int end = next(json, colon + 1, ",}");
      fields.put(
          unquoted(json.substring(at, colon).strip()), json.substring(colon + 1, end).strip());
      at = json.indexOf('"', end);
    }
  }

  /** Finds the first of these characters that is outside of strings, arrays and inner objects. */
  private static int next(String json, int from, String wanted) {
    int depth = 0;
    boolean isInString = false;
    boolean isEscaped = false;
    for (int at = from; at < json.length(); at++) {
      char c = json.charAt(at);
      if (isInString) {
        isInString = isEscaped || c != '"';
        isEscaped = !isEscaped && c == '\\';
      } else if (depth == 0 && wanted.indexOf(c) >= 0) {
        return at;
      } else {
        switch (c) {
          case '"' -> isInString = true;
          case '{', '[' -> depth++;
          case '}', ']' -> depth--;
          default -> {}
        }
      }
    }
    throw new JsonParseException("the object is incomplete");
  }

  static String quoted(String text) {
    return new JsonBuffer(text.length() + 16).quoted(text).toString();
  }

  private static String unquoted(String json) {
    try (JsonReader reader = new JsonReader(json)) {
      return reader.readString();
    }
  }

  /**
   * Adds a value, and the objects that lead to it. Returns false if another value is in the way.
   */
  boolean add(List<String> path, String value) {
    if (path.size() == 1) {
      return fields.putIfAbsent(path.getFirst(), value) == null;
    }
    fields.putIfAbsent(path.getFirst(), "{}");
    JsonObject inner = inner(path.getFirst());
    return inner != null && inner.add(path.subList(1, path.size()), value);
  }

  boolean has(List<String> path) {
    if (path.size() == 1) {
      return fields.containsKey(path.getFirst());
    }
    JsonObject inner = inner(path.getFirst());
    return inner != null && inner.has(path.subList(1, path.size()));
  }

  /** Removes a field if it has this value, and the objects that become empty by that. */
  boolean remove(List<String> path, String value) {
    String name = path.getFirst();
    if (path.size() == 1) {
      return fields.get(name) instanceof String held
          && isSame(held, value)
          && fields.remove(name, held);
    }
    JsonObject inner = inner(name);
    if (inner == null || !inner.remove(path.subList(1, path.size()), value)) {
      return false;
    }
    if (inner.fields.isEmpty()) {
      fields.remove(name);
    }
    return true;
  }

  /** PostgreSQL escapes fewer characters of a string than Millrace does. */
  private static boolean isSame(String one, String other) {
    return one.equals(other)
        || (one.startsWith("\"")
            && other.startsWith("\"")
            && unquoted(one).equals(unquoted(other)));
  }

  private @Nullable JsonObject inner(String name) {
    if (fields.get(name) instanceof String text && text.startsWith("{")) {
      fields.put(name, new JsonObject(text));
    }
    return fields.get(name) instanceof JsonObject object ? object : null;
  }

  @Override
  public String toString() {
    return fields.entrySet().stream()
        .map(it -> quoted(it.getKey()) + ": " + it.getValue())
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
