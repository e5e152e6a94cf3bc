package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@SystemTest
class JetStreamAtomicFullStorageTest extends JetStreamFullStorageCases {
  JetStreamAtomicFullStorageTest() {
    super(NatsKind.ATOMIC);
  }

  @Test
  void storesNothingOfATransactionThatDoesNotFit() throws Exception {
    start(Limit.ACCOUNT, settings());
    List<Change.Streamed> changes =
        Samples.transaction(List.of(update(2, 2, LARGE), update(3, 3, LARGE)));

    assertThat(failure(() -> store(changes)).code()).isEqualTo("MR-NATS-STORAGE");
    assertThat(contents()).containsExactly("insert.1");
  }

  @Test
  void deliversMoreThanIsFreeIfTheStreamDiscardsOldMessages() throws Exception {
    start(Limit.ACCOUNT, settings().maxMessages(2));
    List<Change.Streamed> changes =
        IntStream.range(2, 22).mapToObj(n -> update(n, n, LARGE)).toList();

    store(changes.subList(0, 10));
    store(Samples.transaction(changes.subList(10, 20)));

    assertThat(contents()).containsExactly("update.20", "update.21");
  }

  @Test
  void reportsAFullAccountDuringFastIngestAndLeavesNoGap() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings().allowBatched(true));
    List<Change> changes =
        List.of(update(2, 2, ""), update(3, 3, LARGE), update(4, 4, LARGE), update(5, 5, ""));

    assertThat(failure(() -> store(changes)).code()).isEqualTo("MR-NATS-STORAGE");
    restart();
    freeStorage();
    store(remaining(changes));

    assertThat(contents())
        .containsExactly("insert.1", "update.2", "update.3", "update.4", "update.5");
  }

  @Test
  void storesNoRenameBeforeAllEarlierChanges() throws Exception {
    start(Limit.HIDDEN_ACCOUNT, settings());
    List<Change> changes = List.of(update(2, 2, LARGE), update(3, 3, LARGE), Samples.rename(4));

    assertThat(failure(() -> store(changes)).code()).isEqualTo("MR-NATS-STORAGE");
    assertThat(contents()).containsExactly("insert.1", "update.2");
  }
}
