package dev.millrace.targets.nats;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adds the checkpoint to a batch: as a header of its last message, or as a separate message. */
final class StateWriter {
  /** The maximum bytes of a message's headers, excluding message ids and the checkpoint. */
  static final int HEADERS_REST = 256;

  private final StreamEnd end;
  private final Subjects subjects;
  private final MessageIds ids;
  private final String where;
  private final DeltaLimits deltaLimits;

  StateWriter(
      StreamEnd end, Subjects subjects, MessageIds ids, String where, DeltaLimits deltaLimits) {
    this.deltaLimits = deltaLimits;
    this.end = end;
    this.subjects = subjects;
    this.ids = ids;
    this.where = where;
  }

  /** Whether the checkpoint's snapshot progress differs from that in the stream. */
  boolean isNews(Checkpoint through) {
    return !end.held().is(through.copy());
  }

  /**
   * Combines the messages and their checkpoint into a batch.
   *
   * @param messages not empty
   */
  MessageBatch load(List<OutgoingMessage> messages, Checkpoint through) {
    StateText state = delta(messages, through).orElseGet(() -> withoutDelta(through));
    // A dead letter may be deleted later, so it must not carry the checkpoint.
    boolean carries = !subjects.isDead(messages.getLast().subject());
    if (carries && fitsBeside(messages, state)) {
      return new MessageBatch(messages, state, MessageBatch.Place.HEADER);
    }
    if (carries && !through.copy().active()) {
      // Without snapshots, the last message is an event, and its id is the resume position. So
      // avoid a checkpoint message, which consumers of change events do not expect.
      return new MessageBatch(messages, state, MessageBatch.Place.NOWHERE);
    }
    List<OutgoingMessage> more = new ArrayList<>(messages);
    more.add(message(state));
    return new MessageBatch(more, state, MessageBatch.Place.BODY);
  }

  /** Returns a batch that contains only a checkpoint message. */
  MessageBatch alone(Checkpoint through) {
    StateText state = delta(List.of(), through).orElseGet(() -> StateText.whole(through));
    return new MessageBatch(List.of(message(state)), state, MessageBatch.Place.BODY);
  }

  private Optional<StateText> delta(List<OutgoingMessage> messages, Checkpoint through) {
    return end.base(deltaLimits, messages)
        .flatMap(base ->
            base.deltaTo(through, 0).map(it -> StateText.ofDelta(base.offset(), through, it)));
  }

  private StateText withoutDelta(Checkpoint through) {
    return end.held().standsFor(through.copy(), end.sequence(), System.nanoTime())
        ? StateText.withCopyAt(end.held().sequence(), through)
        : StateText.whole(through);
  }

  private boolean fitsBeside(List<OutgoingMessage> messages, StateText state) {
    OutgoingMessage last = messages.getLast();
    int before = messages.size() > 1 ? messages.get(messages.size() - 2).id().length : 0;
    long headers = (long) state.json().length + last.id().length + before + HEADERS_REST;
    return headers <= HeaderWriter.MAX_BYTES && headers + last.body().length <= end.maxMessage();
  }

  private OutgoingMessage message(StateText state) {
    byte[] id = ids.unique("state");
    long size = (long) state.json().length + 2L * id.length + HEADERS_REST;
    if (size > end.maxMessage()) {
      throw Failure.fatal(
          "MR-NATS-STATE-TOO-LARGE",
          "the state of the pipeline, with %d collections, needs a message of %d bytes, but stream %s at %s accepts at most %d. Raise the server's max_payload (and the stream's max_msg_size or max_bytes), or give the pipeline fewer collections"
              .formatted(
                  state.checkpoint().copy().collections().size(),
                  size,
                  end.stream(),
                  where,
                  end.maxMessage()));
    }
    return new OutgoingMessage(subjects.state(), id, state.json());
  }
}
