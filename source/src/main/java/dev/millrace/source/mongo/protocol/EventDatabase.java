package dev.millrace.source.mongo.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * Corrects the database's name in the change stream of one database. After a resume, Atlas Flex can
 * put 24 hex digits and an underscore before the name
 * (https://github.com/powersync-ja/powersync-service/pull/215).
 */
public final class EventDatabase {
  private static final byte[] NAMESPACE = "ns".getBytes(UTF_8);
  private static final byte[] DATABASE = "db".getBytes(UTF_8);

  private final String database;
  private final byte[] expected;
  private final Pattern prefixed;

  /**
   * @param database the one in which the stream was opened; {@code admin} for the stream of all
   *     databases
   */
  public EventDatabase(String database) {
    this.database = database;
    this.expected = database.getBytes(UTF_8);
    this.prefixed = Pattern.compile("(\\p{XDigit}{24}_)" + Pattern.quote(database));
  }

  /** Returns the reply, or a copy with corrected names. */
  public RawReply corrected(RawReply reply) {
    if (database.equals("admin")) {
      return reply;
    }
    for (ReplyOffsets events = new ReplyOffsets(reply); events.hasNext(); ) {
      if (namesAnother(reply.bytes, events.next())) {
        return rewritten(reply);
      }
    }
    return reply;
  }

  private boolean namesAnother(byte[] bytes, int event) {
    int namespace = BsonBytes.findField(bytes, event, NAMESPACE);
    int field =
        namespace < 0 ? -1 : BsonBytes.findField(bytes, namespace + NAMESPACE.length + 2, DATABASE);
    if (field < 0) {
      return false;
    }
    int value = field + DATABASE.length + 2;
    int text = value + Integer.BYTES;
    return !Arrays.equals(
        bytes, text, text + BsonBytes.readInt32(bytes, value) - 1, expected, 0, expected.length);
  }

  private RawReply rewritten(RawReply reply) {
    BsonArray events = new BsonArray();
    for (ReplyOffsets offsets = new ReplyOffsets(reply); offsets.hasNext(); ) {
      int at = offsets.next();
      BsonDocument event =
          ExactBson.document(
              RawValue.document(reply.bytes, at, BsonBytes.readInt32(reply.bytes, at)));
      removePrefix(event);
      events.add(ExactBson.encode(event));
    }
    return reply.withBatch(events);
  }

  private void removePrefix(BsonDocument event) {
    List<BsonDocument> names =
        Stream.of(
                event.get("ns"),
                event.get("to"),
                event.getDocument("operationDescription", new BsonDocument()).get("to"))
            .filter(BsonDocument.class::isInstance)
            .map(BsonDocument.class::cast)
            .toList();
    // A rename can also come from another database that really has such a name.
    if (names.stream().map(EventDatabase::nameIn).anyMatch(database::equals)) {
      return;
    }
    names.stream()
        .map(it -> prefixed.matcher(nameIn(it)))
        .filter(Matcher::matches)
        .findFirst()
        .ifPresent(found ->
            names.forEach(it ->
                it.put("db", new BsonString(nameIn(it).replaceFirst("^" + found.group(1), "")))));
  }

  private static String nameIn(BsonDocument namespace) {
    return namespace.getString("db").getValue();
  }
}
