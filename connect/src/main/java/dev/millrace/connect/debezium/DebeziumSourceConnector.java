package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.ReplacingConnector;
import dev.millrace.connect.plan.CapturePlan;
import java.util.Map;

/** Takes the configuration of Debezium's connector for MongoDB, and writes the same records. */
public final class DebeziumSourceConnector extends ReplacingConnector {
  public DebeziumSourceConnector() {
    super(DebeziumConfig.definition(), DebeziumUri.URI);
  }

  @Override
  protected CapturePlan plan(Map<String, String> config) {
    return DebeziumConfig.of(config);
  }
}
