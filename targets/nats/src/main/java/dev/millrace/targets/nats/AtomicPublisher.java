package dev.millrace.targets.nats;

import dev.millrace.model.Failure;
import dev.millrace.sink.Delivery;
import io.nats.client.NUID;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Atomic batches: all of a parcel or nothing, checked against the stream's end when the last
 * message commits it. A single message, as on a quiet stream, is atomic by itself and goes by the
 * chain.
 *
 * <p>One commit is in flight. The next batch may follow it up to its last message, so that the
 * server does not wait for it. It expects the end that the stream will have by then. If the stream
 * ends elsewhere, the batch is published again; the server discards the uncommitted one after ten
 * seconds.
 */
final class AtomicPublisher implements Publisher {
  /** The most messages that a server takes in one batch. */
  static final int MAX_MESSAGES = 1_000;

  private final NatsSession session;
  private final StreamEnd end;
  private final ChainPublisher chain;
  private final HeaderWriter headers = new HeaderWriter();
  private final String batchPrefix = NUID.nextGlobal() + "-";
  private long batches;
  private @Nullable Staged ahead;

  /** The first {@code count} messages of a batch, which the server holds until the commit. */
  private record Staged(String id, long expectedEnd, int count) {}

  /**
   * @param chain for single messages, and for batches with messages that are in the stream already
   */
  AtomicPublisher(NatsSession session, StreamEnd end, ChainPublisher chain) {
    this.session = session;
    this.end = end;
    this.chain = chain;
  }

  /**
   * No: rows and the state that says that they were read are stored together or not at all, and the
   * expected sequence keeps out whatever was sent before, so that a row which is read again was
   * never stored. An id would guard nothing, and cost a third of the speed and, until the duplicate
   * window has passed, some 270 bytes of the server's memory for each row: over a gigabyte in the
   * midst of a large copy (nats-server 2.14.0).
   */
  @Override
  public boolean identifiesRows() {
    return false;
  }

  @Override
  public void sendAhead(List<OutgoingMessage> messages, boolean divisible) {
    ahead = stage(newBatch(end.afterLastSent()), messages);
  }

  @Override
  public Delivery send(MessageBatch load) {
    Staged begun = ahead;
    ahead = null;
    end.willGrowBy(load.size());
    if (load.size() == 1) {
      return chain.send(load);
    }
    if (begun == null || begun.expectedEnd() != end.sequence()) {
      begun = newBatch(end.sequence());
    }
    long first = commit(begun, load);
    return () -> {
      long commit = first;
      while (!isSettled(load, session.reply(commit))) {
        commit = commit(newBatch(end.sequence()), load);
      }
      return end.marked(load);
    };
  }

  private Staged newBatch(long expectedEnd) {
    return new Staged(batchPrefix + ++batches, expectedEnd, 0);
  }

  /** Publishes those of the messages that the batch does not have yet. */
  private Staged stage(Staged batch, List<OutgoingMessage> messages) {
    for (int i = batch.count(); i < messages.size(); i++) {
      OutgoingMessage message = messages.get(i);
      begin(message, batch.id(), i + 1);
      if (i == 0) {
        headers.put(MessageHeader.EXPECTED_SEQUENCE, batch.expectedEnd());
      }
      session.publish(message.subject(), headers.end(), message.body());
    }
    return new Staged(batch.id(), batch.expectedEnd(), messages.size());
  }

  /** Publishes the rest of a batch; returns the number of its reply. */
  private long commit(Staged batch, MessageBatch load) {
    int count = load.size();
    stage(batch, load.messages().subList(0, count - 1));
    OutgoingMessage last = load.get(count - 1);
    begin(last, batch.id(), count);
    headers.put(MessageHeader.BATCH_COMMIT, "1");
    load.putState(headers, end.term());
    return session.publishForReply(last.subject(), headers.end(), last.body());
  }

  private void begin(OutgoingMessage message, String batch, int place) {
    headers
        .begin()
        .putId(message)
        .put(MessageHeader.BATCH_ID, batch)
        .put(MessageHeader.BATCH_SEQUENCE, place);
  }

  /** Whether the batch is in the stream now; if not it is to be published again. */
  private boolean isSettled(MessageBatch load, Reply reply) {
    if (reply.errorCode() == NatsErrors.DUPLICATE_IN_BATCH) {
      // Nothing of the batch was stored, and the stream ends where we expected it to.
      chain.oneByOne(load, 0, 0);
    } else if (reply.isError()) {
      chain.passServerMessages(reply);
      return false;
    } else if (reply.batchCount() != load.size()) {
      throw Failure.transientFailure(
          "MR-NATS-REFUSED",
          "stream %s at %s stored only %d of %d messages of a batch. Millrace reads the end of the stream again"
              .formatted(end.stream(), session.where(), reply.batchCount(), load.size()),
          null);
    } else {
      end.moveTo(reply.sequence());
      end.holds(load);
    }
    return true;
  }
}
