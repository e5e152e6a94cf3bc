package dev.millrace.targets.nats.publish;

import dev.millrace.sink.batch.Delivery;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.stream.StreamAdmin;
import java.util.List;

/**
 * Publishes the messages of a batch to a JetStream stream, in order. The server accepts them only
 * if the stream's last sequence number is the one that this writer expects, so a batch fails if
 * another writer has published in between.
 */
public interface Publisher {
  /**
   * Sends the first messages of the next batch before that batch is complete. Does nothing unless
   * the server can buffer them without adding them to the stream. The next {@link #send} must begin
   * with the same messages, and have at least one more.
   *
   * @param divisible whether the batch may be stored in parts. That is allowed if it has only
   *     changes of single documents, and none belongs to a MongoDB transaction
   */
  default void sendAhead(List<OutgoingMessage> messages, boolean divisible) {}

  /** Sends a batch. The caller uses the result to wait until the server has stored the batch. */
  Delivery send(MessageBatch batch);

  /**
   * Returns the maximum number of messages in a batch: the server's limit if it is known, or else a
   * default.
   */
  default int maxMessages() {
    return StreamAdmin.MAX_BATCH_MESSAGES;
  }

  /**
   * Whether snapshot rows need a {@code Nats-Msg-Id} header, by which the server recognizes
   * duplicates. A snapshot row is a message with a document from the initial copy of a collection.
   */
  boolean needsRowIds();
}
