package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.AdoptingStore;
import dev.millrace.checkpoint.internal.MovedStore;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.table.RowKey;
import dev.millrace.testing.CheckpointStoreContractTest;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@OnBothServers
@Repetition(except = "OPENSEARCH")
@GuardsData
class SearchPositionsTest extends CheckpointStoreContractTest {
  @AutoClose private final LiveSearch live;

  SearchPositionsTest(Product product) {
    live = new LiveSearch(product);
  }

  @Override
  protected AdoptingStore openStore(String pipeline) {
    return live.target().parts().positionKeeper().orElseThrow().open(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    live.call(
        "POST ~millrace_state/_update/position-" + RowKey.sha256(pipeline), "{doc: {format: 99}}");
  }

  @Override
  protected boolean isAnythingThere() {
    return !live.call("GET ~*/_alias?expand_wildcards=all").isEmpty();
  }

  @Test
  void keepsTheAuditOfEachPipeline() {
    Namespace kept = new Namespace("shop", "a.b");
    Namespace dropped = new Namespace("shop", "c");
    try (AdoptingStore store = openStore(PIPELINE);
        AdoptingStore other = openStore("other")) {
      assertThat(store.audit().orElseThrow().readAudit()).isEmpty();
      Term term = store.begin(OWNER).term();
      store.audit().orElseThrow().saveAudit(term, kept, "{}");
      store.audit().orElseThrow().saveAudit(term, dropped, "{}");
      store.audit().orElseThrow().saveAudit(term, dropped, null);

      assertThat(store.audit().orElseThrow().readAudit()).isEqualTo(Map.of(kept, "{}"));
      assertThat(other.audit().orElseThrow().readAudit()).isEmpty();
    }
  }

  @Test
  void continuesFromTheStoreThatWasUsedLast() {
    CheckpointStore earlier = open("stands-for-a-file");
    try (MovedStore both = new MovedStore(openStore(PIPELINE), earlier)) {
      for (CheckpointStore alone : new CheckpointStore[] {earlier, open(), earlier}) {
        Checkpoint last = next(alone.begin(OTHER).term());
        alone.save(last);

        assertThat(both.begin(OWNER).checkpoint()).contains(last);
        assertThatThrownBy(() -> alone.save(last)).hasMessageContaining("taken over");
        both.save(next(last.term().next()));
        assertThat(earlier.read()).isEqualTo(open().read());
      }

      Optional<Checkpoint> own = earlier.read().flatMap(Stored::checkpoint);
      Checkpoint later = next(open().begin(OTHER).term());
      open().save(Checkpoint.initial(later.position(), later.term(), "", "other collections"));
      assertThat(both.begin(OWNER).checkpoint()).isEqualTo(own);
    }
  }
}
