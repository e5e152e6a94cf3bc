package dev.millrace.connect.changeover;

import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import java.util.Map;
import java.util.function.Supplier;
import org.bson.BSONException;
import org.bson.json.JsonParseException;

/** Reads the offset that a replaced connector has stored. */
public final class StoredOffset {
  private StoredOffset() {}

  /**
   * Returns the resume position that {@code reader} parses. {@code offset} is used only in the
   * error message.
   *
   * @throws dev.millrace.model.MillraceException with advice, if {@code reader} cannot parse the
   *     resume token
   */
  public static Position read(Map<String, ?> offset, Supplier<Position> reader) {
    try {
      return reader.get();
    } catch (BSONException | JsonParseException | IllegalArgumentException e) {
      throw Failure.fatal(
          "MR-POSITION-INVALID",
          "the offset "
              + offset
              + " of the connector that Millrace replaces has no resume token that it can read."
              + " Delete it with `curl -X DELETE http://WORKER:8083/connectors/NAME/offsets`"
              + " while the connector is stopped; the connector then starts without an offset",
          e);
    }
  }
}
