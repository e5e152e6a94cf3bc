package dev.millrace.targets.nats.publish;

import dev.millrace.model.Term;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.message.MessageHeader;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.message.Subjects;
import java.util.List;

/**
 * Publishes a backlog with JetStream's <i>fast ingest</i>, and everything else in atomic batches. A
 * stream with one replica writes an atomic batch to disk twice, but a fast batch only once.
 *
 * <p>The server stores a fast batch message by message, and stops at the first rejected one. So
 * fast ingest is used only if the batch can safely be interrupted at any message, and leaves the
 * snapshot progress of the previous batch unchanged.
 *
 * <p>Each message names the stream sequence that it must follow, but that is not enough for
 * fencing. The server skips duplicates, so a batch could continue after a newer leader has stored
 * the same first changes. Therefore this class opens the batch, stores the first message outside
 * the batch, and only then sends the rest. If a newer leader has already written, the server
 * rejects that first message. Otherwise the newer leader finds a partial batch, and {@linkplain
 * #abort aborts} it before writing.
 */
public final class FastIngestPublisher implements Publisher {
  /**
   * A batch with a longer subject is sent atomically, because the NATS protocol line would have no
   * room for the long reply subject of fast ingest.
   */
  private static final int MAX_SUBJECT_LENGTH = 3_900;

  /** A sequence that no stream reaches, so a message that expects it is never stored. */
  private static final long NO_SEQUENCE = Long.MAX_VALUE;

  private static final byte[] NO_BYTES = {};

  private final NatsSession session;
  private final Subjects subjects;
  private final WritePosition writePosition;
  private final CheckpointWriter checkpoints;
  private final AtomicPublisher atomic;
  private final AccountStorage storage;
  private final HeaderWriter headers = new HeaderWriter();

  /** The id of the last message that was sent; empty if it has none. */
  private byte[] lastId = NO_BYTES;

  private boolean isNextDivisible;

  /** The operations of the fast ingest protocol. */
  private enum Step {
    OPEN(0),
    APPEND(1),
    COMMIT(2),
    PING(4);

    private final int number;

    Step(int number) {
      this.number = number;
    }

    /**
     * Returns the end of the reply subject, from which the server reads the batch id, the message's
     * index and the operation. The writer's term serves as batch id, so that a newer leader can
     * abort the batch. {@code fail} makes the server abort it if an index is skipped.
     */
    String replySuffix(Term term, int batchSequence) {
      return "term-" + term.number() + ".1000.fail." + batchSequence + '.' + number + ".$FI";
    }
  }

  public FastIngestPublisher(
      NatsSession session,
      Subjects subjects,
      WritePosition writePosition,
      CheckpointWriter checkpoints,
      AtomicPublisher atomic,
      AccountStorage storage) {
    this.session = session;
    this.subjects = subjects;
    this.writePosition = writePosition;
    this.checkpoints = checkpoints;
    this.atomic = atomic;
    this.storage = storage;
  }

  /**
   * Aborts the fast batch that the leader of this term may have left open. It sends a message with
   * a far too high index, so the server assumes lost messages and ends the batch. The server does
   * this before it handles any later message of this session.
   */
  public static void abort(NatsSession session, Subjects subjects, Term term) {
    WireHeaders neverStored =
        new HeaderWriter().begin().put(MessageHeader.EXPECTED_SEQUENCE, NO_SEQUENCE).end();
    String gap = Step.PING.replySuffix(term, Integer.MAX_VALUE);
    session.publishInBatch(session.takeNumber(), gap, subjects.state(), neverStored, NO_BYTES);
  }

  @Override
  public boolean needsRowIds() {
    return atomic.needsRowIds();
  }

  @Override
  public int maxMessages() {
    return atomic.maxMessages();
  }

  @Override
  public void sendAhead(List<OutgoingMessage> messages, boolean divisible) {
    isNextDivisible = divisible && lastId.length > 0;
    if (!isNextDivisible) {
      atomic.sendAhead(messages, divisible);
    }
  }

  @Override
  public Delivery send(MessageBatch batch) {
    boolean isFast =
        isNextDivisible
            && !checkpoints.hasNewProgress(batch.state().checkpoint())
            && batch.messages().stream()
                .allMatch(it -> it.subject().length() <= MAX_SUBJECT_LENGTH);
    Delivery delivery = isFast ? sendFast(batch) : atomic.send(batch);
    isNextDivisible = false;
    lastId = batch.messages().getLast().id();
    return delivery;
  }

  private Delivery sendFast(MessageBatch batch) {
    long start = writePosition.sequence();
    long opening = open();
    Delivery first = atomic.send(batch.first(1));
    boolean isOpen = session.reply(opening).isFlowControl();
    first.await();
    if (!isOpen || writePosition.sequence() != start + 1) {
      return atomic.send(batch.from(1));
    }
    writePosition.willGrowBy(batch.size() - 1);
    storage.use(batch.storageBytes());
    long requestNumber = append(batch, start);
    return () -> {
      Reply last = lastReply(requestNumber);
      if (last.isError() && last.errorCode() != NatsErrors.FAST_BATCH_UNKNOWN) {
        // Such an error does not report how many messages were stored, so the batch cannot be
        // continued. Fail, and let the next start read the position from the stream.
        throw NatsErrors.refused(last, writePosition.stream(), session.where());
      }
      // The reply has the sequence of the last message that the batch stored, if any.
      writePosition.moveTo(Math.max(writePosition.sequence(), last.sequence()));
      int stored = (int) (writePosition.sequence() - start);
      if (stored < batch.size()) {
        // An atomic batch stores the rest, or reports why the server rejects it.
        return atomic.send(batch.from(stored)).await();
      }
      writePosition.recordStored(batch);
      return writePosition.marked(batch);
    };
  }

  /**
   * Opens a fast batch without storing anything: the opening message repeats the last message id,
   * so the server drops it as a duplicate. Returns the request number.
   */
  private long open() {
    long number = session.takeNumber();
    headers.begin().put(MessageHeader.ID, lastId).put(MessageHeader.EXPECTED_SEQUENCE, NO_SEQUENCE);
    session.publishInBatch(
        number,
        Step.OPEN.replySuffix(writePosition.term(), 1),
        subjects.state(),
        headers.end(),
        NO_BYTES);
    return number;
  }

  /** Publishes all messages except the first, and returns their common request number. */
  private long append(MessageBatch batch, long start) {
    long number = session.takeNumber();
    for (int i = 1; i < batch.size(); i++) {
      OutgoingMessage message = batch.get(i);
      headers.begin().putId(message).put(MessageHeader.EXPECTED_SEQUENCE, start + i);
      batch.putCheckpointOrTerm(i, headers, writePosition.term());
      String suffix =
          (batch.isLast(i) ? Step.COMMIT : Step.APPEND).replySuffix(writePosition.term(), i + 1);
      session.publishInBatch(number, suffix, message.subject(), headers.end(), message.body());
    }
    return number;
  }

  private Reply lastReply(long requestNumber) {
    Reply reply = session.reply(requestNumber);
    while (reply.isFlowControl()) {
      reply = session.reply(requestNumber);
    }
    return reply;
  }
}
