package dev.millrace.json;

import dev.millrace.model.Event;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;

/**
 * Writes a change event as JSON. It leaves out the fields that {@code showExpandedEvents} adds,
 * because Millrace requests those only for its own use.
 */
public final class EventJson {
  private static final byte[][] LEFT_OUT = {
    "collectionUUID".getBytes(StandardCharsets.US_ASCII),
    "operationDescription".getBytes(StandardCharsets.US_ASCII),
    "stateBeforeChange".getBytes(StandardCharsets.US_ASCII),
    "nsType".getBytes(StandardCharsets.US_ASCII)
  };

  private EventJson() {}

  /**
   * Appends the event.
   *
   * @throws MalformedBsonException if it is not valid BSON; the buffer may then hold part of it
   */
  public static void write(Event event, JsonMode mode, JsonBuffer out) {
    RawValue raw = event.raw();
    BsonJson.documentWithout(LEFT_OUT, raw.bytes(), raw.offset(), mode, out);
  }
}
