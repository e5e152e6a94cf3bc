package dev.millrace.targets.nats.publish;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Event;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.MessageIds;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.message.StoredMessage;
import dev.millrace.targets.nats.message.Subjects;
import dev.millrace.targets.nats.stream.Leftover;
import dev.millrace.targets.nats.stream.LeftoverRange;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.targets.nats.stream.StreamTail;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Completes the batches that the server stored only in part. The pipeline resumes before the first
 * missing message, with the snapshot progress of the last complete batch. So it produces some
 * messages again that the stream already has. The stored messages of a partial batch are called
 * {@link Leftover}s. If the pipeline produces one of them again, this class handles it as follows:
 *
 * <ul>
 *   <li>A snapshot row is skipped. The stored row was correct at its position in the stream, and
 *       all later changes of its document follow it.
 *   <li>A drop or rename is skipped if the server left out no earlier message of its batch.
 *   <li>An event after a gap is published again, because it must follow the missing event. Then its
 *       earlier copy is deleted.
 * </ul>
 *
 * <p>This can take several batches and restarts, so each checkpoint's {@code StreamMark} (its
 * description of the stream) lists the leftovers until the pipeline has <em>passed</em> them, that
 * is, has advanced so far that it cannot produce them again. Only the sink's thread may use this
 * class.
 */
public final class PartialBatches {
  /**
   * How many of the newest ranges of leftovers to remember. Ranges that follow a gap are always
   * remembered. The limit bounds the size of checkpoints, and how much is read at startup. Snapshot
   * rows in a forgotten range may be published twice.
   */
  private static final int MAX_RANGES = 32;

  private final StreamAdmin admin;
  private final Subjects subjects;
  private final WritePosition writePosition;
  private final List<LeftoverRange> ranges = new ArrayList<>();
  private final Map<String, Row> rowsBySubject = new HashMap<>();
  private final List<OutOfOrder> outOfOrder = new ArrayList<>();

  /** The stored drops and renames to skip, by their position in the change stream. */
  private final Map<Position, LeftoverRange> collectionEvents = new TreeMap<>();

  /** A stored snapshot row. {@code generation} identifies the snapshot that read it. */
  private record Row(String generation, LeftoverRange range) {}

  /**
   * A change event or a {@code $commit} message (a marker of a consistent state) that was stored
   * although an earlier message of its batch was not.
   */
  private record OutOfOrder(Leftover message, LeftoverRange range) {}

  public PartialBatches(StreamAdmin admin, Subjects subjects, WritePosition writePosition) {
    this.admin = admin;
    this.subjects = subjects;
    this.writePosition = writePosition;
  }

  /**
   * Reads the leftovers that the pipeline will deliver again if it resumes from this checkpoint.
   *
   * @return the checkpoint, with these leftovers in its {@code StreamMark}
   */
  public Checkpoint load(StreamTail tail, Checkpoint start) {
    List<LeftoverRange> all = tail.ranges();
    for (int i = 0; i < all.size(); i++) {
      LeftoverRange range = all.get(i);
      if (range.followsGap() || all.size() - i <= MAX_RANGES) {
        ranges.add(range);
        messages(range, tail).forEach(message -> remember(message, range));
      }
      if (range.mayHoldOutOfOrder(start.position().clusterTime())) {
        Warning.of(
                "MR-NATS-GAP",
                "consumers of stream {} may receive the changes of messages {} to {} twice. NATS ran out of storage and left out an earlier message of their batch, so Millrace delivers them again after it",
                writePosition.stream(),
                range.first(),
                range.last())
            .log(PartialBatches.class);
      }
    }
    return forgetPassed(start);
  }

  private List<Leftover> messages(LeftoverRange range, StreamTail tail) {
    List<Leftover> read = tail.leftovers();
    if (!read.isEmpty() && read.getFirst().sequence() <= range.first()) {
      return read.stream().filter(it -> range.contains(it.sequence())).toList();
    }
    List<Leftover> messages = new ArrayList<>();
    for (long next = range.first(); next <= range.last(); next += admin.fetchSize()) {
      long to = Math.min(range.last() + 1, next + admin.fetchSize());
      for (StoredMessage message : admin.stored(next, to)) {
        if (LastMessage.of(message) instanceof LastMessage.Partial partial) {
          messages.add(Leftover.of(message, partial));
        }
      }
    }
    return messages;
  }

  private void remember(Leftover message, LeftoverRange range) {
    message.generation().ifPresent(it -> rowsBySubject.put(message.subject(), new Row(it, range)));
    if (range.followsGap()
        && (message.event().isPresent() || message.subject().equals(subjects.commit()))) {
      outOfOrder.add(new OutOfOrder(message, range));
    } else {
      message
          .event()
          .filter(it -> !it.isDocumentEvent())
          .ifPresent(it -> collectionEvents.put(it.position(), range));
    }
  }

  /**
   * Returns the message id of an event. If the stream may already have the event after a gap, the
   * event gets a new id. With its usual id, the server would drop the second message as a
   * duplicate.
   */
  byte[] idOf(Event event) {
    byte[] id = MessageIds.event(event.token());
    for (int i = ranges.size() - 1; i >= 0; i--) {
      if (ranges.get(i).mayHoldOutOfOrder(event.clusterTime())) {
        return MessageIds.repeated(id, ranges.get(i).last());
      }
    }
    return id;
  }

  /** Whether to skip this message because it is already stored. Call for each change, in order. */
  boolean shouldSkip(Change change, OutgoingMessage message) {
    if (ranges.isEmpty()) {
      return false;
    }
    if (change instanceof Change.Streamed it && !(change instanceof Change.OnDocument)) {
      return collectionEvents.containsKey(it.event().position());
    }
    if (change instanceof Change.Read read) {
      Row stored = rowsBySubject.get(message.subject());
      return stored != null && stored.generation().equals(read.generation().id());
    }
    if (change instanceof Change.OnDocument it && !subjects.isDeadLetter(message.subject())) {
      // A snapshot row that was stored after a gap may be newer than this change. Consumers
      // receive the change later, and would overwrite the row with older data. Forget such a row,
      // so that the snapshot publishes it again.
      rowsBySubject.computeIfPresent(
          subjects.ofRow(it.namespace(), Subjects.key(it)),
          (subject, row) -> row.range().followsGap() ? null : row);
    }
    return false;
  }

  /**
   * Call after a batch is stored. Deletes the leftovers that were published again.
   *
   * @param reached the checkpoint of that batch
   * @param skippedSubjects the subjects of the messages that the batch skipped
   * @return the checkpoint, with the remaining leftovers in its {@code StreamMark}
   */
  Checkpoint afterStored(Checkpoint reached, List<String> skippedSubjects) {
    if (ranges.isEmpty()) {
      return reached;
    }
    skippedSubjects.forEach(rowsBySubject::remove);
    deleteRepublished(reached.position());
    return forgetPassed(reached);
  }

  private void deleteRepublished(Position reached) {
    List<OutOfOrder> passed =
        outOfOrder.stream().filter(it -> isPassed(it.message(), reached)).toList();
    outOfOrder.removeIf(it -> isPassed(it.message(), reached));
    try {
      for (OutOfOrder it : passed) {
        if (it.message().event().isEmpty() || wasRepublished(it)) {
          admin.delete(it.message().sequence());
        }
      }
    } catch (MillraceException e) {
      if (NatsErrors.isUnanswered(e)) {
        throw e;
      }
      outOfOrder.clear();
      Warning.of(
              "MR-NATS-GAP",
              "stream {} keeps some changes twice, because Millrace cannot delete their first messages: {}",
              writePosition.stream(),
              e.getMessage())
          .log(PartialBatches.class);
    }
  }

  private static boolean isPassed(Leftover message, Position reached) {
    return message.event().map(it -> it.position().compareTo(reached) <= 0).orElse(true);
  }

  /**
   * Checks in the stream whether the event was published again. The resume position does not prove
   * it, because an operator may have moved the position.
   */
  private boolean wasRepublished(OutOfOrder it) {
    return admin
        .last(it.message().subject())
        .filter(last -> last.getNumber("seq").longValue() > it.range().last())
        .isPresent();
  }

  /**
   * Forgets the leftovers that the pipeline cannot produce again after this checkpoint. Returns the
   * checkpoint with the remaining ranges in its {@code StreamMark}.
   */
  private Checkpoint forgetPassed(Checkpoint reached) {
    Set<String> pendingSnapshotIds =
        reached.copy().collections().values().stream()
            .filter(CollectionCopy::isPending)
            .map(it -> it.generation().id())
            .collect(Collectors.toSet());
    rowsBySubject.values().removeIf(row -> !pendingSnapshotIds.contains(row.generation()));
    collectionEvents.keySet().removeIf(it -> it.compareTo(reached.position()) <= 0);
    ranges.removeIf(range ->
        !range.mayHoldOutOfOrder(reached.position().clusterTime())
            && !collectionEvents.containsValue(range)
            && outOfOrder.stream().noneMatch(it -> it.range().equals(range))
            && rowsBySubject.values().stream().noneMatch(it -> it.range().equals(range)));
    writePosition.setLeftovers(ranges);
    return reached.marked(writePosition.mark().toText());
  }
}
