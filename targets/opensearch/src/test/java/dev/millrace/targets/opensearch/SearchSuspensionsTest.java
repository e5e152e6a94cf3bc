package dev.millrace.targets.opensearch;

import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SuspendedCollectionContractTest;
import dev.millrace.writer.StorageContractTest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;

@OnBothServers
@Repetition(except = "OPENSEARCH")
@GuardsData
class SearchSuspensionsTest extends SuspendedCollectionContractTest {
  @AutoClose private final LiveSearch live;

  SearchSuspensionsTest(Product product) {
    live = new LiveSearch(product);
  }

  @Override
  protected Sink open() {
    return live.target().open("orders");
  }

  @Override
  protected void breakOrders() {
    live.call("PUT ~orders/_settings", "{'index.blocks.write': true}");
  }

  @Override
  protected void repairOrders() {
    live.call("PUT ~orders/_settings", "{'index.blocks.write': null}");
  }

  @Override
  protected String reason() {
    return "MR-SEARCH-BLOCKED";
  }

  @Override
  protected String takeNameOfSales() {
    live.call("PUT ~sales", "{mappings: {_routing: {required: true}}}");
    return "requires routing";
  }

  @Override
  protected void freeNameOfSales() {
    live.call("DELETE ~sales");
  }

  @Override
  protected String code() {
    return "MR-SEARCH-SUSPENDED";
  }

  @Override
  protected List<String> documents(Namespace collection) {
    return StorageContractTest.documents(live.target(), "orders", collection).entrySet().stream()
        .map(it -> it.getKey() + " " + it.getValue().getString("value").getValue())
        .sorted()
        .toList();
  }
}
