package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** As {@link UpgradeTest}, for what 1.3.0 added. */
@NeedsServers
@GuardsData
class UpgradeFrom1141b6a8Test {
  private static Released shared;

  @BeforeAll
  static void restore(@TempDir Path folder) throws Exception {
    shared = new Released("1141b6a8", folder);
  }

  @AfterAll
  static void close() {
    if (shared != null) {
      shared.close();
    }
  }

  @Nested
  class Stops extends StopCases {
    Stops() {
      super(shared);
    }

    @Override
    void assertIndexesOfMongoTarget() {
      assertThat(relay.said())
          .contains("stopped_mongodb: the target's collections were copied without indexes");
      assertThat(collection("mirror", "orders").listIndexes()).hasSize(1);
    }
  }
}
