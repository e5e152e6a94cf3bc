package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Poll;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Atomic batches. */
@GuardsData
class JetStreamAtomicTest extends JetStreamDeliveryCases {
  JetStreamAtomicTest() {
    super(NatsKind.ATOMIC);
  }

  @Test
  void storesABatchAtomically() throws Exception {
    JetStreamSink sink = sink();
    sink.fence(FIRST, Optional.empty());
    send(sink, Samples.start(FIRST), inserts(1, 3)).await();
    StreamReader reader = reader();
    assertThat(StreamReader.header(reader.message(3), "Nats-Batch-Commit")).contains("1");
    assertThat(StreamReader.header(reader.message(2), "Nats-Batch-Sequence")).contains("2");
  }

  private static Parcel sentAhead(JetStreamSink sink, List<Change.Streamed> changes) {
    Parcel parcel = filledBatch(sink, changes);
    parcel.sendAhead();
    return parcel;
  }

  private static Checkpoint complete(Parcel parcel, Checkpoint before, int last) {
    return parcel.send(before.at(Samples.insert(last).event().position())).await();
  }

  private static List<String> ids(StreamReader reader, int count) throws Exception {
    assertThat(reader.last()).isEqualTo(count);
    List<String> ids = new ArrayList<>();
    for (int sequence = 1; sequence <= count; sequence++) {
      ids.add(StreamReader.header(reader.message(sequence), "Nats-Msg-Id").orElseThrow());
    }
    return ids;
  }

  private static List<String> tokens(int count) {
    return inserts(1, count).stream().map(it -> it.event().position().data()).toList();
  }

  /** The number at the end of a batch's id counts the batches that were begun. */
  private static String batchOf(StreamReader reader, int sequence) throws Exception {
    return StreamReader.header(reader.message(sequence), "Nats-Batch-Id").orElseThrow();
  }

  /** Its stream does not allow fast ingest. */
  private JetStreamSink sinkOfAtomicBatchesOnly() throws Exception {
    reader().make(StreamConfiguration.builder().subjects(stream + ".>"));
    return sink();
  }

  @Test
  void storesABatchThatWasSentAheadOnlyWithItsLastMessage() throws Exception {
    JetStreamSink sink = sinkOfAtomicBatchesOnly();
    sink.fence(FIRST, Optional.empty());
    Delivery underWay = send(sink, Samples.start(FIRST), inserts(1, 3));
    Parcel next = sentAhead(sink, inserts(4, 7));
    Checkpoint first = underWay.await();
    StreamReader reader = reader();
    assertThat(reader.last()).isEqualTo(3);

    complete(next, first, 7);

    assertThat(ids(reader, 7)).isEqualTo(tokens(7));
    assertThat(batchOf(reader, 4)).endsWith("-2");
  }

  @Test
  void publishesABatchAgainIfTheOneBeforeItEndedElsewhere() throws Exception {
    JetStreamSink sink = sinkOfAtomicBatchesOnly();
    sink.fence(FIRST, Optional.empty());
    Checkpoint first = send(sink, Samples.start(FIRST), inserts(1, 2)).await();
    // The server drops two of them as duplicates.
    Delivery underWay = send(sink, first, inserts(1, 3));
    Parcel next = sentAhead(sink, inserts(4, 7));

    complete(next, underWay.await(), 7);

    StreamReader reader = reader();
    assertThat(ids(reader, 7)).isEqualTo(tokens(7));
    assertThat(batchOf(reader, 4)).endsWith("-4");
  }

  @Test
  void storesNothingOfABatchThatWasSentAheadOfANewerLeader() throws Exception {
    JetStreamSink older = sinkOfAtomicBatchesOnly();
    older.fence(FIRST, Optional.empty());
    Delivery underWay = send(older, Samples.start(FIRST), inserts(1, 3));
    Parcel next = sentAhead(older, inserts(8, 9));
    Checkpoint first = underWay.await();
    JetStreamSink newer = sink();
    Checkpoint resumed = newer.fence(SECOND, Optional.of(first)).orElseThrow();
    send(newer, resumed.in(SECOND), inserts(4, 5)).await();

    assertThat(failure(() -> complete(next, first, 9))).isInstanceOf(Failure.Fenced.class);
    assertThat(ids(reader(), 5)).isEqualTo(tokens(5));
  }

  @Test
  void enablesAtomicBatchesAndChangesNoOtherSettingOfTheStream() throws Exception {
    StreamReader reader = reader();
    reader.make(
        StreamConfiguration.builder()
            .subjects(stream + ".>", stream + "_more")
            .description("ours")
            .maxMessages(100)
            .allowDirect(true));
    sink().fence(FIRST, Optional.empty());
    StreamConfiguration config = reader.info().getConfiguration();
    assertThat(config.getAllowAtomicPublish()).isTrue();
    assertThat(config.getSubjects()).containsExactly(stream + ".>", stream + "_more");
    assertThat(config.getDescription()).isEqualTo("ours");
    assertThat(config.getMaxMsgs()).isEqualTo(100);
    assertThat(config.getAllowDirect()).isTrue();
  }

  @Test
  void continuesWhileMessagesExpireAndTheServerMarksTheirSubjects() throws Exception {
    reader()
        .make(
            StreamConfiguration.builder()
                .subjects(stream + ".>")
                .maxAge(Duration.ofMillis(500))
                .subjectDeleteMarkerTtl(Duration.ofMinutes(1)));
    JetStreamSink sink = sink();
    sink.fence(FIRST, Optional.empty());
    Checkpoint first = send(sink, Samples.start(FIRST), inserts(1, 3)).await();
    StreamReader reader = reader();
    Poll.until(
        Patience.LIMIT,
        () -> reader.isMarked(6),
        () -> new IllegalStateException("the server wrote no marker"));
    Checkpoint second = send(sink, first, inserts(4, 5)).await();
    Poll.until(
        Patience.LIMIT,
        () -> reader.isMarked(10),
        () -> new IllegalStateException("the server wrote no marker"));
    assertThat(reader.last()).as("five messages and their markers").isEqualTo(10);
    assertThat(sink().fence(SECOND, Optional.of(second)).map(Checkpoint::position))
        .contains(second.position());
  }
}
