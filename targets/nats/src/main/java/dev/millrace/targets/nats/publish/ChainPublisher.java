package dev.millrace.targets.nats.publish;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.MessageHeader;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.targets.nats.stream.StreamView;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a batch as single messages, all in flight at once. Each message has headers that make
 * the server store it only directly after the previous one, identified by sequence and id. So if
 * the server rejects one, it rejects all later ones, and the order is kept. The sequence alone is
 * not enough: another publisher's messages could bring the stream to the expected sequence.
 *
 * <p>A failure can interrupt the batch at any message, so each carries its writer's term for
 * fencing.
 */
public final class ChainPublisher implements Publisher {
  private static final Logger LOG = LoggerFactory.getLogger(ChainPublisher.class);

  private final NatsSession session;
  private final StreamAdmin admin;
  private final WritePosition writePosition;
  private final CheckpointWriter checkpoints;
  private final HeaderWriter headers = new HeaderWriter();

  public ChainPublisher(
      NatsSession session,
      StreamAdmin admin,
      WritePosition writePosition,
      CheckpointWriter checkpoints) {
    this.session = session;
    this.admin = admin;
    this.writePosition = writePosition;
    this.checkpoints = checkpoints;
  }

  /**
   * Snapshot rows need message ids here: the next message expects the id, and the server uses it to
   * drop duplicates after an interrupted batch.
   */
  @Override
  public boolean needsRowIds() {
    return true;
  }

  @Override
  public Delivery send(MessageBatch batch) {
    long first = publishFrom(batch, 0);
    return () -> {
      awaitAcknowledgements(batch, first);
      return writePosition.marked(batch);
    };
  }

  /** Publishes the messages from this index on, and returns the request number of the first. */
  private long publishFrom(MessageBatch batch, int from) {
    long first = session.nextNumber();
    for (int i = from; i < batch.size(); i++) {
      beginHeaders(batch.get(i), writePosition.sequence() + i - from);
      if (i > from) {
        headers.put(MessageHeader.EXPECTED_ID, batch.get(i - 1).id());
      }
      publish(batch, i);
    }
    return first;
  }

  private void awaitAcknowledgements(MessageBatch batch, long number) {
    long first = number;
    int stored = 0;
    while (true) {
      for (Reply reply : session.repliesFrom(first, batch.size() - stored)) {
        if (reply.errorCode() == NatsErrors.QUEUE_FULL) {
          sendOneByOne(batch, stored, 0);
          return;
        }
        if (reply.isError()) {
          // The server has rejected all later messages too. If the cause is that the server itself
          // wrote to the stream, such as an expiry marker, publish again from the rejected message
          // on. Otherwise this call throws.
          skipServerMessages(reply);
          break;
        }
        if (reply.isDuplicate()) {
          requireKnownDuplicate(reply);
          // A duplicate gets no sequence, so all later messages expected a wrong one and were
          // rejected. Send them again.
          sendOneByOne(batch, stored + 1, 1);
          return;
        }
        writePosition.moveTo(reply.sequence());
        stored++;
      }
      if (stored == batch.size()) {
        writePosition.recordStored(batch);
        return;
      }
      first = publishFrom(batch, stored);
    }
  }

  /**
   * Sends messages one at a time, so that the server can drop those that it already has. None of
   * them may still be in flight.
   *
   * @param dropped the number of duplicates in this batch so far; if positive, the message just
   *     before {@code from} was a duplicate
   */
  void sendOneByOne(MessageBatch batch, int from, int dropped) {
    int duplicates = dropped;
    boolean isLastDropped = dropped > 0;
    for (int i = from; i < batch.size(); i++) {
      beginHeaders(batch.get(i), writePosition.sequence());
      Reply reply = session.reply(publish(batch, i));
      while (reply.isError()) {
        skipServerMessages(reply);
        beginHeaders(batch.get(i), writePosition.sequence());
        reply = session.reply(publish(batch, i));
      }
      isLastDropped = reply.isDuplicate();
      if (isLastDropped) {
        requireKnownDuplicate(reply);
        duplicates++;
      } else {
        writePosition.moveTo(reply.sequence());
      }
    }
    if (duplicates > 0) {
      LOG.info(
          "stream {}: {} of {} messages were already stored",
          writePosition.stream(),
          duplicates,
          batch.size());
    }
    if (!isLastDropped) {
      writePosition.recordStored(batch);
    } else if (batch.checkpointLocation() != MessageBatch.CheckpointLocation.NOWHERE
        && checkpoints.hasNewProgress(batch.state().checkpoint())) {
      // The server dropped the checkpoint along with the duplicate, so send it separately.
      sendOneByOne(checkpoints.checkpointOnly(batch.state().checkpoint()), 0, 0);
    }
  }

  /**
   * After a rejection, advances the expected sequence past messages that the server itself wrote.
   *
   * @throws MillraceException if the rejection has another cause
   */
  void skipServerMessages(Reply rejection) {
    Optional<StreamView> view =
        NatsErrors.isExpectationMismatch(rejection.errorCode()) ? admin.find() : Optional.empty();
    boolean isMovedByServer =
        view.filter(it -> it.mark().isOfSameStream(writePosition.mark()))
            .filter(it -> it.mark().sequence() > writePosition.sequence())
            .filter(it -> admin.hasOnlyServerMessagesAfter(it, writePosition.sequence()))
            .isPresent();
    if (!isMovedByServer) {
      throw refused(rejection);
    }
    writePosition.moveTo(view.get().mark().sequence());
  }

  /**
   * The reply to a duplicate has the sequence of the original message. Fails if that is beyond the
   * last sequence that this sink knows, because then another writer has stored it.
   */
  private void requireKnownDuplicate(Reply reply) {
    if (reply.sequence() > writePosition.sequence()) {
      throw wrongSequence();
    }
  }

  private void beginHeaders(OutgoingMessage message, long expected) {
    headers.begin().putId(message).put(MessageHeader.EXPECTED_SEQUENCE, expected);
  }

  private long publish(MessageBatch batch, int index) {
    OutgoingMessage message = batch.get(index);
    batch.putCheckpointOrTerm(index, headers, writePosition.term());
    return session.publishForReply(message.subject(), headers.end(), message.body());
  }

  private MillraceException refused(Reply reply) {
    return NatsErrors.isExpectationMismatch(reply.errorCode())
        ? wrongSequence()
        : NatsErrors.refused(reply, writePosition.stream(), session.where());
  }

  /**
   * Whether this pipeline may have published the message. Each pipeline counts its own terms, so a
   * higher term in another pipeline's message does not mean that a new leader has taken over.
   */
  private boolean mayBeOwn(LastMessage message) {
    return message.state().map(it -> checkpoints.mayBeOfSamePipeline(it.checkpoint())).orElse(true);
  }

  /**
   * Returns a fencing error if the stream's last message has a newer term, and otherwise a
   * transient error.
   */
  private MillraceException wrongSequence() {
    Optional<LastMessage> tail = admin.find().flatMap(admin::tail).filter(this::mayBeOwn);
    if (tail.isPresent() && tail.get().term().compareTo(writePosition.term()) > 0) {
      return Failure.fenced(
          "another instance has taken over the pipeline: the newest message of stream %s has term %s, and this instance has term %s"
              .formatted(writePosition.stream(), tail.get().term(), writePosition.term()));
    }
    return Failure.transientFailure(
        "MR-NATS-SEQUENCE",
        "stream %s at %s does not end at message %d as expected: another publisher wrote to it, or an acknowledgement was lost. Millrace reads the end of the stream again"
            .formatted(writePosition.stream(), session.where(), writePosition.sequence()),
        null);
  }
}
