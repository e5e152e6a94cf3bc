package dev.millrace.source.mongo.protocol;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.Event;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/** A change event as raw BSON, with the offsets of its top-level values; 0 for a missing field. */
public final class EventFields {
  private static final Operation[] OPERATIONS = Operation.values();
  private static final byte DOCUMENT = (byte) BsonType.DOCUMENT.getValue();
  private static final byte[] NAMESPACE = "ns".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] FULL_DOCUMENT = "fullDocument".getBytes(StandardCharsets.US_ASCII);

  public final byte[] bytes;
  public final RawValue raw;
  private int operationAt;
  private int timeAt;
  private int keyAt;
  private int uuidAt;
  int tokenAt;
  public int nsAt;
  public int toAt;
  public int fullAt;
  public byte fullType;
  public int splitAt;

  /** Whether the server has removed parts of this event, because it was too large. */
  public boolean slimmed;

  /** True if the event has an {@code lsid}, which only events of transactions have. */
  public boolean inTransaction;

  public EventFields(byte[] bytes, int offset) {
    this.bytes = bytes;
    this.raw = RawValue.document(bytes, offset, BsonBytes.readInt32(bytes, offset));
    for (int at = offset + 4; bytes[at] != 0; ) {
      byte type = bytes[at];
      int name = at + 1;
      int value = BsonBytes.cstringEnd(bytes, name, bytes.length) + 1;
      note(type, name, value - 1 - name, value);
      at = BsonBytes.skipValue(type, bytes, value);
    }
    if (tokenAt == 0) {
      throw Failure.fatal("MR-SOURCE-EVENT", "MongoDB sent a change event without a resume token");
    }
  }

  /** Identifies a field by the length and first letter of its name, which together are unique. */
  private void note(byte type, int name, int length, int value) {
    switch (length) {
      case 4 -> inTransaction |= bytes[name] == 'l';
      case 2 -> {
        if (bytes[name] == 'n') {
          nsAt = value;
        } else if (bytes[name] == 't' && type == DOCUMENT) {
          toAt = value;
        }
      }
      case 3 -> tokenAt = bytes[name] == '_' ? value : tokenAt;
      case 10 -> splitAt = bytes[name] == 's' ? value : splitAt;
      case 11 -> {
        if (bytes[name] == 'd') {
          keyAt = value;
        } else if (bytes[name] == 'c') {
          timeAt = value;
        }
      }
      case 12 -> {
        if (bytes[name] == 'f') {
          fullAt = value;
          fullType = type;
        }
      }
      case 14 -> uuidAt = bytes[name] == 'c' && type == BsonBytes.BINARY ? value : uuidAt;
      case 15 -> slimmed |= bytes[name] == 'm';
      case 13 -> operationAt = bytes[name] == 'o' ? value : operationAt;
      default -> {}
    }
  }

  /**
   * Returns {@code fullDocument}; null if it is missing or null. Also null for a {@code slimmed}
   * event, even if that still has its document.
   */
  public @Nullable BsonDocument document() {
    return fullType == DOCUMENT && !slimmed
        ? RawValue.document(bytes, fullAt, lengthAt(fullAt)).toDocument()
        : null;
  }

  public int lengthAt(int document) {
    return BsonBytes.readInt32(bytes, document);
  }

  public Position token() {
    return Position.of(RawValue.document(bytes, tokenAt, lengthAt(tokenAt)).toDocument());
  }

  public Event event(Operation operation, Namespace namespace) {
    return event(operation, namespace, List.of());
  }

  public Event event(Operation operation, Namespace namespace, List<String> removedKeyFields) {
    return new Event(
        raw,
        operation,
        namespace,
        RawValue.document(bytes, tokenAt, lengthAt(tokenAt)),
        clusterTime(),
        inTransaction,
        removedKeyFields);
  }

  public long clusterTime() {
    return timeAt == 0 ? 0 : BsonBytes.readInt64(bytes, timeAt);
  }

  /** The collection's UUID; null if the event has none. */
  public @Nullable UUID collection() {
    if (uuidAt == 0) {
      return null;
    }
    // The value follows the length and the subtype, in big-endian order.
    ByteBuffer uuid = ByteBuffer.wrap(bytes, uuidAt + 5, 16);
    return new UUID(uuid.getLong(), uuid.getLong());
  }

  /** The {@code _id}, and on a cluster of shards the shard key. */
  public RawValue key() {
    return RawValue.document(bytes, keyAt, lengthAt(keyAt));
  }

  /** The names in {@link #key}, which can be paths with dots. */
  public List<String> keyFields() {
    List<String> names = new ArrayList<>();
    for (int at = keyAt + 4; keyAt != 0 && bytes[at] != 0; ) {
      int end = BsonBytes.cstringEnd(bytes, at + 1, bytes.length);
      names.add(new String(bytes, at + 1, end - at - 1, StandardCharsets.UTF_8));
      at = BsonBytes.skipValue(bytes[at], bytes, end + 1);
    }
    return names;
  }

  /** Identifies the event's transaction, across all shards. */
  public String transaction() {
    BsonDocument event = new RawBsonDocument(bytes, raw.offset(), raw.length());
    return event.getDocument("lsid").toJson() + event.get("txnNumber");
  }

  /**
   * Returns a copy with another operation type, and without {@code fullDocument} and {@code
   * updateDescription}.
   */
  public EventFields as(Operation operation) {
    BsonDocument event = ExactBson.document(raw);
    event.put("operationType", new BsonString(operation.wireName()));
    event.remove("fullDocument");
    event.remove("updateDescription");
    return new EventFields(RawValue.of(event).bytes(), 0);
  }

  public EventFields without(String field) {
    BsonDocument event = ExactBson.document(raw);
    event.remove(field);
    return new EventFields(RawValue.of(event).bytes(), 0);
  }

  /**
   * Returns a copy whose {@code fullDocument} is {@code document}. The field is placed before
   * {@code ns}, as in the server's own events.
   *
   * @param document null for a deleted document
   */
  public EventFields with(@Nullable RawValue document) {
    if (fullAt != 0) {
      return without("fullDocument").with(document);
    }
    int place = nsAt - NAMESPACE.length - 2 - raw.offset();
    int length = FULL_DOCUMENT.length + 2 + (document == null ? 0 : document.length());
    ByteBuffer event =
        ByteBuffer.allocate(raw.length() + length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(bytes, raw.offset(), place)
            .put(document == null ? BsonBytes.NULL : DOCUMENT)
            .put(FULL_DOCUMENT)
            .put((byte) 0);
    if (document != null) {
      event.put(document.bytes(), document.offset(), document.length());
    }
    event.put(bytes, raw.offset() + place, raw.length() - place).putInt(0, event.capacity());
    return new EventFields(event.array(), 0);
  }

  /** Returns the event's operation; null if Millrace does not deliver that kind. */
  public @Nullable Operation operation() {
    if (operationAt == 0) {
      return null;
    }
    int length = lengthAt(operationAt) - 1;
    int text = operationAt + 4;
    for (Operation operation : OPERATIONS) {
      String name = operation.wireName();
      if (name.length() == length && bytes[text] == name.charAt(0) && matches(text, name)) {
        return operation;
      }
    }
    return null;
  }

  private boolean matches(int at, String name) {
    for (int i = 1; i < name.length(); i++) {
      if (bytes[at + i] != name.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  public RawValue id() {
    if (keyAt != 0) {
      for (int at = keyAt + 4; bytes[at] != 0; ) {
        byte type = bytes[at];
        int name = at + 1;
        int value = BsonBytes.cstringEnd(bytes, name, bytes.length) + 1;
        int end = BsonBytes.skipValue(type, bytes, value);
        if (value - name == 4 && bytes[name] == '_' && bytes[name + 1] == 'i') {
          return new RawValue(type, bytes, value, end - value);
        }
        at = end;
      }
    }
    throw Failure.fatal(
        "MR-SOURCE-EVENT", "MongoDB sent a change event without the _id of its document");
  }

  public Namespace namespace(int document) {
    String database = "";
    String collection = "";
    if (document != 0) {
      for (int at = document + 4; bytes[at] != 0; ) {
        byte type = bytes[at];
        int name = at + 1;
        int value = BsonBytes.cstringEnd(bytes, name, bytes.length) + 1;
        String text = new String(bytes, value + 4, lengthAt(value) - 1, StandardCharsets.UTF_8);
        if (bytes[name] == 'd') {
          database = text;
        } else {
          collection = text;
        }
        at = BsonBytes.skipValue(type, bytes, value);
      }
    }
    return new Namespace(database, collection);
  }
}
