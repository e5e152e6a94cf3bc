package dev.millrace.targets.opensearch.mapping;

import dev.millrace.json.JsonBuffer;
import dev.millrace.targets.opensearch.client.Json;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** A JSON text and its {@link Value}. */
final class ParsedJson {
  private static final int NOWHERE = -1;

  private final byte[] json;
  private final Value value;
  private boolean hasRepeatedName;

  /** Where the second field of a document begins, if its first one is {@code _id}. */
  private int afterId = NOWHERE;

  ParsedJson(byte[] json) {
    this.json = json;
    try (JsonParser parser = Json.MAPPER.createParser(json)) {
      parser.nextToken();
      this.value = read(parser, true);
    }
  }

  Value value() {
    return value;
  }

  private Value read(JsonParser parser, boolean isRoot) {
    return switch (parser.currentToken()) {
      case START_OBJECT -> readFields(parser, isRoot);
      case START_ARRAY -> {
        List<Value> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          items.add(read(parser, false));
        }
        yield new Value.Items(items);
      }
      case VALUE_STRING -> new Value.Text(parser.getString());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Value.Numeral(parser.getString());
      default -> new Value.Literal(parser.getString());
    };
  }

  private Value readFields(JsonParser parser, boolean isRoot) {
    Value.Fields object = new Value.Fields();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      if (isRoot && object.byName().size() == 1 && object.byName().containsKey("_id")) {
        afterId = (int) parser.currentTokenLocation().getByteOffset();
      }
      parser.nextToken();
      if (object.byName().put(name, read(parser, false)) != null) {
        hasRepeatedName = true;
      }
    }
    return object;
  }

  /**
   * Appends the document without its {@code _id} and its closing brace, by copying its text. Does
   * nothing and returns false if the text would differ from that of {@link Value#writeTo}.
   */
  boolean copyWithoutId(JsonBuffer out) {
    if (afterId == NOWHERE || hasRepeatedName || json[json.length - 1] != '}') {
      return false;
    }
    out.ascii('{').raw(json, afterId, json.length - 1 - afterId);
    return true;
  }
}
