package dev.millrace.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;

/**
 * Writes snapshot documents and markers as JSON for a message log. They have the shape of change
 * events, so a consumer needs only one parser. They have no resume token.
 *
 * <ul>
 *   <li>A snapshot document: {@code operationType} is {@code read}, and {@code _id._copy} names the
 *       generation. The document was read at or after {@code clusterTime}. {@code ns}, {@code
 *       documentKey} and {@code fullDocument} are as in an insert.
 *   <li>A refreshed document, which was read again to repair the target, looks the same, with
 *       {@code renewed} as its generation. Its {@code clusterTime} is the time that the stream had
 *       reached when it was delivered. If the document no longer exists, the operation is {@code
 *       delete}.
 *   <li>{@code reset} and {@code swept} mark the start and the end of a snapshot. They have {@code
 *       ns} and {@code generation}; {@code reset} also has {@code since}, a cluster time just
 *       before the snapshot's earliest read.
 *   <li>{@code commit} announces a {@linkplain CommitPoint commit point}. It has {@code
 *       clusterTime}, {@code consistent}, {@code reason} and {@code excluded}.
 * </ul>
 */
public final class CopyJson {
  private static final byte[] OPEN_ROW = "{\"_id\": {\"_copy\": ".getBytes(US_ASCII);
  private static final byte[] ROW_TIME =
      "}, \"operationType\": \"read\", \"clusterTime\": ".getBytes(US_ASCII);
  private static final byte[] DELETE_TIME =
      "}, \"operationType\": \"delete\", \"clusterTime\": ".getBytes(US_ASCII);
  private static final byte[] DATABASE = ", \"ns\": {\"db\": ".getBytes(US_ASCII);
  private static final byte[] COLLECTION = ", \"coll\": ".getBytes(US_ASCII);
  private static final byte[] ROW_KEY = ", \"documentKey\": {\"_id\": ".getBytes(US_ASCII);
  private static final byte[] ROW_DOCUMENT = "}, \"fullDocument\": ".getBytes(US_ASCII);
  private static final byte[] OPEN_TIME = "{\"$timestamp\": {\"t\": ".getBytes(US_ASCII);
  private static final byte[] OPEN_PLAIN_TIME = "{\"t\": ".getBytes(US_ASCII);
  private static final byte[] INCREMENT = ", \"i\": ".getBytes(US_ASCII);

  private CopyJson() {}

  /**
   * Appends a snapshot document, directly from its bytes.
   *
   * @throws MalformedBsonException if it is not valid BSON; the buffer may then hold part of it
   */
  public static void write(Change.Read row, JsonMode mode, JsonBuffer out) {
    RawValue document = row.document();
    out.raw(OPEN_ROW).quoted(row.generation().id()).raw(ROW_TIME);
    key(row, row.copiedAt(), mode, out);
    out.raw(ROW_DOCUMENT);
    BsonJson.document(document.bytes(), document.offset(), mode, out);
    out.ascii('}');
  }

  /**
   * Appends a refreshed document, or a delete if the document no longer exists.
   *
   * @throws MalformedBsonException if it is not valid BSON; the buffer may then hold part of it
   */
  public static void write(Change.Renewed renewed, JsonMode mode, JsonBuffer out) {
    RawValue document = renewed.document();
    out.raw(OPEN_ROW).ascii("\"renewed\"");
    out.raw(document == null ? DELETE_TIME : ROW_TIME);
    key(renewed, renewed.copiedAt(), mode, out);
    if (document == null) {
      out.ascii("}}");
    } else {
      out.raw(ROW_DOCUMENT);
      BsonJson.document(document.bytes(), document.offset(), mode, out);
      out.ascii('}');
    }
  }

  private static void key(Change.OnDocument change, long time, JsonMode mode, JsonBuffer out) {
    RawValue id = change.id();
    time(time, mode, out);
    namespace(change.namespace(), out);
    out.raw(ROW_KEY);
    BsonJson.value(id.type(), id.bytes(), id.offset(), mode, out);
  }

  /** Appends the announcement that a new snapshot of a collection begins. */
  public static void write(Change.Reset announcement, JsonMode mode, JsonBuffer out) {
    out.ascii("{\"operationType\": \"reset\"");
    namespace(announcement.namespace(), out);
    out.ascii(", \"generation\": ").quoted(announcement.generation().id()).ascii(", \"since\": ");
    time(announcement.generation().since(), mode, out);
    out.ascii('}');
  }

  /** Appends the announcement that the new snapshot of a collection is complete. */
  public static void write(Change.Swept announcement, JsonBuffer out) {
    out.ascii("{\"operationType\": \"swept\"");
    namespace(announcement.namespace(), out);
    out.ascii(", \"generation\": ").quoted(announcement.generation().id()).ascii('}');
  }

  /** Appends a commit point, or the withdrawal of the last one. */
  public static void write(Change.Committed announcement, JsonMode mode, JsonBuffer out) {
    CommitPoint point = announcement.point();
    out.ascii("{\"operationType\": \"commit\", \"clusterTime\": ");
    time(point.time(), mode, out);
    out.ascii(", \"consistent\": ").ascii(Boolean.toString(point.consistent()));
    out.ascii(", \"reason\": ").quoted(point.reason()).ascii(", \"excluded\": [");
    String separator = "";
    for (String excluded : point.excluded()) {
      out.ascii(separator).quoted(excluded);
      separator = ", ";
    }
    out.ascii("]}");
  }

  private static void time(long time, JsonMode mode, JsonBuffer out) {
    boolean isPlain = mode == JsonMode.PLAIN;
    out.raw(isPlain ? OPEN_PLAIN_TIME : OPEN_TIME);
    out.number(ClusterTime.seconds(time)).raw(INCREMENT);
    out.number(time & 0xFFFF_FFFFL).ascii(isPlain ? "}" : "}}");
  }

  private static void namespace(Namespace namespace, JsonBuffer out) {
    out.raw(DATABASE).quoted(namespace.database());
    out.raw(COLLECTION).quoted(namespace.collection()).ascii('}');
  }
}
