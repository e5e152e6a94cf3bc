package dev.millrace.targets.nats.stream;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Position;
import dev.millrace.targets.nats.message.LastMessage;
import java.util.Optional;

/**
 * Recognizes a stream by its content, because the server can report another creation time for the
 * same stream (https://github.com/nats-io/nats-server/pull/8471).
 */
final class StreamRecognition {
  private StreamRecognition() {}

  /**
   * Returns the stream with the creation time by which the pipeline's checkpoints know it.
   *
   * @param last the pipeline's newest message in the stream
   */
  static StreamView recognize(
      StreamView stream, Optional<LastMessage> last, Optional<Checkpoint> stored) {
    // The checkpoint in a message names the stream that the message was published to.
    return last.flatMap(LastMessage::state)
        .flatMap(it -> StreamMark.of(it.checkpoint().mark()))
        .or(() ->
            stored.flatMap(
                it -> StreamMark.of(it.mark()).filter(mark -> isConfirmed(it, mark, stream, last))))
        .map(it -> stream.knownAs(it.firstCreated()))
        .orElse(stream);
  }

  /**
   * Whether the stream is as the stored checkpoint has left it. A new stream counts from 1 again.
   */
  private static boolean isConfirmed(
      Checkpoint stored, StreamMark mark, StreamView stream, Optional<LastMessage> last) {
    boolean hadNoMessages = mark.sequence() == 0;
    if (hadNoMessages || mark.isOfSameStream(stream.mark())) {
      return true;
    }
    Optional<Position> position = last.flatMap(StreamRecognition::positionOf);
    return position.isEmpty()
        ? stream.hasRemovedThrough(mark.sequence())
        : stream.mark().sequence() >= mark.sequence()
            && last.orElseThrow().sequence() <= mark.sequence()
            && position.get().compareTo(stored.position()) <= 0;
  }

  private static Optional<Position> positionOf(LastMessage message) {
    return switch (message) {
      case LastMessage.WithCheckpoint it -> Optional.of(it.checkpoint().position());
      case LastMessage.Partial it -> it.eventPosition().map(LastMessage.EventPosition::position);
      case LastMessage.Connector it -> Optional.of(it.position());
      case LastMessage.Foreign it -> Optional.empty();
    };
  }
}
