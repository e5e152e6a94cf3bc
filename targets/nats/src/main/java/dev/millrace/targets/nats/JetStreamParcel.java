package dev.millrace.targets.nats;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.sink.CountingParcel;
import dev.millrace.sink.Delivery;
import java.util.ArrayList;
import java.util.List;

/** Messages in the making: one atomic batch at most. */
final class JetStreamParcel extends CountingParcel {
  /** One less than a batch takes: the state may need a message of its own. */
  private static final int FULL_CHANGES = AtomicPublisher.MAX_MESSAGES - 1;

  private static final long FULL_BYTES = 4L << 20;

  private final Publisher publisher;
  private final StateWriter states;
  private final StreamEnd end;
  private final MessageMaker maker;
  private final Subjects subjects;
  private final DeadLetterSubjects.Notes letters;
  private final List<OutgoingMessage> messages = new ArrayList<>();
  private boolean isDivisible = true;

  JetStreamParcel(
      Publisher publisher,
      StateWriter states,
      StreamEnd end,
      MessageMaker maker,
      Subjects subjects,
      DeadLetterSubjects.Notes letters) {
    super(FULL_CHANGES, FULL_BYTES);
    this.subjects = subjects;
    this.letters = letters;
    this.publisher = publisher;
    this.states = states;
    this.end = end;
    this.maker = maker;
  }

  /** One message, but none for a collection that came into being: a message without news. */
  @Override
  protected long take(Change change) {
    if (change instanceof Change.Created) {
      return 0;
    }
    OutgoingMessage message = maker.make(change, messages.isEmpty() ? null : messages.getLast());
    messages.add(message);
    isDivisible &=
        change instanceof Change.OnDocument
            && change instanceof Change.Streamed it
            && !it.event().inTransaction();
    note(change, message);
    return message.bytes();
  }

  private void note(Change change, OutgoingMessage message) {
    if (subjects.isDead(message.subject())) {
      letters.opened(message.subject());
    } else if (letters.isAny()) {
      switch (change) {
        case Change.OnDocument it ->
            letters.ended(subjects.dead(it.namespace(), DeadLetterMessageMaker.ID.apply(it.id())));
        case Change.Dropped it -> letters.endedAll(subjects.allDead(it.namespace()));
        case Change.Renamed it -> letters.endedAll(subjects.allDead(it.to()));
        case Change.Committed it -> letters.looksAgain();
        default -> {}
      }
    }
  }

  @Override
  public int room() {
    return FULL_CHANGES - changes();
  }

  /** All but the last message, which carries the state. */
  @Override
  public void sendAhead() {
    if (messages.size() > 1) {
      publisher.sendAhead(messages.subList(0, messages.size() - 1), isDivisible);
    }
  }

  @Override
  public Delivery send(Checkpoint through) {
    if (!messages.isEmpty()) {
      Delivery delivery = publisher.send(states.load(messages, through));
      letters.sent();
      return () -> {
        Checkpoint stored = delivery.await();
        letters.settle(end.sequence());
        return stored;
      };
    }
    if (states.isNews(through)) {
      return publisher.send(states.alone(through));
    }
    return () -> through.marked(end.mark().toText());
  }
}
