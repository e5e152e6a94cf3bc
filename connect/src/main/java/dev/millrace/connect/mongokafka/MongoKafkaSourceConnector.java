package dev.millrace.connect.mongokafka;

import dev.millrace.connect.changeover.ReplacingConnector;
import dev.millrace.connect.plan.CapturePlan;
import java.util.Map;

/** Takes the configuration of MongoDB's own source connector, and writes the same records. */
public final class MongoKafkaSourceConnector extends ReplacingConnector {
  public MongoKafkaSourceConnector() {
    super(MongoKafkaConfig.definition(), MongoKafkaConfig.URI);
  }

  @Override
  protected CapturePlan plan(Map<String, String> config) {
    return MongoKafkaConfig.of(config);
  }
}
