package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonMode;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.Poll;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Event;
import dev.millrace.model.Failure;
import dev.millrace.model.Operation;
import dev.millrace.settings.Secret;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StreamConfiguration;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches of a backlog, which the server stores message by message. */
@GuardsData
class JetStreamFastIngestTest extends JetStreamFixture {
  private static final Checkpoint COPIED = JetStreamCopyCases.copying(1);

  JetStreamFastIngestTest() {
    super(NatsKind.ATOMIC);
  }

  /** A sink that has stored the changes 1 to 3. */
  private static JetStreamSink started(JetStreamSink sink) {
    sink.fence(FIRST, Optional.empty());
    send(sink, COPIED, inserts(1, 3)).await();
    return sink;
  }

  /** As the engine sends a full batch that waited for the one before it. */
  private static Delivery sendBacklog(
      JetStreamSink sink, Checkpoint before, List<Change.Streamed> changes) {
    Parcel parcel = filledBatch(sink, changes);
    parcel.sendAhead();
    return parcel.send(before.at(changes.getLast().event().position()));
  }

  private static List<String> tokens(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(Samples::token).toList();
  }

  private static List<Change.Streamed> around(Change.Streamed fifth) {
    return List.of(Samples.insert(4), fifth, Samples.insert(6));
  }

  private boolean isInAtomicBatch(long sequence) throws Exception {
    return reader().header(sequence, "Nats-Batch-Id").isPresent();
  }

  private void changeStream(UnaryOperator<StreamConfiguration.Builder> change) throws Exception {
    StreamReader reader = reader();
    StreamConfiguration present = reader.info().getConfiguration();
    reader.manage().updateStream(change.apply(StreamConfiguration.builder(present)).build());
  }

  @Test
  void storesABacklogInOrderWithoutAtomicBatches() throws Exception {
    JetStreamSink sink = started(sink());

    Checkpoint second = sendBacklog(sink, COPIED, inserts(4, 1_002)).await();
    Checkpoint third = sendBacklog(sink, second, inserts(1_003, 1_004)).await();

    assertThat(reader().ids()).isEqualTo(tokens(1_004));
    assertThat(isInAtomicBatch(1_002) || isInAtomicBatch(1_004)).isFalse();
    assertThat(third.position()).isEqualTo(Samples.position(1_004));
    assertThat(sink().fence(SECOND, Optional.empty())).contains(third);
  }

  @Test
  void storesNothingOfABatchThatWasOnlySentAhead() throws Exception {
    JetStreamSink sink = started(sink());

    filledBatch(sink, inserts(4, 9)).sendAhead();

    assertThat(sink.fence(FIRST, Optional.empty()).map(Checkpoint::position))
        .contains(Samples.position(3));
  }

  @Test
  void keepsATransactionInAnAtomicBatch() throws Exception {
    Change.Upsert insert = (Change.Upsert) Samples.insert(5);
    Event it = insert.event();
    Event inTransaction =
        new Event(it.raw(), it.operation(), it.namespace(), it.token(), it.clusterTime(), true);
    Change.Streamed fifth = new Change.Upsert(inTransaction, insert.id(), insert.document());

    sendBacklog(started(sink()), COPIED, around(fifth)).await();

    assertThat(isInAtomicBatch(4)).isTrue();
  }

  @Test
  void keepsTheDropOfACollectionInAnAtomicBatch() throws Exception {
    Event drop = Samples.event(Samples.event(5, Operation.DROP, "docs"), Operation.DROP, "docs");

    sendBacklog(started(sink()), COPIED, around(new Change.Dropped(drop))).await();

    assertThat(isInAtomicBatch(4)).isTrue();
  }

  @Test
  void keepsProgressOfTheSnapshotInAnAtomicBatch() throws Exception {
    sendBacklog(started(sink()), JetStreamCopyCases.copying(2), inserts(4, 6)).await();

    assertThat(isInAtomicBatch(4)).isTrue();
  }

  @Test
  void storesTheLongestSubjectInABacklog() throws Exception {
    int room = 4_000 - (stream + ".docs.insert.").length();
    BsonString id = new BsonString("x".repeat(room));
    Change.Streamed fifth = Samples.upsert(5, Operation.INSERT, id, "docs", "");

    sendBacklog(started(sink()), COPIED, around(fifth)).await();

    assertThat(reader().ids()).isEqualTo(tokens(6));
  }

  @Test
  void usesAtomicBatchesIfTheStreamMayDiscardTheLastState() throws Exception {
    sink().fence(FIRST, Optional.empty());
    changeStream(settings -> settings.maxMessagesPerSubject(1));

    sendBacklog(started(sink()), COPIED, inserts(4, 6)).await();

    assertThat(isInAtomicBatch(4)).isTrue();
  }

  @Test
  void leavesAnExistingStreamWithAtomicBatches() throws Exception {
    reader().make(StreamConfiguration.builder().subjects(stream + ".>"));

    sendBacklog(started(sink()), COPIED, inserts(4, 6)).await();

    assertThat(isInAtomicBatch(4)).isTrue();
  }

  @Test
  void goesOnIfTheStreamStopsAllowingFastIngest() throws Exception {
    JetStreamSink sink = started(sink());
    changeStream(settings -> settings.allowBatched(false));

    sendBacklog(sink, COPIED, inserts(4, 6)).await();

    assertThat(reader().ids()).isEqualTo(tokens(6));
  }

  @Test
  void goesOnIfTheServerHasForgottenTheIdThatOpensTheBatch() throws Exception {
    StreamReader reader = reader();
    // From the start: a server whose window is shortened later may wait for the old one once more.
    reader.make(
        StreamConfiguration.builder()
            .subjects(stream + ".>")
            .allowBatched(true)
            .duplicateWindow(Duration.ofMillis(100)));
    JetStreamSink sink = started(sink());
    Poll.until(
        Patience.LIMIT,
        () -> !reader.knowsId(Samples.token(3)),
        () -> new IllegalStateException("the server still knows the id"));

    sendBacklog(sink, COPIED, inserts(4, 6)).await();

    assertThat(reader.ids()).isEqualTo(tokens(6));
    assertThat(isInAtomicBatch(5)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void storesEachMessageOnceIfTheBacklogHasADuplicate(int place) throws Exception {
    JetStreamSink sink = started(sink());
    List<Change.Streamed> changes = new ArrayList<>(inserts(4, 6));
    changes.add(place, Samples.insert(2));

    Checkpoint stored = sendBacklog(sink, COPIED, changes).await();
    sendBacklog(sink, stored, inserts(7, 9)).await();

    assertThat(reader().ids()).isEqualTo(tokens(9));
  }

  @Test
  void reportsAStreamThatGetsFullAndResumesAfterWhatItTook() throws Exception {
    JetStreamSink sink = started(sink());
    changeStream(settings -> settings.maxMessages(600).discardPolicy(DiscardPolicy.New));

    Failure failure = failure(() -> sendBacklog(sink, COPIED, inserts(4, 1_002)).await());

    assertThat(failure.code()).isEqualTo("MR-NATS-FULL");
    Checkpoint found = sink().fence(FIRST, Optional.empty()).orElseThrow();
    assertThat(found.position()).isEqualTo(Samples.position(600));
    assertThat(found.copy()).isEqualTo(COPIED.copy());
  }

  @Test
  void reportsAServerThatRunsOutOfStorage() {
    NatsServer small = keep(builder().maxFileStore(1 << 20).start());
    JetStreamSink sink = started(sink(small));
    List<Change.Streamed> changes =
        IntStream.range(4, 24).mapToObj(n -> Samples.insert(n, "x".repeat(100_000))).toList();

    Failure failure = failure(() -> sendBacklog(sink, COPIED, changes).await());

    assertThat(failure.code()).isEqualTo("MR-NATS-STORAGE");
  }

  @Test
  void fencesABacklogOfWhichANewerLeaderStoredTheBeginning() throws Exception {
    JetStreamSink older = started(sink());
    takeOverAndStore(2);

    Failure failure = failure(() -> sendBacklog(older, COPIED, inserts(4, 20)).await());

    assertThat(failure).isInstanceOf(Failure.Fenced.class);
    assertThat(reader().ids()).isEqualTo(tokens(5));
  }

  @Test
  void fencesABacklogThatANewerLeaderContinuedInItsMiddle() throws Exception {
    URI server = URI.create(server().url());
    TcpProxy link = keep(TcpProxy.to(server.getHost(), server.getPort()));
    JetStreamSink older = started(sinkAt("nats://" + link.address()));
    List<Change.Streamed> changes = new ArrayList<>(inserts(4, 20));
    changes.set(3, Samples.insert(7, "x".repeat(500_000)));
    link.stallAfter(100_000);
    Delivery stalled = sendBacklog(older, COPIED, changes);
    StreamReader reader = reader();
    Poll.until(
        Patience.LIMIT,
        () -> reader.has(6),
        () -> new IllegalStateException("the messages before the large one are not stored"));

    takeOverAndStore(2);
    link.heal();

    assertThat(failure(stalled::await)).isInstanceOf(Failure.Fenced.class);
    assertThat(reader.ids()).isEqualTo(tokens(8));
  }

  private void takeOverAndStore(int changes) {
    JetStreamSink newer = sink();
    Checkpoint found = newer.fence(SECOND, Optional.empty()).orElseThrow();
    int last = (int) found.position().clusterTime();
    send(newer, found.in(SECOND), inserts(last + 1, last + changes)).await();
  }

  private JetStreamSink sinkAt(String url) {
    NatsTarget config =
        new NatsTarget(
            List.of(new Secret(url)),
            stream,
            new NatsLogin.None(),
            Optional.empty(),
            false,
            JsonMode.RELAXED,
            1);
    return keep(JetStreamSink.open(config, "test"));
  }
}
