package dev.millrace.targets.nats;

import static dev.millrace.targets.nats.JetStreamCopyCases.copying;
import static dev.millrace.targets.nats.JetStreamCopyCases.row;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Version;
import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.targets.nats.message.MessageIds;
import dev.millrace.testing.GuardsData;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Atomic batches of which the server leaves out a message and stores later ones. */
@GuardsData
class JetStreamGapTest extends FullStorageFixture {
  /** The second one does not fit, and the third is a newer state of its document. */
  private static final List<Change> CHANGES =
      List.of(update(2, 2, LARGE), update(3, 7, LARGE), update(4, 7, "newest"), update(5, 5, ""));

  JetStreamGapTest() {
    super(NatsKind.ATOMIC);
  }

  /** Sends a batch whose second message does not fit, and starts again. */
  private void storeWithGap(List<Change> changes) throws Exception {
    long before = reader().last();
    Delivery delivery = publish(changes);
    if (full.version().isAtLeast(new Version(2, 15, 0))) {
      // It stops at that message, and stores the others when it starts.
      awaitSequence(before + 1);
      full.restart();
    } else {
      assertThat(failure(delivery::await).code()).isIn("MR-NATS-GAP", "MR-NATS-STORAGE");
    }
    assertThat(reader().header(before + 2, "Nats-Batch-Sequence")).contains("3");
    restart();
  }

  private List<String> tokens() throws Exception {
    return messages().stream()
        .map(it -> MessageIds.original(StreamReader.header(it, "Nats-Msg-Id").orElseThrow()))
        .toList();
  }

  private static List<String> tokensOf(int... events) {
    return IntStream.of(events).mapToObj(Samples::token).toList();
  }

  @Test
  void deliversOnlyTheMissingRows() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings());
    List<Change> changes = List.of(largeRow(1), largeRow(2), row(3), largeRow(4), row(5));
    storeWithGap(changes);
    assertThat(saved.copy()).isEqualTo(copying(1).copy());
    freeStorage();

    store(changes);

    assertThat(contents())
        .containsExactly("insert.1", "read.1", "read.3", "read.5", "read.2", "read.4");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restoresTheOrderOfChangesThroughSeveralKills(boolean isLastMessageStored) throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings());
    List<Change> changes = new ArrayList<>(CHANGES);
    changes.add(update(6, 6, isLastMessageStored ? "" : LARGE));
    storeWithGap(changes);
    assertThat(failure(() -> store(remaining(changes))).code()).isEqualTo("MR-NATS-STORAGE");
    freeStorage();

    for (Change change : remaining(changes)) {
      restart();
      publish(List.of(change)).await();
    }
    restart();
    store(inserts(7, 8));

    assertThat(tokens()).isEqualTo(tokensOf(1, 2, 3, 4, 5, 6, 7, 8));
    assertThat(saved.mark()).doesNotContain("leftovers");
  }

  @Test
  void repairsAGapInTheRepairOfAGap() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings());
    List<Change> changes =
        List.of(
            update(2, 2, LARGE),
            update(3, 3, LARGE),
            update(4, 4, ""),
            update(5, 5, LARGE),
            update(6, 6, LARGE),
            update(7, 7, ""));
    storeWithGap(changes);
    reader().manage().deleteMessage(stream, 1);
    reader().manage().deleteMessage(stream, 2);
    store(changes.subList(1, 3));
    storeWithGap(remaining(changes));
    freeStorage();

    store(remaining(changes));

    assertThat(tokens()).isEqualTo(tokensOf(1, 2, 3, 4, 5, 6, 7));
  }

  @Test
  void endsWithTheNewestStateIfTheStreamDeniesDeletes() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings().denyDelete(true));
    storeWithGap(CHANGES);
    purge(BALLAST);

    store(remaining(CHANGES));

    assertThat(tokens()).isEqualTo(tokensOf(1, 2, 4, 5, 3, 4, 5));
  }

  @Test
  void repeatsTheLaterChangesIfTheStreamWasPurgedToFreeStorage() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings());
    storeWithGap(CHANGES);
    reader().manage().purgeStream(stream);
    restart();

    store(remaining(CHANGES));

    assertThat(tokens()).isEqualTo(tokensOf(3, 4, 5));
  }

  @Test
  void deletesNoChangeThatAnOperatorSkipped() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings());
    storeWithGap(CHANGES);
    saved = saved.at(Samples.position(8)).marked("");
    restart();

    store(inserts(9, 9));

    assertThat(tokens()).isEqualTo(tokensOf(1, 2, 4, 5, 9));
  }

  @Test
  void repeatsARowAndACommitPointAfterTheChangeThatTheyOvertook() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings());
    Change commit = new Change.Committed(new CommitPoint(9, true, "", List.of()));
    List<Change> changes = List.of(update(2, 2, LARGE), update(3, 7, LARGE), row(7), commit);
    storeWithGap(changes);
    freeStorage();

    store(remaining(changes));

    assertThat(contents()).endsWith("update.7", "read.7", "$commit").containsOnlyOnce("$commit");
  }
}
