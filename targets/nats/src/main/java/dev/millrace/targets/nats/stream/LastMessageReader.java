package dev.millrace.targets.nats.stream;

import dev.millrace.model.Checkpoint;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the end of a stream to find the resume position. If the last message has no complete
 * checkpoint, it reads earlier messages too.
 */
final class LastMessageReader {
  /**
   * How many messages to search backwards for a checkpoint. Several partial batches can follow each
   * other, but every complete batch ends with a checkpoint.
   */
  static final int MAX_MESSAGES_BACK = 3 * StreamAdmin.MAX_BATCH_MESSAGES;

  private final StreamAdmin admin;
  private final StreamView stream;

  /**
   * The checkpoint from the checkpoint store, with the sequence at which it was saved. Empty if it
   * belongs to another stream, or the stream ends before that sequence.
   */
  private final Optional<LastMessage.WithCheckpoint> stored;

  /**
   * @param stored the checkpoint from the checkpoint store
   */
  LastMessageReader(StreamAdmin admin, StreamView stream, Optional<Checkpoint> stored) {
    this.admin = admin;
    this.stream = stream;
    this.stored =
        stored.flatMap(it ->
            mark(it, stream).map(mark -> new LastMessage.WithCheckpoint(mark.sequence(), it)));
  }

  /**
   * Reads the earlier messages that the last one depends on, if they still exist: the message with
   * the snapshot progress, or the checkpoint before a partial batch.
   */
  StreamTail read(Optional<LastMessage> tail) {
    if (tail.orElse(null) instanceof LastMessage.Partial partial) {
      return readBackFrom(partial);
    }
    return new StreamTail(
        tail.map(last -> last instanceof LastMessage.WithCheckpoint it ? completed(it) : last),
        List.of(),
        ranges(tail.flatMap(LastMessage::state), List.of()));
  }

  /**
   * Adds the snapshot progress from the earlier message that the checkpoint refers to. If that
   * message was deleted, only the checkpoint's position and term are usable.
   */
  private LastMessage completed(LastMessage.WithCheckpoint state) {
    return whole(state)
        .<LastMessage>map(it -> it)
        .orElseGet(() ->
            new LastMessage.Partial(
                state.sequence(),
                Optional.of(new LastMessage.EventPosition(state.checkpoint().position(), false)),
                state.term(),
                Optional.empty()));
  }

  private Optional<LastMessage.WithCheckpoint> whole(LastMessage.WithCheckpoint state) {
    if (state.isWhole()) {
      return Optional.of(state);
    }
    return admin.message(state.baseSequence()) instanceof LastMessage.WithCheckpoint base
            && base.isWhole()
        ? Optional.of(state.completedFrom(base))
        : Optional.empty();
  }

  private StreamTail readBackFrom(LastMessage.Partial partial) {
    List<Leftover> newestFirst = new ArrayList<>();
    long first = Math.max(1, stream.first());
    long lowest = partial.sequence() - MAX_MESSAGES_BACK;
    for (long next = partial.sequence() + 1;
        next > Math.max(first, lowest);
        next -= admin.fetchSize()) {
      for (StoredMessage message :
          admin.stored(Math.max(first, next - admin.fetchSize()), next).reversed()) {
        switch (LastMessage.of(message)) {
          case LastMessage.WithCheckpoint it -> {
            return tail(partial, Optional.of(it), newestFirst.reversed());
          }
          case LastMessage.Partial it -> newestFirst.add(Leftover.of(message, it));
          case LastMessage.Foreign it when it.isByServer() -> lowest--;
          default -> {}
        }
      }
    }
    return tail(partial, Optional.empty(), newestFirst.reversed());
  }

  /**
   * Finds the checkpoint before a partial batch, and the last event after which the pipeline may
   * resume. Events after a gap do not qualify. If snapshots are enabled, neither do drops and
   * renames: their effect on the snapshot progress was lost with the batch's checkpoint, so the
   * pipeline must process them again.
   */
  private StreamTail tail(
      LastMessage.Partial partial,
      Optional<LastMessage.WithCheckpoint> state,
      List<Leftover> leftovers) {
    List<LeftoverRange> ranges = ranges(state, leftovers);
    Optional<LastMessage.WithCheckpoint> base =
        state.flatMap(this::whole).or(() -> stored.filter(it -> isFollowedOnlyBy(it, leftovers)));
    boolean takesSnapshots =
        base.map(it -> it.checkpoint().copy().active()).orElse(state.isPresent());
    Optional<LastMessage.EventPosition> eventPosition =
        leftovers.reversed().stream()
            .filter(it -> !it.followsGap(ranges))
            .flatMap(it -> it.event().stream())
            .filter(it -> it.isDocumentEvent() || !takesSnapshots)
            .findFirst();
    return new StreamTail(
        Optional.of(
            new LastMessage.Partial(partial.sequence(), eventPosition, partial.term(), base)),
        leftovers,
        ranges);
  }

  /**
   * Whether {@code leftovers}, the messages of partial batches, continue directly after the
   * checkpoint {@code state}, with no sequence missing. If so, no message with a newer checkpoint
   * can have been deleted.
   */
  private static boolean isFollowedOnlyBy(
      LastMessage.WithCheckpoint state, List<Leftover> leftovers) {
    long later = leftovers.stream().filter(it -> it.sequence() > state.sequence()).count();
    return later > 0 && later == leftovers.getLast().sequence() - state.sequence();
  }

  /**
   * Returns the sequence ranges of all partial batches that still need repair: those recorded in
   * the newest checkpoint, and those written after it.
   */
  private List<LeftoverRange> ranges(
      Optional<LastMessage.WithCheckpoint> state, List<Leftover> leftovers) {
    long checkpointSequence = state.map(LastMessage.WithCheckpoint::sequence).orElse(0L);
    Optional<LastMessage.WithCheckpoint> newest =
        stored.filter(it -> it.sequence() >= checkpointSequence).or(() -> state);
    List<LeftoverRange> ranges = new ArrayList<>();
    newest
        .flatMap(it -> mark(it.checkpoint(), stream))
        .ifPresent(it -> ranges.addAll(it.leftovers()));
    ranges.addAll(
        BatchGaps.rangesAfter(
            newest.map(LastMessage.WithCheckpoint::sequence).orElse(0L), leftovers));
    return ranges;
  }

  private static Optional<StreamMark> mark(Checkpoint checkpoint, StreamView stream) {
    return StreamMark.of(checkpoint.mark())
        .filter(
            it -> it.isOfSameStream(stream.mark()) && it.sequence() <= stream.mark().sequence());
  }
}
