package dev.millrace.targets.nats.connection;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * The server's reply to a publish or to a JetStream API request.
 *
 * @param number the request number
 * @param hasNoResponders whether NATS reported "no responders": neither a stream nor JetStream
 *     listens on the subject
 * @param body empty if there were no responders
 */
public record Reply(long number, boolean hasNoResponders, BsonDocument body) {
  private static final BsonDocument NONE = new BsonDocument();
  private static final BsonInt32 ZERO = new BsonInt32(0);
  private static final Pattern LIMIT = Pattern.compile(": ([1-9]\\d{0,8})\\b");

  /** Creates the reply for an error that the client library reports only as a status. */
  public static Reply ofError(long number, int code, String description) {
    BsonDocument error =
        new BsonDocument("err_code", new BsonInt32(code))
            .append("description", new BsonString(description));
    return new Reply(number, false, new BsonDocument("error", error));
  }

  public boolean isError() {
    return hasNoResponders || body.containsKey("error");
  }

  /** The API's stable number of the error; 0 when there is none. */
  public int errorCode() {
    return body.getDocument("error", NONE).getNumber("err_code", ZERO).intValue();
  }

  public String error() {
    return "%s (error %d)"
        .formatted(
            body.getDocument("error", NONE)
                .getString("description", new BsonString("no reason given"))
                .getValue(),
            errorCode());
  }

  /**
   * Returns the exceeded limit that the error's text names, such as the maximum batch size; empty
   * if it names none.
   */
  public OptionalInt limit() {
    Matcher limit = LIMIT.matcher(error());
    return limit.find() ? OptionalInt.of(Integer.parseInt(limit.group(1))) : OptionalInt.empty();
  }

  public long sequence() {
    return body.getNumber("seq", ZERO).longValue();
  }

  public boolean isDuplicate() {
    return body.getBoolean("duplicate", BsonBoolean.FALSE).getValue();
  }

  /**
   * Whether this reply reports the progress of a batch in JetStream's fast ingest protocol, rather
   * than the batch's end.
   */
  public boolean isFlowControl() {
    return body.containsKey("type");
  }
}
