package dev.millrace.connect.mongokafka;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Removes the fields that {@code showExpandedEvents} adds to change events. Millrace needs that
 * option, but consumers of MongoDB's connector do not expect the fields.
 */
final class PlainEvent {
  private static final Set<String> ONLY_EXPANDED =
      Set.of("collectionUUID", "operationDescription", "stateBeforeChange", "nsType");
  private static final Set<String> ONLY_EXPANDED_OF_UPDATE = Set.of("disambiguatedPaths");
  private static final String UPDATE = "updateDescription";
  private static final int LENGTH_PREFIX_BYTES = 4;

  private PlainEvent() {}

  /** Returns a copy of the event without the expanded fields. */
  static RawValue of(RawValue event) {
    byte[] to = new byte[event.length()];
    int length = copy(event.bytes(), event.offset(), ONLY_EXPANDED, to, 0);
    return RawValue.document(to, 0, length);
  }

  /** Copies a document without the given fields, and returns the position after the copy. */
  private static int copy(byte[] from, int offset, Set<String> without, byte[] to, int start) {
    int at = offset + LENGTH_PREFIX_BYTES;
    int end = start + LENGTH_PREFIX_BYTES;
    while (from[at] != 0) {
      int nameEnd = BsonBytes.cstringEnd(from, at + 1, from.length);
      int next = BsonBytes.skipValue(from[at], from, nameEnd + 1);
      String name = new String(from, at + 1, nameEnd - at - 1, StandardCharsets.UTF_8);
      if (name.equals(UPDATE) && from[at] == BsonBytes.DOCUMENT) {
        System.arraycopy(from, at, to, end, nameEnd + 1 - at);
        end = copy(from, nameEnd + 1, ONLY_EXPANDED_OF_UPDATE, to, end + nameEnd + 1 - at);
      } else if (!without.contains(name)) {
        System.arraycopy(from, at, to, end, next - at);
        end += next - at;
      }
      at = next;
    }
    to[end++] = 0;
    int length = end - start;
    for (int i = 0; i < LENGTH_PREFIX_BYTES; i++) {
      to[start + i] = (byte) (length >>> (8 * i));
    }
    return end;
  }
}
