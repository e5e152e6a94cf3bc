package dev.millrace.source.mongo.stream;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.Failure;
import dev.millrace.model.RawValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Joins the fragments into which a server's {@code $changeStreamSplitLargeEvent} cuts an event that
 * exceeds 16 MB. Each fragment is a document of its own with some of the event's top-level fields,
 * a resume token of its own, and {@code splitEvent: {fragment: n, of: m}}; fragments of one event
 * come in order and with nothing between them. The joined event carries the last fragment's token,
 * because a stream that resumed after an earlier fragment would begin in the middle of the event.
 */
final class FragmentJoiner {
  /** The event's fields so far, by their names; null between events. */
  private @Nullable Map<String, Field> joined;

  private int lastFragmentNumber;

  /** The bytes of one field in a reply, from its type to the end of its value. */
  @SuppressWarnings("ArrayRecordComponent") // a view of shared bytes, like RawValue
  private record Field(byte[] bytes, int from, int to) {
    int length() {
      return to - from;
    }
  }

  /**
   * Removes the end of a fragment's resume token, from the fragment number on. The result is the
   * same for all fragments of an event. The removed end has two bytes in the first fragment, and
   * three in later fragments. The token is hexadecimal, so each byte takes two characters.
   */
  static String withoutNumber(String token, BsonDocument splitEvent) {
    int bytes = splitEvent.getNumber("fragment").intValue() == 1 ? 2 : 3;
    return token.substring(0, token.length() - 2 * bytes);
  }

  /** Whether an event has begun, and its last fragment is still missing. */
  boolean isOpen() {
    return joined != null;
  }

  /** Adds a fragment. Returns the whole event after the last fragment, and null before. */
  byte @Nullable [] add(RawValue fragment, RawValue splitEvent) {
    BsonDocument split = splitEvent.toDocument();
    int number = split.getNumber("fragment").intValue();
    int fragmentCount = split.getNumber("of").intValue();
    if (number == 1) {
      joined = new LinkedHashMap<>();
      lastFragmentNumber = 0;
    }
    Map<String, Field> event = joined;
    if (event == null || number != lastFragmentNumber + 1) {
      throw Failure.transientFailure(
          "MR-SOURCE-FRAGMENT",
          "MongoDB sent fragment %d of %d of a large change event after fragment %d"
              .formatted(number, fragmentCount, lastFragmentNumber),
          null);
    }
    lastFragmentNumber = number;
    collect(fragment, event);
    if (number < fragmentCount) {
      return null;
    }
    joined = null;
    event.remove("splitEvent");
    return joinFields(event.values());
  }

  private static void collect(RawValue fragment, Map<String, Field> into) {
    byte[] bytes = fragment.bytes();
    for (int at = fragment.offset() + 4; bytes[at] != 0; ) {
      int nameEnd = BsonBytes.cstringEnd(bytes, at + 1, bytes.length);
      int end = BsonBytes.skipValue(bytes[at], bytes, nameEnd + 1);
      String name = new String(bytes, at + 1, nameEnd - at - 1, StandardCharsets.UTF_8);
      into.put(name, new Field(bytes, at, end));
      at = end;
    }
  }

  /**
   * Joins the fields into one event. It copies raw bytes, because a decoded event would need ten
   * times the memory.
   */
  private static byte[] joinFields(Collection<Field> fields) {
    int length = 4 + fields.stream().mapToInt(Field::length).sum() + 1;
    ByteBuffer event = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN).putInt(length);
    fields.forEach(field -> event.put(field.bytes(), field.from(), field.length()));
    return event.array();
  }
}
