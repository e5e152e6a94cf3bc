package dev.millrace.targets.nats;

import dev.millrace.model.Checkpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the end of a stream until it is known from where to go on: the last message where it has
 * the whole state, and as far back as need be where it has not.
 */
final class LastMessageReader {
  /** Several partial batches can follow each other, but every complete one ends with a state. */
  private static final int FARTHEST = 3 * AtomicPublisher.MAX_MESSAGES;

  private final StreamAdmin admin;
  private final StreamView stream;

  /** The stored checkpoint at the sequence of its mark; empty unless the stream has come so far. */
  private final Optional<LastMessage.State> stored;

  /**
   * @param stored what the checkpoint store has
   */
  LastMessageReader(StreamAdmin admin, StreamView stream, Optional<Checkpoint> stored) {
    this.admin = admin;
    this.stream = stream;
    this.stored =
        stored.flatMap(
            it -> mark(it, stream).map(mark -> new LastMessage.State(mark.sequence(), it)));
  }

  /**
   * A state is whole, and a cut parcel has the state before it, as far as they are still in the
   * stream.
   */
  StreamTail read() {
    Optional<LastMessage> tail = admin.tail(stream);
    if (tail.orElse(null) instanceof LastMessage.Cut cut) {
      return readBackFrom(cut);
    }
    return new StreamTail(
        tail.map(last -> last instanceof LastMessage.State it ? completed(it) : last),
        List.of(),
        ranges(tail.flatMap(LastMessage::state), List.of()));
  }

  /** A state of which the copy's part is gone is a place only, and no state to go on from. */
  private LastMessage completed(LastMessage.State state) {
    return whole(state)
        .<LastMessage>map(it -> it)
        .orElseGet(() ->
            new LastMessage.Cut(
                state.sequence(),
                Optional.of(new LastMessage.Place(state.checkpoint().position(), false)),
                state.term(),
                Optional.empty()));
  }

  private Optional<LastMessage.State> whole(LastMessage.State state) {
    if (state.isWhole()) {
      return Optional.of(state);
    }
    return admin.message(state.copyAt()) instanceof LastMessage.State holder && holder.isWhole()
        ? Optional.of(state.with(holder))
        : Optional.empty();
  }

  private StreamTail readBackFrom(LastMessage.Cut cut) {
    List<Leftover> newestFirst = new ArrayList<>();
    long first = Math.max(1, stream.first());
    long lowest = cut.sequence() - FARTHEST;
    for (long next = cut.sequence() + 1; next > Math.max(first, lowest); next -= admin.atOnce()) {
      for (StoredMessage message :
          admin.stored(Math.max(first, next - admin.atOnce()), next).reversed()) {
        switch (LastMessage.of(message)) {
          case LastMessage.State it -> {
            return tail(cut, Optional.of(it), newestFirst.reversed());
          }
          case LastMessage.Cut it -> newestFirst.add(Leftover.of(message, it));
          case LastMessage.Foreign it when it.isByServer() -> lowest--;
          default -> {}
        }
      }
    }
    return tail(cut, Optional.empty(), newestFirst.reversed());
  }

  /**
   * The state behind which the parcel was cut, and the last event of it that may be passed over:
   * none after a gap. Where collections are copied that is one of a document only: what follows
   * from a change of a collection stands in the state that got lost, so that it has to come again.
   */
  private StreamTail tail(
      LastMessage.Cut cut, Optional<LastMessage.State> state, List<Leftover> leftovers) {
    List<LeftoverRange> ranges = ranges(state, leftovers);
    Optional<LastMessage.State> base =
        state.flatMap(this::whole).or(() -> stored.filter(it -> isFollowedOnlyBy(it, leftovers)));
    boolean copies = base.map(it -> it.checkpoint().copy().active()).orElse(state.isPresent());
    Optional<LastMessage.Place> place =
        leftovers.reversed().stream()
            .filter(it -> !it.followsGap(ranges))
            .flatMap(it -> it.event().stream())
            .filter(it -> it.isOfDocument() || !copies)
            .findFirst();
    return new StreamTail(
        Optional.of(new LastMessage.Cut(cut.sequence(), place, cut.term(), base)),
        leftovers,
        ranges);
  }

  /** If so, no newer state can have been deleted. */
  private static boolean isFollowedOnlyBy(LastMessage.State state, List<Leftover> leftovers) {
    long later = leftovers.stream().filter(it -> it.sequence() > state.sequence()).count();
    return later > 0 && later == leftovers.getLast().sequence() - state.sequence();
  }

  /** The ranges that the newest checkpoint lists, and those of the messages after it. */
  private List<LeftoverRange> ranges(Optional<LastMessage.State> state, List<Leftover> leftovers) {
    long ofState = state.map(LastMessage.State::sequence).orElse(0L);
    Optional<LastMessage.State> newest =
        stored.filter(it -> it.sequence() >= ofState).or(() -> state);
    List<LeftoverRange> ranges = new ArrayList<>();
    newest
        .flatMap(it -> mark(it.checkpoint(), stream))
        .ifPresent(it -> ranges.addAll(it.leftovers()));
    ranges.addAll(
        BatchGaps.rangesAfter(newest.map(LastMessage.State::sequence).orElse(0L), leftovers));
    return ranges;
  }

  private static Optional<StreamMark> mark(Checkpoint checkpoint, StreamView stream) {
    return StreamMark.of(checkpoint.mark())
        .filter(
            it -> it.isOfSameStream(stream.mark()) && it.sequence() <= stream.mark().sequence());
  }
}
