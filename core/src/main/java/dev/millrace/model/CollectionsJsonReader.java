package dev.millrace.model;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.bson.BsonDocument;

/**
 * Reads the JSON that {@link CollectionCopies} writes. A start reads thousands of collections
 * before any code is compiled, and nearly all have a complete snapshot. Their text is matched
 * directly, in a fraction of the time that the driver's parser takes; it reads all others.
 *
 * <p>Text of another form causes a {@link RuntimeException}.
 */
final class CollectionsJsonReader {
  private final String json;
  private final Map<Namespace, CollectionCopy> copies = new TreeMap<>();
  private int at;

  /**
   * @param start where the opening brace of the collections is
   */
  CollectionsJsonReader(String json, int start) {
    this.json = json;
    this.at = start;
  }

  Map<Namespace, CollectionCopy> read() {
    expect("{");
    if (!skip("}")) {
      do {
        int start = at;
        if (!readComplete()) {
          at = endOfMember(start);
          BsonDocument member = BsonDocument.parse("{" + json.substring(start, at) + "}");
          copies.putAll(CollectionCopies.ofDocument(member));
        }
      } while (skip(", "));
      expect("}");
    }
    return copies;
  }

  /** After {@link #read}: the position after the closing brace. */
  int end() {
    return at;
  }

  /** Returns false if the next member is anything but a collection with a complete snapshot. */
  private boolean readComplete() {
    expect("\"");
    String name = upTo('"');
    if (name.indexOf('\\') >= 0 || !skip("\": {\"s\": \"DONE\", \"g\": \"")) {
      return false;
    }
    String generation = upTo('"');
    if (generation.indexOf('\\') >= 0 || !skip("\", \"t\": {\"$timestamp\": {\"t\": ")) {
      return false;
    }
    long seconds = Integer.parseUnsignedInt(upTo(','));
    expect(", \"i\": ");
    int increment = Integer.parseUnsignedInt(upTo('}'));
    long since = seconds << Integer.SIZE | Integer.toUnsignedLong(increment);
    if (!skip("}}, \"u\": {\"$binary\": {\"base64\": \"")) {
      return false;
    }
    ByteBuffer uuid = ByteBuffer.wrap(Base64.getDecoder().decode(upTo('"')));
    expect("\", \"subType\": \"04\"}}");
    long copied = count(", \"n\": {\"$numberLong\": \"");
    long estimated = count(", \"of\": {\"$numberLong\": \"");
    if (uuid.remaining() != 2 * Long.BYTES || !skip("}")) {
      return false;
    }
    copies.put(
        Namespace.parse(name),
        new CollectionCopy(
            new UUID(uuid.getLong(), uuid.getLong()),
            new Generation(generation, since),
            CollectionCopy.Status.DONE,
            false,
            "",
            List.of(),
            copied,
            estimated));
    return true;
  }

  /** 0 if the member is left out. */
  private long count(String beginning) {
    if (!skip(beginning)) {
      return 0;
    }
    long count = Long.parseLong(upTo('"'));
    expect("\"}");
    return count;
  }

  private String upTo(char end) {
    int start = at;
    at = json.indexOf(end, start);
    return json.substring(start, at);
  }

  private boolean skip(String text) {
    boolean follows = json.startsWith(text, at);
    at += follows ? text.length() : 0;
    return follows;
  }

  private void expect(String text) {
    if (!skip(text)) {
      throw new IllegalArgumentException("expected %s at %d".formatted(text, at));
    }
  }

  /** After the brace that closes the value of the member that begins there. */
  private int endOfMember(int start) {
    int depth = 0;
    boolean inString = false;
    for (int i = start; ; i++) {
      char c = json.charAt(i);
      if (c == '\\') {
        i++;
      } else if (c == '"') {
        inString = !inString;
      } else if (!inString && c == '{') {
        depth++;
      } else if (!inString && c == '}' && --depth == 0) {
        return i + 1;
      }
    }
  }
}
