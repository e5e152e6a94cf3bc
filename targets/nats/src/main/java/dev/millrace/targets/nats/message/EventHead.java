package dev.millrace.targets.nats.message;

import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import java.util.Base64;
import java.util.Set;
import org.bson.BSONException;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.codecs.BsonValueCodec;
import org.bson.codecs.DecoderContext;
import org.bson.json.JsonParseException;
import org.bson.json.JsonReader;

/**
 * Reads an event's position from the first fields of a message's body. The user's document is not
 * read: a field in it may look like Extended JSON without being valid.
 */
final class EventHead {
  private static final String TOKEN = "_id";
  private static final String OPERATION = "operationType";
  private static final String TYPE_BITS = "_typeBits";
  private static final Set<String> NEEDED_FIELDS = Set.of(TOKEN, OPERATION);

  private EventHead() {}

  /**
   * Returns the change stream position of the message's event.
   *
   * @param id the message id, which is the resume token's {@code _data}; only the body has the
   *     complete token
   */
  static LastMessage.EventPosition eventPosition(String id, String body) {
    boolean isDocumentEvent = false;
    try {
      BsonDocument head = read(body);
      isDocumentEvent = Operation.named(operation(head)).map(Operation::isOnDocument).orElse(false);
      Position fromBody = position(head.getDocument(TOKEN));
      if (fromBody.data().equals(id)) {
        return new LastMessage.EventPosition(fromBody, isDocumentEvent);
      }
    } catch (JsonParseException | BSONException | IllegalArgumentException e) {
      // The body has no valid resume token, so use the message id alone.
    }
    return new LastMessage.EventPosition(Position.of(id), isDocumentEvent);
  }

  /**
   * Parses fields until it has the resume token and the operation. A dead letter is parsed
   * completely, because the rejected event's operation is in a later field.
   */
  private static BsonDocument read(String body) {
    BsonDocument head = new BsonDocument();
    try (JsonReader reader = new JsonReader(body)) {
      reader.readStartDocument();
      while ((!head.keySet().containsAll(NEEDED_FIELDS) || isDeadLetter(head))
          && reader.readBsonType() != BsonType.END_OF_DOCUMENT) {
        head.put(
            reader.readName(),
            new BsonValueCodec().decode(reader, DecoderContext.builder().build()));
      }
    }
    return head;
  }

  private static boolean isDeadLetter(BsonDocument head) {
    return head.getString(OPERATION, LastMessage.NOTHING)
        .getValue()
        .equals(LoggedDeadLetters.OPERATION);
  }

  /** Returns the event's operation or, for a dead letter, that of the rejected event. */
  private static String operation(BsonDocument head) {
    return head.getString(isDeadLetter(head) ? "change" : OPERATION, LastMessage.NOTHING)
        .getValue();
  }

  /**
   * Parses a resume token. With {@code json: plain}, its binary field {@code _typeBits} was written
   * as Base64 text.
   */
  private static Position position(BsonDocument token) {
    if (token.get(TYPE_BITS) instanceof BsonString text) {
      token.put(TYPE_BITS, new BsonBinary(Base64.getDecoder().decode(text.getValue())));
    }
    return Position.of(token);
  }
}
