package dev.millrace.targets.nats.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.targets.nats.Samples;
import dev.millrace.targets.nats.message.LastMessage;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** The stored checkpoint has seen message 10 of a stream, whose creation time has changed since. */
class StreamRecognitionTest {
  private static final StreamMark STORED = new StreamMark("s", "then", 10);

  private static Checkpoint checkpoint(int position, String mark) {
    return Checkpoint.initial(Samples.position(position), new Term(1), "rs0", "scope").marked(mark);
  }

  private static StreamView stream(long first, long last, String config) {
    return new StreamView(new StreamMark("s", "now", last), first, BsonDocument.parse(config));
  }

  private static boolean isSame(StreamMark stored, StreamView stream, LastMessage... last) {
    return StreamRecognition.recognize(
            stream, Stream.of(last).findAny(), Optional.of(checkpoint(10, stored.toText())))
        .mark()
        .isOfSameStream(stored);
  }

  @Test
  void recognizesTheStreamThatItsLastMessageNames() {
    LastMessage own = new LastMessage.WithCheckpoint(10, checkpoint(9, STORED.at(9).toText()));
    LastMessage other =
        new LastMessage.WithCheckpoint(10, checkpoint(9, new StreamMark("s", "now", 9).toText()));

    assertThat(isSame(STORED, stream(1, 10, "{}"), own)).isTrue();
    assertThat(isSame(new StreamMark("s", "between", 10).knownAs("then"), stream(1, 10, "{}"), own))
        .isTrue();
    assertThat(isSame(STORED, stream(1, 10, "{}"), other)).isFalse();
  }

  @Test
  void recognizesAMessageWithoutAMarkByItsSequenceAndPosition() {
    assertThat(
            isSame(STORED, stream(1, 10, "{}"), new LastMessage.Connector(10, Samples.position(9))))
        .isTrue();
    assertThat(
            isSame(
                STORED, stream(1, 10, "{}"), new LastMessage.Connector(10, Samples.position(11))))
        .isFalse();
    assertThat(
            isSame(STORED, stream(1, 3, "{}"), new LastMessage.Connector(3, Samples.position(9))))
        .isFalse();
  }

  @Test
  void tellsAStreamWhoseMessagesHaveExpiredFromANewOne() {
    assertThat(isSame(STORED, stream(11, 10, "{}"))).isTrue();
    assertThat(isSame(STORED, stream(0, 0, "{}"))).isFalse();
    assertThat(isSame(STORED, stream(11, 10, "{first_seq: 11}"))).isFalse();
    assertThat(isSame(STORED, stream(1, 20, "{}"), new LastMessage.Foreign(20))).isFalse();
  }

  @Test
  void acceptsAnyStreamIfNothingWasPublished() {
    assertThat(isSame(STORED.at(0), stream(0, 0, "{}"))).isTrue();
  }
}
