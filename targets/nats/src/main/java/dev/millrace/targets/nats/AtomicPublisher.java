package dev.millrace.targets.nats;

import dev.millrace.model.Failure;
import dev.millrace.sink.Delivery;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.sink.internal.Escalation.Cure;
import io.nats.client.NUID;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Atomic batches: all of a parcel or nothing, checked against the stream's end when the last
 * message commits it. A single message, as on a quiet stream, is atomic by itself and goes by the
 * chain.
 *
 * <p>One commit is in flight. The next batch may follow it up to its last message, so that the
 * server does not wait for it. It expects the end that the stream will have by then. If the stream
 * ends elsewhere, the batch is published again; the server discards the uncommitted one after ten
 * seconds.
 *
 * <p>A batch can get {@linkplain StreamView#mayStorePartOfBatch gaps} if the storage runs out. So
 * one that does not fit goes by the chain, which ends at the first refused message; with a
 * transaction, it is not sent. {@link PartialBatches} repairs a gap that arises all the same.
 */
final class AtomicPublisher implements Publisher {
  /** The most messages that a server takes in one batch, unless it is configured otherwise. */
  static final int MAX_MESSAGES = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(AtomicPublisher.class);

  private final NatsSession session;
  private final StreamEnd end;
  private final ChainPublisher chain;
  private final StreamView stream;
  private final AccountStorage storage;
  private final MessageIds ids;
  private final HeaderWriter headers = new HeaderWriter();
  private final String batchPrefix = NUID.nextGlobal() + "-";
  private long batches;
  private @Nullable Staged ahead;
  private int maxMessages = MAX_MESSAGES;

  /** If the last batch went by the chain, one that is sent ahead would probably be wasted. */
  private boolean wasChained;

  /** The first {@code count} messages of a batch, which the server holds until the commit. */
  private record Staged(String id, long expectedEnd, int count) {}

  /**
   * @param chain for single messages, and for batches with messages that are in the stream already
   */
  AtomicPublisher(
      NatsSession session,
      StreamEnd end,
      ChainPublisher chain,
      StreamView stream,
      AccountStorage storage,
      MessageIds ids) {
    this.session = session;
    this.end = end;
    this.chain = chain;
    this.stream = stream;
    this.storage = storage;
    this.ids = ids;
  }

  /**
   * No: rows are stored together with the state that says that they were read, and {@link
   * PartialBatches} knows the exceptions. An id would guard nothing, and cost a third of the speed
   * and, until the duplicate window has passed, some 270 bytes of the server's memory for each row:
   * over a gigabyte in the midst of a large copy (nats-server 2.14.0).
   */
  @Override
  public boolean identifiesRows() {
    return false;
  }

  @Override
  public int maxMessages() {
    return maxMessages;
  }

  @Override
  public void sendAhead(List<OutgoingMessage> messages, boolean divisible) {
    if (!wasChained && messages.size() < maxMessages) {
      ahead = stage(newBatch(end.afterLastSent()), messages);
    }
  }

  @Override
  public Delivery send(MessageBatch load) {
    Staged begun = ahead;
    ahead = null;
    end.willGrowBy(load.size());
    return sendInParts(load, begun);
  }

  /** Usually there is one part. Each is sent when the one before it is stored. */
  private Delivery sendInParts(MessageBatch load, @Nullable Staged begun) {
    MessageBatch first = firstPart(load);
    Delivery delivery = sendPart(first, begun);
    return () -> {
      delivery.await();
      int stored = first.size();
      while (stored < load.size()) {
        MessageBatch part = firstPart(load.from(stored));
        sendPart(part, null).await();
        stored += part.size();
      }
      return end.marked(load);
    };
  }

  private MessageBatch firstPart(MessageBatch load) {
    return (stream.mayStorePartOfBatch() ? load.untilBarrier() : load).atMost(maxMessages);
  }

  private Delivery sendPart(MessageBatch part, @Nullable Staged begun) {
    if (part.size() == 1) {
      storage.use(part.storageBytes());
      return chain.send(part);
    }
    if (!reserve(part)) {
      return sendChained(part);
    }
    Staged batch =
        begun != null && begun.expectedEnd() == end.sequence() && begun.count() < part.size()
            ? begun
            : newBatch(end.sequence());
    long commit = commit(batch, part);
    return () -> {
      Reply reply = session.reply(commit);
      Attempts attempts = session.attempts();
      for (boolean isRepeat = false; !isSettled(part, reply, isRepeat, attempts); isRepeat = true) {
        reply = session.reply(commit(newBatch(end.sequence()), part));
      }
      return end.marked(part);
    };
  }

  /** Whether the account's storage allows an atomic batch; throws if it allows no chain either. */
  private boolean reserve(MessageBatch part) {
    long bytes = part.storageBytes();
    if (storage.reserve(bytes)) {
      return true;
    }
    if (part.hasTransaction() && !stream.makesRoom()) {
      throw NatsErrors.noStorage(
          end.stream(),
          session.where(),
          "a batch with a transaction needs %d bytes in the account".formatted(bytes));
    }
    return part.hasTransaction();
  }

  private Delivery sendChained(MessageBatch part) {
    wasChained = true;
    return chain.send(part.identified(ids));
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
    headers
        .put(MessageHeader.BATCH_COMMIT, "1")
        .put(MessageHeader.BATCH_AFTER, batch.expectedEnd());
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
  private boolean isSettled(MessageBatch load, Reply reply, boolean isRepeat, Attempts attempts) {
    if (!reply.isError()) {
      confirm(load, reply);
      return true;
    }
    // The server reports the errors that are named here before it stores anything of the batch.
    switch (reply.errorCode()) {
      case NatsErrors.DUPLICATE_IN_BATCH -> chain.oneByOne(load, 0, 0);
      case NatsErrors.BATCH_TOO_LARGE -> {
        lowerLimit(load, reply);
        sendInParts(load, null).await();
      }
      case NatsErrors.TOO_MANY_BATCHES -> {
        awaitRepeat(reply, attempts);
        return false;
      }
      case NatsErrors.BATCH_INCOMPLETE, NatsErrors.QUEUE_FULL -> {
        // It waited too long, or the server refused one of its messages. A chain finds out why.
        storage.forget();
        if (reserve(load) && !isRepeat) {
          return false;
        }
        if (load.hasTransaction()) {
          awaitRepeat(reply, attempts);
          return false;
        }
        sendChained(load).await();
      }
      default -> {
        chain.passServerMessages(reply);
        return false;
      }
    }
    return true;
  }

  private void awaitRepeat(Reply refusal, Attempts attempts) {
    if (attempts.after(NatsErrors.diagnose(refusal)) != Cure.REPEAT) {
      throw NatsErrors.refused(refusal, end.stream(), session.where());
    }
  }

  /**
   * The count in the acknowledgement is that of the messages sent; only the sequence shows a gap.
   */
  private void confirm(MessageBatch load, Reply reply) {
    long stored = reply.sequence() - end.sequence();
    if (stored < load.size()) {
      throw Failure.transientFailure(
          "MR-NATS-GAP",
          "stream %s at %s stored only %d of %d messages of a batch, because NATS ran out of storage. Free or add storage; Millrace then delivers the missing messages"
              .formatted(end.stream(), session.where(), stored, load.size()),
          null);
    }
    wasChained = false;
    end.moveTo(reply.sequence());
    end.holds(load);
  }

  /** A client learns this limit only from the refusal. */
  private void lowerLimit(MessageBatch refused, Reply reply) {
    maxMessages = Math.min(reply.limit().orElse(refused.size() / 2), refused.size() - 1);
    LOG.warn(
        "MR-NATS-NOT-ATOMIC: transactions of {} or more changes may arrive in parts in stream {}, because the server limits the size of atomic batches. To prevent this, set `jetstream.limits.batch.max_msgs` to {}",
        maxMessages,
        end.stream(),
        MAX_MESSAGES);
  }
}
