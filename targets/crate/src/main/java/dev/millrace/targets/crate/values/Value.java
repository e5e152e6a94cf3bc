package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** A JSON value whose numbers keep their notation, from which CrateDB infers a column's type. */
public sealed interface Value {
  /** Lifts the parser's limits, because BSON already limits the size and depth of a document. */
  JsonFactory PARSERS =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  record Fields(Map<String, Value> byName) implements Value {}

  record Elements(List<Value> all) implements Value {}

  record Text(String text) implements Value {}

  record Numeral(String digits) implements Value {}

  record Bool(boolean isTrue) implements Value {}

  record Null() implements Value {}

  static Value parse(byte[] json) {
    try (JsonParser parser =
        PARSERS.createParser(ObjectReadContext.empty(), SurrogatePairs.inUtf8(json))) {
      return parser.nextToken() == null ? new Null() : read(parser);
    }
  }

  private static Value read(JsonParser parser) {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        Map<String, Value> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
          String name = parser.currentName();
          parser.nextToken();
          fields.put(name, read(parser));
        }
        yield new Fields(fields);
      }
      case START_ARRAY -> {
        List<Value> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(read(parser));
        }
        yield new Elements(elements);
      }
      case VALUE_STRING -> new Text(parser.getString());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Numeral(parser.getString());
      case VALUE_TRUE, VALUE_FALSE -> new Bool(parser.getBooleanValue());
      default -> new Null();
    };
  }

  /**
   * Converts the elements of an array, or the values of an object. Any other value stays as it is.
   */
  default Value mapParts(UnaryOperator<Value> conversion) {
    if (this instanceof Fields(var fields)) {
      Map<String, Value> converted = new LinkedHashMap<>(fields);
      converted.replaceAll((name, it) -> conversion.apply(it));
      return new Fields(converted);
    }
    return this instanceof Elements(var all)
        ? new Elements(all.stream().map(conversion).toList())
        : this;
  }

  /** An object with this value as its only field. */
  default Value wrappedIn(String name) {
    return new Fields(Map.of(name, this));
  }

  /** The reverse of {@link #wrappedIn}; any other value stays as it is. */
  default Value unwrapped(String name) {
    return (this instanceof Fields(var fields) && fields.size() == 1)
        ? fields.getOrDefault(name, this)
        : this;
  }

  /** Returns JSON with the spacing of {@code BsonJson}, on which {@link DocumentFitter} relies. */
  default byte[] json() {
    JsonBuffer out = new JsonBuffer();
    write(out);
    return SurrogatePairs.inUtf8(out.toByteArray());
  }

  private void write(JsonBuffer out) {
    String separator = "";
    switch (this) {
      case Fields(var fields) -> {
        out.ascii('{');
        for (Map.Entry<String, Value> field : fields.entrySet()) {
          field.getValue().write(out.ascii(separator).quoted(field.getKey()).ascii(": "));
          separator = ", ";
        }
        out.ascii('}');
      }
      case Elements(var elements) -> {
        out.ascii('[');
        for (Value element : elements) {
          element.write(out.ascii(separator));
          separator = ", ";
        }
        out.ascii(']');
      }
      case Text(String text) -> out.quoted(text);
      case Numeral(String digits) -> out.ascii(digits);
      case Bool(boolean isTrue) -> out.ascii(Boolean.toString(isTrue));
      case Null() -> out.ascii("null");
    }
  }
}
