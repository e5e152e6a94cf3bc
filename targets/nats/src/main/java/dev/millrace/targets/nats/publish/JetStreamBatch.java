package dev.millrace.targets.nats.publish;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.sink.batch.CountingParcel;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.targets.nats.deadletters.DeadLetterSubjects;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.message.OutgoingMessage.Role;
import dev.millrace.targets.nats.message.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Collects the messages of one batch, and publishes them with the checkpoint. */
public final class JetStreamBatch extends CountingParcel {
  private static final long FULL_BYTES = 4L << 20;

  private final int fullChanges;
  private final Publisher publisher;
  private final CheckpointWriter checkpoints;
  private final WritePosition writePosition;
  private final MessageMaker maker;
  private final Subjects subjects;
  private final DeadLetterSubjects.BatchChanges deadLetters;
  private final RetriedDocuments retries;
  private final PartialBatches partial;
  private final BiConsumer<List<OutgoingMessage>, Checkpoint> beforeSend;
  private final List<String> skippedSubjects = new ArrayList<>();
  private final List<OutgoingMessage> messages = new ArrayList<>();
  private boolean isDivisible = true;

  /**
   * The rename that ends this batch, if dead letters may have to move to the new collection name;
   * otherwise null.
   */
  private Change.@Nullable Renamed rename;

  /** The cluster time of the last change that belongs to a transaction. */
  private long transactionTime = ClusterTime.NONE;

  /**
   * @param beforeSend gets the messages and their checkpoint, and throws if they must not be sent
   */
  public JetStreamBatch(
      Publisher publisher,
      CheckpointWriter checkpoints,
      WritePosition writePosition,
      MessageMaker maker,
      Subjects subjects,
      DeadLetterSubjects.BatchChanges deadLetters,
      RetriedDocuments retries,
      PartialBatches partial,
      BiConsumer<List<OutgoingMessage>, Checkpoint> beforeSend) {
    super(fullChanges(publisher), FULL_BYTES);
    this.fullChanges = fullChanges(publisher);
    this.partial = partial;
    this.beforeSend = beforeSend;
    this.subjects = subjects;
    this.deadLetters = deadLetters;
    this.retries = retries;
    this.publisher = publisher;
    this.checkpoints = checkpoints;
    this.writePosition = writePosition;
    this.maker = maker;
  }

  /** Returns the maximum number of changes in a batch. Reserves one message for the checkpoint. */
  private static int fullChanges(Publisher publisher) {
    return Math.max(1, publisher.maxMessages() - 1);
  }

  /**
   * Adds the message of a change. There is none for the creation of a collection, for a retried
   * dead letter that is rejected again, or if the stream already has the message.
   */
  @Override
  protected long take(Change change) {
    if (change instanceof Change.Created) {
      return 0;
    }
    OutgoingMessage message = maker.make(change, messages.isEmpty() ? null : messages.getLast());
    boolean isRetry = change instanceof Change.OnDocument document && retries.arrived(document);
    if (isRetry && subjects.isDeadLetter(message.subject())) {
      return 0;
    }
    boolean isStored = partial.shouldSkip(change, message);
    // A snapshot row that is already stored may be older than its document's dead letter, so it
    // must not resolve that dead letter.
    if (!isStored || change instanceof Change.Streamed) {
      trackDeadLetters(change, message);
    }
    if (isStored) {
      skippedSubjects.add(message.subject());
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
      boolean continues = transactionTime == it.event().clusterTime();
      transactionTime = it.event().clusterTime();
      return continues ? Role.CONTINUES_TRANSACTION : Role.BEGINS_TRANSACTION;
    }
    return change instanceof Change.Renamed
            || change instanceof Change.Reset
            || change instanceof Change.Swept
        ? Role.BARRIER
        : Role.INDEPENDENT;
  }

  private void trackDeadLetters(Change change, OutgoingMessage message) {
    if (subjects.isDeadLetter(message.subject())) {
      deadLetters.addRejected(message);
    } else if (deadLetters.hasUnresolved()) {
      switch (change) {
        // Consumers still lack the document or the change that was rejected.
        case Change.Patch it -> {}
        case Change.OnDocument it ->
            deadLetters.resolve(
                subjects.deadLetter(it.namespace(), LoggedDeadLetters.ID.apply(it.id())));
        case Change.Dropped it ->
            deadLetters.resolveAll(subjects.deadLetterWildcard(it.namespace()));
        case Change.Renamed it -> {
          deadLetters.resolveAll(subjects.deadLetterWildcard(it.to()));
          rename = it;
        }
        case Change.Committed it -> deadLetters.checkDiscarded();
        default -> {}
      }
    }
  }

  @Override
  public int room() {
    return rename == null ? fullChanges - changes() : 0;
  }

  @Override
  public boolean isFull() {
    return rename != null || super.isFull();
  }

  /** Sends all messages except the last, which carries the checkpoint. */
  @Override
  public void sendAhead() {
    if (messages.size() > 1) {
      publisher.sendAhead(messages.subList(0, messages.size() - 1), isDivisible);
    }
  }

  @Override
  public Delivery send(Checkpoint through) {
    beforeSend.accept(messages, through);
    if (rename != null) {
      moveDeadLetters(rename, through);
    }
    Delivery delivery = publish(through);
    deadLetters.sent();
    return () -> {
      Checkpoint stored = delivery.await();
      deadLetters.afterStored(writePosition.sequence());
      return partial.afterStored(stored, skippedSubjects);
    };
  }

  /**
   * Publishes a renamed collection's dead letters under the new name. The old ones are deleted
   * after the batch.
   */
  private void moveDeadLetters(Change.Renamed renamed, Checkpoint through) {
    for (DeadLetter old :
        deadLetters.read(subjects.deadLetterWildcard(renamed.namespace()), messages)) {
      if (messages.size() >= fullChanges) {
        publish(through).await();
        messages.clear();
      }
      int previousIdBytes = messages.isEmpty() ? 0 : messages.getLast().id().length;
      maker
          .renamed(old, renamed.to(), previousIdBytes)
          .ifPresent(message -> {
            messages.add(message);
            deadLetters.add(message.subject());
            deadLetters.resolve(subjects.deadLetter(old.namespace(), old.id()));
          });
    }
  }

  private Delivery publish(Checkpoint through) {
    if (!messages.isEmpty()) {
      return publisher.send(checkpoints.batchOf(messages, through));
    }
    if (checkpoints.hasNewProgress(through)) {
      return publisher.send(checkpoints.checkpointOnly(through));
    }
    return () -> through.marked(writePosition.mark().toText());
  }
}
