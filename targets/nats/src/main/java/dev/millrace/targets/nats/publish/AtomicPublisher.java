package dev.millrace.targets.nats.publish;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.sink.internal.Escalation.Cure;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.message.MessageHeader;
import dev.millrace.targets.nats.message.MessageIds;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.targets.nats.stream.StreamView;
import io.nats.client.NUID;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Publishes JetStream atomic batches: the server stores all messages or none. It checks the
 * expected last sequence when the last message commits the batch. A single message is already
 * atomic, so {@code ChainPublisher} sends it.
 *
 * <p>One commit is in flight at a time. To keep the server busy, the next batch may be sent ahead,
 * except for its last message. It expects the sequence that the stream will have by then. If that
 * is wrong, the batch is published again; the server discards the uncommitted one after ten
 * seconds.
 *
 * <p>A batch can get {@linkplain StreamView#mayStorePartOfBatch gaps} if the storage runs out. So
 * if a batch may not fit, {@code ChainPublisher} sends it, which stops at the first rejected
 * message. If such a batch contains a MongoDB transaction, it fails instead, or is still sent
 * atomically if the stream discards old messages to make room. If a gap still occurs, {@link
 * PartialBatches} repairs it.
 */
public final class AtomicPublisher implements Publisher {
  private final NatsSession session;
  private final WritePosition writePosition;
  private final ChainPublisher chain;
  private final StreamView stream;
  private final AccountStorage storage;
  private final MessageIds ids;
  private final HeaderWriter headers = new HeaderWriter();
  private final String batchPrefix = NUID.nextGlobal() + "-";
  private long batchCount;
  private @Nullable StagedBatch nextStaged;
  private int maxMessages = StreamAdmin.MAX_BATCH_MESSAGES;

  /**
   * Whether the last batch fell back to {@code ChainPublisher}. Sending the next one ahead would
   * then probably be wasted.
   */
  private boolean wasChained;

  /**
   * The first {@code count} messages of a batch, which the server holds until the commit. The
   * commit succeeds only if the stream's last sequence is then {@code expectedEnd}.
   */
  private record StagedBatch(String id, long expectedEnd, int count) {}

  /**
   * @param chain sends single messages, and batches that cannot be sent atomically
   */
  public AtomicPublisher(
      NatsSession session,
      WritePosition writePosition,
      ChainPublisher chain,
      StreamView stream,
      AccountStorage storage,
      MessageIds ids) {
    this.session = session;
    this.writePosition = writePosition;
    this.chain = chain;
    this.stream = stream;
    this.storage = storage;
    this.ids = ids;
  }

  /**
   * Snapshot rows need no message ids here: they are stored atomically with the snapshot progress,
   * and {@link PartialBatches} repairs a batch that the server stores only in part. Ids would cost
   * a third of the speed, and about 270 bytes of server memory per row during the duplicate window:
   * over a gigabyte in a large snapshot (nats-server 2.14.0).
   */
  @Override
  public boolean needsRowIds() {
    return false;
  }

  @Override
  public int maxMessages() {
    return maxMessages;
  }

  @Override
  public void sendAhead(List<OutgoingMessage> messages, boolean divisible) {
    if (!wasChained && messages.size() < maxMessages) {
      nextStaged = stage(newBatch(writePosition.sequenceAfterLastSent()), messages);
    }
  }

  @Override
  public Delivery send(MessageBatch batch) {
    StagedBatch sentAhead = nextStaged;
    nextStaged = null;
    writePosition.willGrowBy(batch.size());
    return sendInParts(batch, sentAhead);
  }

  /**
   * Sends the batch in parts, usually only one. Each part waits until the previous one is stored.
   */
  private Delivery sendInParts(MessageBatch batch, @Nullable StagedBatch sentAhead) {
    MessageBatch first = firstPart(batch);
    Delivery delivery = sendPart(first, sentAhead);
    return () -> {
      delivery.await();
      int stored = first.size();
      while (stored < batch.size()) {
        MessageBatch part = firstPart(batch.from(stored));
        sendPart(part, null).await();
        stored += part.size();
      }
      return writePosition.marked(batch);
    };
  }

  private MessageBatch firstPart(MessageBatch batch) {
    return (stream.mayStorePartOfBatch() ? batch.untilBarrier() : batch).atMost(maxMessages);
  }

  private Delivery sendPart(MessageBatch part, @Nullable StagedBatch sentAhead) {
    if (part.size() == 1) {
      storage.use(part.storageBytes());
      return chain.send(part);
    }
    if (!reserve(part)) {
      return sendChained(part);
    }
    StagedBatch staged =
        sentAhead != null
                && sentAhead.expectedEnd() == writePosition.sequence()
                && sentAhead.count() < part.size()
            ? sentAhead
            : newBatch(writePosition.sequence());
    long commit = commit(staged, part);
    return () -> {
      Reply reply = session.reply(commit);
      Attempts attempts = session.attempts();
      for (boolean isRepeat = false;
          !handleCommitReply(part, reply, isRepeat, attempts);
          isRepeat = true) {
        reply = session.reply(commit(newBatch(writePosition.sequence()), part));
      }
      return writePosition.marked(part);
    };
  }

  /**
   * Reserves storage for the messages. Returns true to send them atomically, and false to send them
   * one by one because they may not fit. A transaction is never sent one by one: if it does not fit
   * and the stream cannot discard old messages, this throws.
   */
  private boolean reserve(MessageBatch part) {
    long bytes = part.storageBytes();
    if (storage.reserve(bytes)) {
      return true;
    }
    if (part.hasTransaction() && !stream.makesRoom()) {
      throw NatsErrors.noStorage(
          writePosition.stream(),
          session.where(),
          "a batch with a transaction needs %d bytes in the account".formatted(bytes));
    }
    return part.hasTransaction();
  }

  private Delivery sendChained(MessageBatch part) {
    wasChained = true;
    return chain.send(part.withIds(ids));
  }

  private StagedBatch newBatch(long expectedEnd) {
    return new StagedBatch(batchPrefix + ++batchCount, expectedEnd, 0);
  }

  /** Publishes the messages that were not sent ahead, without committing them. */
  private StagedBatch stage(StagedBatch staged, List<OutgoingMessage> messages) {
    for (int i = staged.count(); i < messages.size(); i++) {
      OutgoingMessage message = messages.get(i);
      beginHeaders(message, staged.id(), i + 1);
      if (i == 0) {
        headers.put(MessageHeader.EXPECTED_SEQUENCE, staged.expectedEnd());
      }
      session.publish(message.subject(), headers.end(), message.body());
    }
    return new StagedBatch(staged.id(), staged.expectedEnd(), messages.size());
  }

  /** Publishes the rest of a batch, and returns the request number of the commit. */
  private long commit(StagedBatch staged, MessageBatch batch) {
    int count = batch.size();
    stage(staged, batch.messages().subList(0, count - 1));
    OutgoingMessage last = batch.get(count - 1);
    beginHeaders(last, staged.id(), count);
    headers
        .put(MessageHeader.BATCH_COMMIT, "1")
        .put(MessageHeader.BATCH_AFTER, staged.expectedEnd());
    batch.putCheckpoint(headers, writePosition.term());
    return session.publishForReply(last.subject(), headers.end(), last.body());
  }

  private void beginHeaders(OutgoingMessage message, String batchId, int batchSequence) {
    headers
        .begin()
        .putId(message)
        .put(MessageHeader.BATCH_ID, batchId)
        .put(MessageHeader.BATCH_SEQUENCE, batchSequence);
  }

  /**
   * Handles the reply to a commit. Returns true if the batch is now stored, and false if the caller
   * must publish it again.
   */
  private boolean handleCommitReply(
      MessageBatch batch, Reply reply, boolean isRepeat, Attempts attempts) {
    if (!reply.isError()) {
      confirm(batch, reply);
      return true;
    }
    // The server reports the errors that are named here before it stores anything of the batch. So
    // it is safe to publish the whole batch again.
    switch (reply.errorCode()) {
      case NatsErrors.DUPLICATE_IN_BATCH -> chain.sendOneByOne(batch, 0, 0);
      case NatsErrors.BATCH_TOO_LARGE -> {
        lowerLimit(batch, reply);
        sendInParts(batch, null).await();
      }
      case NatsErrors.TOO_MANY_BATCHES -> {
        awaitRepeat(reply, attempts);
        return false;
      }
      case NatsErrors.BATCH_INCOMPLETE, NatsErrors.QUEUE_FULL -> {
        // The batch timed out, or the server rejected one of its messages. Repeat it once if it
        // still fits. Then use ChainPublisher, whose reply for each message shows the cause. A
        // batch with a transaction must stay atomic, so it is only repeated.
        storage.invalidate();
        if (reserve(batch) && !isRepeat) {
          return false;
        }
        if (batch.hasTransaction()) {
          awaitRepeat(reply, attempts);
          return false;
        }
        sendChained(batch).await();
      }
      default -> {
        chain.skipServerMessages(reply);
        return false;
      }
    }
    return true;
  }

  private void awaitRepeat(Reply rejection, Attempts attempts) {
    if (attempts.after(NatsErrors.diagnose(rejection)) != Cure.REPEAT) {
      throw NatsErrors.refused(rejection, writePosition.stream(), session.where());
    }
  }

  /**
   * Checks that the whole batch was stored. It uses the sequence, because the acknowledgement's
   * count includes messages that the server left out.
   */
  private void confirm(MessageBatch batch, Reply reply) {
    long stored = reply.sequence() - writePosition.sequence();
    if (stored < batch.size()) {
      throw Failure.transientFailure(
          "MR-NATS-GAP",
          "stream %s at %s stored only %d of %d messages of a batch, because NATS ran out of storage. Free or add storage; Millrace then delivers the missing messages"
              .formatted(writePosition.stream(), session.where(), stored, batch.size()),
          null);
    }
    wasChained = false;
    writePosition.moveTo(reply.sequence());
    writePosition.recordStored(batch);
  }

  /** Reduces the batch size to the server's limit, which a client learns only from a rejection. */
  private void lowerLimit(MessageBatch refused, Reply reply) {
    maxMessages = Math.min(reply.limit().orElse(refused.size() / 2), refused.size() - 1);
    Warning.of(
            "MR-NATS-NOT-ATOMIC",
            "transactions of {} or more changes may arrive in parts in stream {}, because the server limits the size of atomic batches",
            maxMessages,
            writePosition.stream())
        .advice(
            "To prevent this, set `jetstream.limits.batch.max_msgs` to {}",
            StreamAdmin.MAX_BATCH_MESSAGES)
        .log(AtomicPublisher.class);
  }
}
