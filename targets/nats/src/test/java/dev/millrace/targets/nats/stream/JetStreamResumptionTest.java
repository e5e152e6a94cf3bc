package dev.millrace.targets.nats.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Landmark;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.targets.nats.JetStreamFixture;
import dev.millrace.targets.nats.Samples;
import dev.millrace.targets.nats.message.LastMessage;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the servers' cases do not reach, without a server. */
class JetStreamResumptionTest {
  private static final StreamMark PRESENT = new StreamMark("s", "now", 10);
  private static final Term OURS = new Term(5);

  private static Checkpoint checkpoint(int position, int term, StreamMark mark) {
    return Checkpoint.initial(Samples.position(position), new Term(term), "rs0", "scope")
        .marked(mark.toText());
  }

  private static Optional<Checkpoint> decide(Checkpoint stored, LastMessage tail) {
    return new ResumeDecision(PRESENT, Optional.of(stored), false).decide(OURS, Optional.of(tail));
  }

  @Test
  void refusesACheckpointOfAnotherStreamUnlessTheStreamHasANewerOne() {
    StreamMark before = new StreamMark("s", "then", 4);
    LastMessage.WithCheckpoint tail = new LastMessage.WithCheckpoint(10, checkpoint(3, 2, before));
    assertThat(JetStreamFixture.failure(() -> decide(checkpoint(4, 3, before), tail)).code())
        .isEqualTo("MR-SINK-RESET");
    assertThat(decide(checkpoint(2, 2, before), tail).map(Checkpoint::position))
        .contains(Samples.position(3));
  }

  @Test
  void refusesACheckpointOfAStreamWithAnotherName() {
    StreamMark other = new StreamMark("t", "now", 10);
    Failure failure =
        JetStreamFixture.failure(() ->
            new ResumeDecision(PRESENT, Optional.of(checkpoint(4, 3, other)), false)
                .decide(OURS, Optional.empty()));
    assertThat(failure.code()).isEqualTo("MR-SINK-RESET");
    assertThat(failure.message()).contains("stream t", "stream s");
  }

  @Test
  void resumesFromTheEndOfAStreamThatLostMessages() {
    LastMessage.Partial tail = new LastMessage.Partial(10, Samples.position(3), new Term(2));
    Checkpoint found = decide(checkpoint(9, 4, PRESENT.at(16)), tail).orElseThrow();
    assertThat(found.position()).isEqualTo(Samples.position(3));
    assertThat(found.mark()).isEqualTo(PRESENT.toText());
  }

  @Test
  void keepsTheStoredSettingsAndLandmarkAfterAPartialBatch() {
    Checkpoint stored =
        checkpoint(2, 2, PRESENT.at(9))
            .withSettings("sink.json=plain")
            .reaching(new Landmark(1, "shop"));
    LastMessage.Partial tail = new LastMessage.Partial(10, Samples.position(3), new Term(2));
    assertThat(decide(stored, tail))
        .contains(stored.at(Samples.position(3)).marked(PRESENT.toText()));
  }

  @Test
  void resumesAfterMessagesThatTheFormerLeaderStillWrote() {
    // A new leader saved its start at message 9; the old one, not yet shut out, wrote message 10.
    Checkpoint start = checkpoint(3, 3, PRESENT.at(9));
    LastMessage.WithCheckpoint late =
        new LastMessage.WithCheckpoint(10, checkpoint(5, 2, PRESENT.at(9)));
    assertThat(decide(start, late).map(Checkpoint::position)).contains(Samples.position(5));
    // With nothing written since, the stored one holds: it is where somebody set it, or an idle
    // move.
    LastMessage.WithCheckpoint known =
        new LastMessage.WithCheckpoint(9, checkpoint(5, 2, PRESENT.at(8)));
    assertThat(decide(start, known).map(Checkpoint::position)).contains(Samples.position(3));
  }

  @Test
  void ignoresTheMarkOfAnotherTarget() {
    Checkpoint stored = checkpoint(4, 3, PRESENT).marked("{\"rows\": 1}");
    assertThat(decide(stored, new LastMessage.Foreign(10)).map(Checkpoint::position))
        .contains(Samples.position(4));
    assertThat(StreamMark.of("not json")).isEmpty();
  }

  private static Checkpoint copying(int position, int term, int revision, StreamMark mark) {
    CopyState copy =
        new CopyState(true, revision, true, Map.of(), 0, 0, false, CopyState.Edits.NONE);
    return checkpoint(position, term, mark).with(copy);
  }

  private static LastMessage.Partial cut(int term, LastMessage.@Nullable WithCheckpoint base) {
    LastMessage.EventPosition place = new LastMessage.EventPosition(Samples.position(6), true);
    return new LastMessage.Partial(
        10, Optional.of(place), new Term(term), Optional.ofNullable(base));
  }

  @Test
  void resumesAPartialBatchFromTheNewerOfTwoStates() {
    LastMessage.WithCheckpoint base =
        new LastMessage.WithCheckpoint(4, copying(4, 2, 7, PRESENT.at(3)));
    Checkpoint before = copying(4, 2, 6, PRESENT.at(3));
    Checkpoint behind = copying(4, 3, 8, PRESENT.at(4));
    for (int term : new int[] {2, 4}) {
      Checkpoint byBase = decide(before, cut(term, base)).orElseThrow();
      assertThat(byBase).isEqualTo(copying(6, term, 7, PRESENT).in(new Term(term)));
      Checkpoint byStored = decide(behind, cut(term, base)).orElseThrow();
      assertThat(byStored).isEqualTo(copying(6, Math.max(term, 3), 8, PRESENT));
    }
  }

  @Test
  void resumesAPartialBatchFromTheStreamsStateIfTheStreamLostMessages() {
    LastMessage.WithCheckpoint base =
        new LastMessage.WithCheckpoint(4, copying(4, 2, 7, PRESENT.at(3)));
    Checkpoint stored = copying(9, 3, 9, PRESENT.at(20));
    assertThat(decide(stored, cut(2, base))).contains(copying(6, 2, 7, PRESENT));
    Failure failure = JetStreamFixture.failure(() -> decide(stored, cut(2, null)));
    assertThat(failure).isInstanceOf(Failure.PositionLost.class);
    assertThat(failure.code()).isEqualTo("MR-SINK-RESET");
  }

  @Test
  void keepsAnEarlierPositionThatWasSetAfterAPartialBatch() {
    LastMessage.WithCheckpoint base =
        new LastMessage.WithCheckpoint(4, copying(4, 2, 7, PRESENT.at(3)));
    Checkpoint startedAfterSet = copying(1, 4, 7, PRESENT);
    assertThat(decide(startedAfterSet, cut(2, base))).contains(startedAfterSet);
  }

  @Test
  void keepsTheStoredSnapshotStateIfTheStreamHasNone() {
    Checkpoint stored = copying(4, 2, 7, PRESENT.at(3));
    assertThat(decide(stored, cut(2, null))).contains(stored.marked(PRESENT.toText()));
    assertThat(decide(stored, new LastMessage.Connector(10, Samples.position(6))))
        .contains(stored.marked(PRESENT.toText()));
  }

  @Test
  void keepsTheStoredPositionIfAPartialBatchHasNoEvent() {
    LastMessage.Partial rows =
        new LastMessage.Partial(10, Optional.empty(), new Term(2), Optional.empty());
    Checkpoint stored = checkpoint(4, 2, PRESENT.at(3));
    assertThat(decide(stored, rows)).contains(stored.marked(PRESENT.toText()));
    assertThat(new ResumeDecision(PRESENT, Optional.empty(), false).decide(OURS, Optional.of(rows)))
        .isEmpty();
  }

  @Test
  void readsTheResumeTokenWithItsTypeBitsFromTheBody() {
    BsonDocument token =
        new BsonDocument("_data", new BsonString(Samples.token(1)))
            .append("_typeBits", new BsonBinary(new byte[] {2}));
    assertThat(position(new BsonDocument("_id", token).toJson()).token()).isEqualTo(token);
    for (String body : new String[] {"", "[1]", "{\"_id\": 7}", "{\"_id\": {\"_data\": \"82\"}}"}) {
      assertThat(position(body).token()).isEqualTo(Samples.position(1).token());
    }
  }

  @Test
  void readsTypeBitsFromPlainJson() {
    String body = "{\"_id\": {\"_data\": \"%s\", \"_typeBits\": \"Ag==\"}}";
    assertThat(position(body.formatted(Samples.token(1))).typeBits())
        .isEqualTo(new BsonBinary(new byte[] {2}));
  }

  @Test
  void recognisesTheEventOfADocumentWhoseFieldsLookLikeExtendedJson() {
    String body =
        """
        {"_id": {"_data": "%s"}, "operationType": "insert", "fullDocument": {"a": {"$oid": "no"}}}
        """;
    LastMessage.Partial cut = (LastMessage.Partial) tail(body.formatted(Samples.token(1)));
    assertThat(cut.eventPosition())
        .contains(new LastMessage.EventPosition(Samples.position(1), true));
  }

  private static Position position(String body) {
    LastMessage tail = tail(body);
    assertThat(tail.term()).isEqualTo(new Term(4));
    assertThat(tail).isInstanceOf(LastMessage.Partial.class);
    return ((LastMessage.Partial) tail).eventPosition().orElseThrow().position();
  }

  private static LastMessage tail(String body) {
    String headers =
        "NATS/1.0\r\nNats-Msg-Id: %s\r\nMillrace-Term: 4\r\n\r\n".formatted(Samples.token(1));
    return LastMessage.of(
        new BsonDocument("seq", new BsonInt32(10))
            .append("hdrs", new BsonString(base64(headers)))
            .append("data", new BsonString(base64(body))));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
