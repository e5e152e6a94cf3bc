package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.SearchServer;
import dev.millrace.targets.opensearch.LiveSearch;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SearchOccupiedTableTest extends OccupiedTableCases {
  @AutoClose private final LiveSearch search = new LiveSearch(SearchServer.Product.OPENSEARCH);

  @Override
  String sink() {
    return "type: opensearch, url: '%s', prefix: %s".formatted(search.url, search.prefix);
  }

  @Override
  void plant(String index) {
    search.call("PUT ~%s/_doc/1".formatted(index), "{text: 'only here'}");
    search.call("PUT ~%s/_doc/100".formatted(index), "{text: 'only here'}");
  }

  @Override
  List<String> planted(String index) {
    return search
        .search(index, "{}")
        .at("/hits/hits")
        .valueStream()
        .map(it -> it.get("_id") + " " + it.get("_source"))
        .sorted()
        .toList();
  }

  @Test
  void theIndexOfMonstacheNeedsNoConsent() throws Exception {
    plant(database + ".orders");
    insert("orders", 0, 3);

    Neighbour shop = pipeline("", ", monstache: true", "").start().awaitConsistent();

    assertThat(shop.keys("orders")).contains("0", "1", "2");
  }
}
