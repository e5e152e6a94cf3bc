package dev.millrace.targets.nats;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.sink.CountingParcel;
import dev.millrace.sink.Delivery;
import dev.millrace.targets.nats.OutgoingMessage.Role;
import java.util.ArrayList;
import java.util.List;

/** Messages in the making: one atomic batch at most. */
final class JetStreamParcel extends CountingParcel {
  private static final long FULL_BYTES = 4L << 20;

  private final int fullChanges;
  private final Publisher publisher;
  private final StateWriter states;
  private final StreamEnd end;
  private final MessageMaker maker;
  private final Subjects subjects;
  private final DeadLetterSubjects.Notes letters;
  private final PartialBatches partial;
  private final List<String> leftOut = new ArrayList<>();
  private final List<OutgoingMessage> messages = new ArrayList<>();
  private boolean isDivisible = true;

  /** The cluster time of the last change that belongs to a transaction. */
  private long transaction = ClusterTime.NONE;

  JetStreamParcel(
      Publisher publisher,
      StateWriter states,
      StreamEnd end,
      MessageMaker maker,
      Subjects subjects,
      DeadLetterSubjects.Notes letters,
      PartialBatches partial) {
    super(fullChanges(publisher), FULL_BYTES);
    this.fullChanges = fullChanges(publisher);
    this.partial = partial;
    this.subjects = subjects;
    this.letters = letters;
    this.publisher = publisher;
    this.states = states;
    this.end = end;
    this.maker = maker;
  }

  /** One less than a batch takes: the state may need a message of its own. */
  private static int fullChanges(Publisher publisher) {
    return Math.max(1, publisher.maxMessages() - 1);
  }

  /** One message, but none for a collection that came into being: a message without news. */
  @Override
  protected long take(Change change) {
    if (change instanceof Change.Created) {
      return 0;
    }
    OutgoingMessage message = maker.make(change, messages.isEmpty() ? null : messages.getLast());
    boolean isStored = partial.leavesOut(change, message);
    // A row that is left out says nothing about the dead letters of later changes.
    if (!isStored || change instanceof Change.Streamed) {
      note(change, message);
    }
    if (isStored) {
      leftOut.add(message.subject());
      return 0;
    }
    messages.add(message.as(nextRole(change)));
    isDivisible &=
        change instanceof Change.OnDocument
            && change instanceof Change.Streamed it
            && !it.event().inTransaction();
    return message.bytes();
  }

  private Role nextRole(Change change) {
    if (change instanceof Change.Streamed it && it.event().inTransaction()) {
      boolean continues = transaction == it.event().clusterTime();
      transaction = it.event().clusterTime();
      return continues ? Role.CONTINUES_TRANSACTION : Role.BEGINS_TRANSACTION;
    }
    return change instanceof Change.Renamed
            || change instanceof Change.Reset
            || change instanceof Change.Swept
        ? Role.BARRIER
        : Role.INDEPENDENT;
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
    return fullChanges - changes();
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
    Delivery delivery = publish(through);
    letters.sent();
    return () -> {
      Checkpoint stored = delivery.await();
      letters.settle(end.sequence());
      return partial.settle(stored, leftOut);
    };
  }

  private Delivery publish(Checkpoint through) {
    if (!messages.isEmpty()) {
      return publisher.send(states.load(messages, through));
    }
    if (states.isNews(through)) {
      return publisher.send(states.alone(through));
    }
    return () -> through.marked(end.mark().toText());
  }
}
