package dev.millrace.targets.nats;

import java.util.Optional;

/**
 * Reads the end of a stream until it is known from where to go on: the last message where it has
 * the whole state, and as far back as need be where it has not.
 */
final class LastMessageReader {
  /** More than any parcel has messages, and every parcel ends with a state. */
  private static final int FARTHEST = 1_100;

  private final StreamAdmin admin;

  LastMessageReader(StreamAdmin admin) {
    this.admin = admin;
  }

  /**
   * The newest message of ours, or the very last of anybody's; empty when both are gone. A state is
   * whole, and a cut parcel has the state before it, as far as they are still in the stream.
   */
  Optional<LastMessage> read(StreamView stream) {
    return admin
        .tail(stream)
        .map(tail ->
            switch (tail) {
              case LastMessage.State it -> completed(it);
              case LastMessage.Cut it -> completed(it);
              case LastMessage.Connector it -> it;
              case LastMessage.Foreign it -> it;
            });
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

  /**
   * The state behind which the parcel was cut, and the last event of it that may be passed over.
   * Where collections are copied that is one of a document only: what follows from a change of a
   * collection stands in the state that got lost, so that it has to come again.
   */
  private LastMessage completed(LastMessage.Cut cut) {
    Optional<LastMessage.Place> any = cut.place();
    Optional<LastMessage.Place> ofDocument = any.filter(LastMessage.Place::isOfDocument);
    long lowest = Math.max(1, cut.sequence() - FARTHEST);
    for (long next = cut.sequence(); next > lowest; next -= admin.atOnce()) {
      for (LastMessage before :
          admin.messages(Math.max(1, next - admin.atOnce()), next).reversed()) {
        if (before instanceof LastMessage.State it) {
          Optional<LastMessage.State> base = whole(it);
          boolean copies = base.isEmpty() || base.get().checkpoint().copy().active();
          return new LastMessage.Cut(cut.sequence(), copies ? ofDocument : any, cut.term(), base);
        }
        if (before instanceof LastMessage.Cut it) {
          any = any.or(it::place);
          ofDocument = ofDocument.or(() -> it.place().filter(LastMessage.Place::isOfDocument));
        }
        if (before instanceof LastMessage.Foreign it && it.isByServer()) {
          lowest = Math.max(1, lowest - 1);
        }
      }
    }
    return new LastMessage.Cut(cut.sequence(), any, cut.term(), Optional.empty());
  }
}
