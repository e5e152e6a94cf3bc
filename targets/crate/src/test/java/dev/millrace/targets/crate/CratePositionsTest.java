package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.AdoptingStore;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.table.RowKey;
import dev.millrace.targets.SinkContext;
import dev.millrace.testing.TargetPositionsContractTest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@NeedsCrate
class CratePositionsTest extends TargetPositionsContractTest {
  @AutoClose private final LiveCrate crate = new LiveCrate();
  private final String table = crate.quoted("millrace_state");

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return crate.config().parts().positionKeeper().orElseThrow().open(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    store(pipeline, "{\"format\": 99}");
  }

  private void store(String pipeline, String content) {
    crate.run(
        "UPDATE %s SET content = ? WHERE pipeline = ?".formatted(table), content, key(pipeline));
  }

  private static String key(String pipeline) {
    return "position-" + RowKey.sha256(pipeline);
  }

  private List<List<String>> record() {
    return crate.query("SELECT content FROM %s WHERE pipeline = ?".formatted(table), key(PIPELINE));
  }

  /** A resume creates the empty table, to tell its loss from a node that is starting. */
  @Override
  protected boolean isAnythingThere() {
    return !crate.tables().isEmpty() && !record().isEmpty();
  }

  @Override
  protected Runnable backUp() {
    String content = record().getFirst().getFirst();
    return () -> store(PIPELINE, content);
  }

  @Test
  void aReadCreatesNoTable() {
    assertThat(open().read()).isEmpty();
    assertThat(open().audit().orElseThrow().readAudit()).isEmpty();
    assertThat(crate.tables()).isEmpty();
  }

  @Test
  void usesTheTableThatASinkHasCreated() {
    try (Sink sink = crate.config().open(SinkContext.of(PIPELINE))) {
      sink.fence(new Term(3), Optional.empty());
    }
    List<String> tables = crate.tables();
    AdoptingStore store = (AdoptingStore) open();

    assertThat(store.read()).isEmpty();
    assertThat(store.wasWrittenWithAnotherStore()).isTrue();
    store.begin(OWNER);
    assertThat(crate.tables()).isEqualTo(tables);
  }
}
