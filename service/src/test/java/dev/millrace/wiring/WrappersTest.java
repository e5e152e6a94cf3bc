package dev.millrace.wiring;

import dev.millrace.config.ClusterConfig.Registry;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.ha.roster.RosterStore;
import dev.millrace.source.SourceOpener;
import dev.millrace.testing.Forwarding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WrappersTest {

  private static SourceOpener warning(SourceOpener opener) {
    return new WarningOpener(opener, edits -> List.of());
  }

  @Test
  void theWarningOpenerForwardsEverything() {
    Forwarding.of(SourceOpener.class, WrappersTest::warning).check();
    Forwarding.of(
            SourceOpener.Connecting.class,
            it -> warning(Forwarding.stub(SourceOpener.class, it)).connect())
        .check();
  }

  @Test
  void theRotatingRosterStoreForwardsEverything() {
    ConfigReader reader = new ConfigReader(Map.of("MONGO_URI", "mongodb://localhost/shop"));
    MillraceConfig config = ((ConfigResult.Valid) reader.variables()).config();
    Registry registry = config.cluster().orElseThrow().registry();
    Forwarding.of(
            RosterStore.class,
            it -> new RotatingRosterStore(registry, config::pipelines, uri -> it))
        .check();
  }
}
