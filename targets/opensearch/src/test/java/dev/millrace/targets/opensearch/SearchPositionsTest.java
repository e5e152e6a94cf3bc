package dev.millrace.targets.opensearch;

import dev.millrace.checkpoint.internal.AdoptingStore;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.table.RowKey;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.TargetPositionsContractTest;
import org.junit.jupiter.api.AutoClose;

@OnBothServers
@Repetition(except = "OPENSEARCH")
@GuardsData
class SearchPositionsTest extends TargetPositionsContractTest {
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

  @Override
  protected Runnable backUp() {
    String record = "~millrace_state/_doc/position-" + RowKey.sha256(PIPELINE);
    String source = live.call("GET " + record).path("_source").toString();
    return () -> live.call("PUT " + record, source);
  }
}
