package dev.millrace.targets.nats;

import static dev.millrace.targets.nats.JetStreamCopyCases.copying;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.NatsServer;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Operation;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers, accounts and streams whose limits are lower than the defaults. */
@SystemTest
class JetStreamLimitsTest extends JetStreamFixture {
  private NatsServer limited;

  JetStreamLimitsTest() {
    super(NatsKind.ATOMIC);
  }

  @Override
  NatsServer server() {
    return limited;
  }

  private JetStreamSink started() {
    JetStreamSink sink =
        keep(JetStreamSink.open(config(limited, MisfitPolicy.DEAD_LETTER), "test"));
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  private void assertHasChanges(int count) throws Exception {
    assertThat(reader().ids())
        .isEqualTo(IntStream.rangeClosed(1, count).mapToObj(Samples::token).toList());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "30, 29"})
  void takesTheSizeOfBatchesFromTheServer(int limit, int room) throws Exception {
    limited =
        keep(builder().jetStream("limits { batch { max_msgs: %d } }".formatted(limit)).start());
    JetStreamSink sink = started();

    Checkpoint stored = send(sink, copying(1), inserts(1, 70)).await();

    assertHasChanges(70);
    assertThat(sink.newParcel().room()).isEqualTo(room);
    assertThat(sink().fence(SECOND, Optional.empty())).contains(stored);
  }

  @Test
  void dividesATooLongBatchBetweenTransactions() throws Exception {
    limited = keep(builder().jetStream("limits { batch { max_msgs: 5 } }").start());
    List<Change.Streamed> changes = new ArrayList<>(Samples.transaction(inserts(1, 3)));
    changes.addAll(Samples.transaction(inserts(4, 7)));

    send(started(), copying(1), changes).await();

    assertThat(reader().messages())
        .map(it -> StreamReader.header(it, "Nats-Batch-Sequence").orElseThrow())
        .containsExactly("1", "2", "3", "1", "2", "3", "4");
  }

  @Test
  void deliversAllButTransactionsWhileTheServerTakesNoFurtherBatch() throws Exception {
    limited =
        keep(
            builder()
                .jetStream("limits { batch { max_inflight_total: 1, timeout: \"1h\" } }")
                .start());
    JetStreamSink sink = started();
    Headers open = new Headers().put("Nats-Batch-Id", "other").put("Nats-Batch-Sequence", "1");
    reader().connection().request(stream + ".other", open, new byte[0], Patience.LIMIT);

    Checkpoint stored = send(sink, copying(1), inserts(1, 3)).await();
    Failure failure = failure(() -> send(sink, stored, Samples.transaction(inserts(4, 6))).await());

    assertThat(failure).isInstanceOf(Failure.Transient.class);
    assertThat(failure.message()).contains("limits.batch");
    assertHasChanges(3);
  }

  @Test
  void deliversIfTheServerQueuesOnlyAFewMessages() throws Exception {
    limited = keep(builder().jetStream("max_buffered_msgs: 5").start());

    send(started(), copying(1), inserts(1, 500)).await();

    assertHasChanges(500);
  }

  @Test
  void takesTheLargestPayloadFromTheAccount() throws Exception {
    String account =
        """
        no_auth_user: a
        accounts { A { jetstream: enabled, limits { max_payload: 10000 }, users: [{ user: a, password: p }] } }
        """;
    limited = keep(builder().settings(account).start());

    deliversADeadLetterAmongOthers();
  }

  @Test
  void sendsNoMessageThatIsLargerThanTheWholeStream() throws Exception {
    limited = kind().shared();
    reader().make(StreamConfiguration.builder().subjects(stream + ".>").maxBytes(10_000));

    deliversADeadLetterAmongOthers();
  }

  @ParameterizedTest
  @CsvSource({"100, -1, 2, 1", "-1, 2000000, 1, 30000"})
  void writesDeltasToALimitedStreamAndRenewsTheirBaseInTime(
      long maxMessages, long maxBytes, int batchSize, int textLength) throws Exception {
    limited = kind().shared();
    StreamReader reader = reader();
    reader.make(
        StreamConfiguration.builder()
            .subjects(stream + ".>")
            .maxMessages(maxMessages)
            .maxBytes(maxBytes));
    JetStreamSink sink = started();
    int batches = 80;
    int deltas = 0;
    Checkpoint stored = Samples.start(FIRST);

    for (int i = 1; i <= batches; i++) {
      List<Change.Streamed> changes =
          IntStream.range(i * batchSize, (i + 1) * batchSize)
              .mapToObj(n -> Samples.insert(n, "x".repeat(textLength)))
              .toList();
      stored = send(sink, stored.with(JetStreamCopyCases.manyCollections(i, 20)), changes).await();
      Optional<String> base = reader.header(reader.last(), "Millrace-Copy-At");
      if (base.isPresent()) {
        deltas++;
        assertThat(Long.parseLong(base.get()))
            .isGreaterThanOrEqualTo(reader.info().getStreamState().getFirstSequence());
      }
    }

    assertThat(reader.info().getStreamState().getFirstSequence()).isGreaterThan(batchSize);
    assertThat(deltas).isGreaterThan(batches / 2);
    assertThat(sink().fence(FIRST, Optional.empty())).contains(stored);
  }

  @ParameterizedTest
  @CsvSource({
    "5, -1, -1, 20, 1",
    "-1, 100000, -1, 20, 30000",
    // An update replaces the earlier one, whose header has the checkpoint.
    "-1, -1, 1, 20, 1",
    "-1, -1, 3, 20, 1",
    // Each dead letter is followed by a $state message, which replaces the earlier one.
    "-1, -1, 1, 500, 1100000"
  })
  void resumesAfterTheLastBatchWhateverTheStreamHasEvicted(
      long maxMessages, long maxBytes, long maxPerSubject, int collections, int textLength)
      throws Exception {
    limited = kind().shared();
    reader()
        .make(
            StreamConfiguration.builder()
                .subjects(stream + ".>")
                .maxMessages(maxMessages)
                .maxBytes(maxBytes)
                .maxMessagesPerSubject(maxPerSubject));
    JetStreamSink sink = started();
    Checkpoint saved =
        Samples.start(FIRST).with(JetStreamCopyCases.manyCollections(1, collections));
    String text = "x".repeat(textLength);

    for (int i = 1; i <= 7; i++) {
      Checkpoint sent =
          deliver(sink, saved, Samples.upsert(i, Operation.UPDATE, new BsonInt32(1), "docs", text));

      Checkpoint resumed = sink().fence(FIRST, Optional.of(saved)).orElseThrow();
      assertThat(resumed.position()).isEqualTo(sent.position());
      saved = sent;
    }
  }

  @ParameterizedTest
  @CsvSource({"-1, 1", "2000000, -1"})
  void doesNotRepeatALargeCheckpointThatALimitedStreamKeeps(long maxBytes, long maxPerSubject)
      throws Exception {
    limited = kind().shared();
    StreamReader reader = reader();
    reader.make(
        StreamConfiguration.builder()
            .subjects(stream + ".>")
            .maxBytes(maxBytes)
            .maxMessagesPerSubject(maxPerSubject));
    JetStreamSink sink = started();
    Checkpoint stored = Samples.start(FIRST).with(JetStreamCopyCases.manyCollections(1));

    for (Change.Streamed insert : inserts(1, 5)) {
      stored = deliver(sink, stored, insert);
    }

    assertThat(reader.header(reader.last(), "Millrace-Copy-At")).contains("2");
  }

  private void deliversADeadLetterAmongOthers() throws Exception {
    JetStreamSink sink = started();
    deliver(
        sink,
        copying(1),
        Samples.insert(1),
        Samples.insert(2, "x".repeat(20_000)),
        Samples.insert(3));

    assertHasChanges(3);
    assertThat(sink.deadLetters()).isEqualTo(1);
  }
}
