package dev.millrace.targets.nats;

import dev.millrace.sink.Delivery;
import java.util.List;

/** A way of getting a parcel's messages into the stream, in order and expecting its end. */
interface Publisher {
  /**
   * May pass these messages to the server without storing them. The next {@link #send} begins with
   * them, and has at least one more.
   */
  default void sendAhead(List<OutgoingMessage> messages) {}

  Delivery send(MessageBatch load);

  /** Whether copied rows need message ids. */
  boolean identifiesRows();
}
