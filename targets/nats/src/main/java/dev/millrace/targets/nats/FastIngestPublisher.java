package dev.millrace.targets.nats;

import dev.millrace.model.Term;
import dev.millrace.sink.Delivery;
import java.util.List;

/**
 * Publishes a backlog by the server's <i>fast ingest</i>, and everything else in atomic batches. A
 * stream with one replica writes an atomic batch to disk twice, and a fast one once.
 *
 * <p>A fast batch is stored message by message, and ends at the first one that is refused. So only
 * batches go this way that may be cut anywhere, and that follow the state of the one before.
 *
 * <p>Each message expects its sequence, but that is no complete fence: the server passes over
 * duplicates, so a batch could go on behind a newer leader that stored the same first changes.
 * Therefore the batch is opened, then its first message is stored outside of it, and only then the
 * rest follows. A newer leader either wrote earlier, and that message is refused; or it finds a cut
 * batch, and {@linkplain #abort aborts} it before it writes.
 */
final class FastIngestPublisher implements Publisher {
  /** Leaves room in a message's first line for the longer reply subject. */
  private static final int LONGEST_SUBJECT = 3_900;

  /** No stream ends there, so a message that expects it is never stored. */
  private static final long NO_SEQUENCE = Long.MAX_VALUE;

  private static final byte[] NOTHING = {};

  private final NatsSession session;
  private final Subjects subjects;
  private final StreamEnd end;
  private final StateWriter states;
  private final AtomicPublisher atomic;
  private final AccountStorage storage;
  private final HeaderWriter headers = new HeaderWriter();

  /** The id of the last message that was sent; empty if it has none. */
  private byte[] lastId = NOTHING;

  private boolean isNextDivisible;

  /** What a message does to its batch. */
  private enum Step {
    OPEN(0),
    APPEND(1),
    COMMIT(2),
    PING(4);

    private final int number;

    Step(int number) {
      this.number = number;
    }

    /** The end of the reply subject. A term has one batch at a time, which fails at a gap. */
    String control(Term term, int place) {
      return "term-" + term.number() + ".1000.fail." + place + '.' + number + ".$FI";
    }
  }

  FastIngestPublisher(
      NatsSession session,
      Subjects subjects,
      StreamEnd end,
      StateWriter states,
      AtomicPublisher atomic,
      AccountStorage storage) {
    this.session = session;
    this.subjects = subjects;
    this.end = end;
    this.states = states;
    this.atomic = atomic;
    this.storage = storage;
  }

  /**
   * Ends the open batch of this term, if it has one, by telling the server of a gap in it. The
   * server does that before it looks at later messages of this session.
   */
  static void abort(NatsSession session, Subjects subjects, Term term) {
    WireHeaders never =
        new HeaderWriter().begin().put(MessageHeader.EXPECTED_SEQUENCE, NO_SEQUENCE).end();
    String gap = Step.PING.control(term, Integer.MAX_VALUE);
    session.publishInBatch(session.takeNumber(), gap, subjects.state(), never, NOTHING);
  }

  @Override
  public boolean identifiesRows() {
    return atomic.identifiesRows();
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
  public Delivery send(MessageBatch load) {
    boolean isFast =
        isNextDivisible
            && !states.isNews(load.state().checkpoint())
            && load.messages().stream().allMatch(it -> it.subject().length() <= LONGEST_SUBJECT);
    Delivery delivery = isFast ? sendFast(load) : atomic.send(load);
    isNextDivisible = false;
    lastId = load.messages().getLast().id();
    return delivery;
  }

  private Delivery sendFast(MessageBatch load) {
    long start = end.sequence();
    long opening = open();
    Delivery first = atomic.send(load.first(1));
    boolean isOpen = session.reply(opening).isFlowControl();
    first.await();
    if (!isOpen || end.sequence() != start + 1) {
      return atomic.send(load.from(1));
    }
    end.willGrowBy(load.size() - 1);
    storage.use(load.storageBytes());
    long batch = append(load, start);
    return () -> {
      Reply last = lastReply(batch);
      if (last.isError() && last.errorCode() != NatsErrors.FAST_BATCH_UNKNOWN) {
        // It does not report how many messages were stored.
        throw NatsErrors.refused(last, end.stream(), session.where());
      }
      // It names the last message that the batch stored, if any.
      end.moveTo(Math.max(end.sequence(), last.sequence()));
      int stored = (int) (end.sequence() - start);
      if (stored < load.size()) {
        // That stores the rest, or finds out why it is refused.
        return atomic.send(load.from(stored)).await();
      }
      end.holds(load);
      return end.marked(load);
    };
  }

  /** Opens with a duplicate, which the server passes over; returns the number of the reply. */
  private long open() {
    long number = session.takeNumber();
    headers.begin().put(MessageHeader.ID, lastId).put(MessageHeader.EXPECTED_SEQUENCE, NO_SEQUENCE);
    session.publishInBatch(
        number, Step.OPEN.control(end.term(), 1), subjects.state(), headers.end(), NOTHING);
    return number;
  }

  /** Publishes all messages but the first; returns the number of their replies. */
  private long append(MessageBatch load, long start) {
    long number = session.takeNumber();
    for (int i = 1; i < load.size(); i++) {
      OutgoingMessage message = load.get(i);
      headers.begin().putId(message).put(MessageHeader.EXPECTED_SEQUENCE, start + i);
      load.putStateOrTerm(i, headers, end.term());
      String control = (load.isLast(i) ? Step.COMMIT : Step.APPEND).control(end.term(), i + 1);
      session.publishInBatch(number, control, message.subject(), headers.end(), message.body());
    }
    return number;
  }

  private Reply lastReply(long batch) {
    Reply reply = session.reply(batch);
    while (reply.isFlowControl()) {
      reply = session.reply(batch);
    }
    return reply;
  }
}
