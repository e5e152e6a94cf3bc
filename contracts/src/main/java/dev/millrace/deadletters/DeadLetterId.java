package dev.millrace.deadletters;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Namespace;
import java.util.Optional;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonType;
import org.bson.json.JsonParseException;
import org.bson.json.JsonReader;

/**
 * Identifies a dead letter by the collection and id of the rejected document. A document has at
 * most one dead letter.
 */
public record DeadLetterId(Namespace namespace, String id) {
  /** Returns a cursor for paging: a JSON array of the namespace and the id. */
  public String toText() {
    JsonBuffer json = new JsonBuffer(64).ascii('[');
    return json.quoted(namespace.toString()).ascii(", ").quoted(id).ascii(']').toString();
  }

  /** Reverses {@link #toText}. Returns empty for any other text. */
  public static Optional<DeadLetterId> parse(String text) {
    // Reads single tokens, so that deeply nested input cannot overflow the stack.
    try (JsonReader json = new JsonReader(text)) {
      json.readStartArray();
      String collection = json.readString();
      String id = json.readString();
      boolean ends = json.readBsonType() == BsonType.END_OF_DOCUMENT;
      return ends && collection.indexOf('.') > 0
          ? Optional.of(new DeadLetterId(Namespace.parse(collection), id))
          : Optional.empty();
    } catch (JsonParseException | BsonInvalidOperationException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
