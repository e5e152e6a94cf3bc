package dev.millrace.targets.nats;

import static dev.millrace.targets.nats.JetStreamCopyCases.put;
import static dev.millrace.targets.nats.JetStreamCopyCases.row;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Poll;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SnapshotMarkers;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StorageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Storage that runs out within a batch, on every server. */
abstract class JetStreamFullStorageCases extends FullStorageFixture {
  private static final Duration SHORT_WINDOW = Duration.ofMillis(100);

  JetStreamFullStorageCases(NatsKind kind) {
    super(kind);
  }

  /** Storage stays full for longer than any duplicate window. */
  private void awaitForgottenIds() throws Exception {
    StreamReader reader = reader();
    for (MessageInfo message : messages()) {
      String id = StreamReader.header(message, "Nats-Msg-Id").orElse("none");
      Poll.until(
          Patience.LIMIT,
          () -> !reader.knowsId(id),
          () -> new IllegalStateException("the server still knows " + id));
    }
  }

  @ParameterizedTest
  @EnumSource(StorageType.class)
  void storesLargeAndSmallChangesOnceAndInOrder(StorageType storage) throws Exception {
    start(Limit.ACCOUNT, settings().storageType(storage));
    List<Change> changes = List.of(update(2, 2, LARGE), update(3, 3, LARGE), update(4, 4, ""));

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(failure(() -> store(remaining(changes))).code()).isEqualTo("MR-NATS-STORAGE");
      assertThat(contents()).containsExactly("insert.1", "update.2");
      restart();
    }
    freeStorage();
    store(remaining(changes));

    assertThat(contents()).containsExactly("insert.1", "update.2", "update.3", "update.4");
  }

  @ParameterizedTest
  @EnumSource(Limit.class)
  void storesRowsAndTheirDeadLettersOnceThroughSeveralKills(Limit limit) throws Exception {
    start(limit, settings().duplicateWindow(SHORT_WINDOW));
    List<Change> changes =
        new ArrayList<>(
            List.of(row(1), update(2, 1, ""), rowWith(2, LARGE + LARGE), largeRow(3), largeRow(4)));
    if (limit == Limit.SERVER) {
      // The server refuses only the message after the one that exceeds its limit.
      changes.add(largeRow(5));
    }
    assertThat(failure(() -> store(changes)).code()).isEqualTo("MR-NATS-STORAGE");
    restart();
    freeStorage();
    awaitForgottenIds();

    for (Change change :
        List.of(row(1), rowWith(2, LARGE + LARGE), largeRow(3), largeRow(4), largeRow(5))) {
      restart();
      // The process is killed before it saves the checkpoint.
      publish(List.of(change)).await();
    }

    assertThat(saved.position()).isEqualTo(Samples.position(2));
    assertThat(contents())
        .containsExactly(
            "insert.1", "read.1", "update.1", "$dead.samp%2Edocs.2", "read.3", "read.4", "read.5");
    assertThat(running.deadLetters()).isEqualTo(1);
  }

  @Test
  void completesAFullBatchOfRowsAndThenForgetsIt() throws Exception {
    start(Limit.ACCOUNT, settings());
    List<Change> changes =
        IntStream.range(0, 999).mapToObj(id -> rowWith(id, "x".repeat(1_000))).toList();
    assertThat(failure(() -> store(changes)).code()).isEqualTo("MR-NATS-STORAGE");
    restart();
    assertThat(saved.mark()).contains("leftovers");
    freeStorage();

    store(changes.subList(0, 10));
    store(changes.subList(10, 999));

    assertThat(contents()).hasSize(1_000).doesNotHaveDuplicates();
    assertThat(saved.mark()).doesNotContain("leftovers");
  }

  @Test
  void sendsAStoredRowAgainInANewSnapshot() throws Exception {
    start(Limit.ACCOUNT, settings());
    failure(() -> store(List.of(row(1), largeRow(2), largeRow(3))));
    restart();
    Change.Read it = (Change.Read) row(1);
    Generation next = new Generation("next", 1);

    store(
        List.of(
            SnapshotMarkers.reset(it.namespace(), next),
            new Change.Read(it.namespace(), it.id(), it.document(), next, it.copiedAt())));

    assertThat(contents()).containsExactly("insert.1", "read.1", "read.2", "$reset", "read.1");
  }

  @Test
  void resumesAfterAPartialBatchIfTheStateBeforeItHasExpired() throws Exception {
    start(Limit.ACCOUNT, settings());
    purge(stream + ".>");
    failure(() -> store(List.of(update(2, 2, LARGE), update(3, 3, LARGE))));

    restart();

    assertThat(saved.position()).isEqualTo(Samples.position(2));
  }

  @Test
  void storesARenameOnceWhoseStateDidNotFit() throws Exception {
    start(Limit.ACCOUNT, settings().duplicateWindow(SHORT_WINDOW));
    store(List.of(update(2, 2, "x".repeat(750_000))));
    List<Change> rename = List.of(Samples.rename(3));
    CopyState large = JetStreamCopyCases.manyCollections(2);
    failure(() -> put(running, saved.at(Samples.position(3)).with(large), rename));
    assertThat(contents()).endsWith("rename");
    restart();
    freeStorage();
    awaitForgottenIds();

    put(running, saved.at(Samples.position(3)).with(large), remaining(rename));

    assertThat(contents()).containsExactly("insert.1", "update.2", "rename");
  }
}
