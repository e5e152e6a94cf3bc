package dev.millrace.targets.nats;

import dev.millrace.sink.Delivery;
import java.util.List;

/** A way of getting a parcel's messages into the stream, in order and expecting its end. */
interface Publisher {
  /**
   * May pass these messages to the server without storing them. The next {@link #send} begins with
   * them, and has at least one more.
   *
   * @param divisible whether that batch has only changes of documents outside transactions
   */
  default void sendAhead(List<OutgoingMessage> messages, boolean divisible) {}

  Delivery send(MessageBatch load);

  /** The most messages of a batch, as far as the server's limit is known. */
  default int maxMessages() {
    return AtomicPublisher.MAX_MESSAGES;
  }

  /** Whether copied rows need message ids. */
  boolean identifiesRows();
}
