package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.lab.SearchApi;
import dev.millrace.lab.SearchServer;
import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** As {@link UpgradeTest}, for 2.0.0. The parts have separate data in the same servers. */
@NeedsServers
@GuardsData
class UpgradeFrom6e69c63fTest {
  private static Released shared;

  @BeforeAll
  static void restore(@TempDir Path folder) throws Exception {
    shared = new Released("6e69c63f", folder);
  }

  @AfterAll
  static void close() {
    if (shared != null) {
      shared.close();
    }
  }

  @Nested
  class Retypes extends RetypeCases {
    Retypes() {
      super(shared);
    }
  }

  @Nested
  class Tenants extends TenantCases {
    Tenants() {
      super(shared);
    }
  }

  @Nested
  class Stops extends StopCases {
    Stops() {
      super(shared);
    }

    @Override
    void assertIndexesOfMongoTarget() {
      await()
          .untilAsserted(() ->
              assertThat(collection("mirror", "orders").listIndexes())
                  .extracting(it -> it.getString("name"))
                  .contains("n_1"));
    }
  }

  @Nested
  class PositionsInSearch extends PositionCases {
    private static final String PREFIX = "positions_6e69c63f_";

    PositionsInSearch() {
      super(shared, "search");
    }

    @Override
    AutoCloseable restoreTarget() throws IOException {
      SearchServer server = Lab.search(SearchServer.Product.OPENSEARCH);
      SearchApi search = server.api();
      variables.put("SEARCH", server.url());
      RestoredIndexes.load(released.file("positions.jsonl"), search);
      return () -> search.deleteIndexes(PREFIX);
    }
  }

  @Nested
  @NeedsCrate
  class PositionsInCrate extends PositionCases {
    PositionsInCrate() {
      super(shared, "crate");
    }

    @Override
    AutoCloseable restoreTarget() throws Exception {
      variables.put("CRATE", LiveCrate.node().toString());
      return RestoredCrate.load(released.file("crate.jsonl"), "fixture_6e69c63f");
    }
  }
}
