package dev.millrace.targets.nats.publish;

import dev.millrace.sink.Delivery;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.stream.StreamAdmin;
import java.util.List;

/** Publishes the messages of a batch in order, if the stream ends at the expected sequence. */
public interface Publisher {
  /**
   * Sends the first messages of the next batch early, if the server can hold them without storing
   * them. The next {@link #send} must begin with the same messages, and have at least one more.
   *
   * @param divisible whether that batch may be stored in parts, because it has only document
   *     changes outside transactions
   */
  default void sendAhead(List<OutgoingMessage> messages, boolean divisible) {}

  Delivery send(MessageBatch batch);

  /** Returns the maximum number of messages in a batch, as far as the server's limit is known. */
  default int maxMessages() {
    return StreamAdmin.MAX_BATCH_MESSAGES;
  }

  /** Whether snapshot rows need message ids. */
  boolean needsRowIds();
}
