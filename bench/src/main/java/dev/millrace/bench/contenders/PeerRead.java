package dev.millrace.bench.contenders;

import dev.millrace.bench.connectors.Connector;
import dev.millrace.bench.setup.Course;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.OtherConnector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonTimestamp;

/** The task of another connector reads the stream and makes its records; no Kafka takes them. */
enum PeerRead implements Contender {
  MONGO_KAFKA,
  DEBEZIUM;

  @Override
  public void run(Course course) throws InterruptedException {
    try (OtherConnector connector = start(course)) {
      for (long seen = 0; seen < course.events(); ) {
        seen += connector.skip();
      }
    }
  }

  @Override
  public List<String> libraries() {
    return List.of(Binaries.system().kafkaConnect() + "/*");
  }

  private OtherConnector start(Course course) {
    BsonTimestamp from = course.from();
    return switch (this) {
      case MONGO_KAFKA -> {
        Map<String, String> config = config(Connector.MONGO_KAFKA, course);
        config.put("startup.mode", "timestamp");
        config.put(
            "startup.mode.timestamp.start.at.operation.time",
            "{\"$timestamp\": {\"t\": %d, \"i\": %d}}".formatted(from.getTime(), from.getInc()));
        yield OtherConnector.mongoKafka(config, Map.of());
      }
      case DEBEZIUM -> {
        Map<String, String> config = config(Connector.DEBEZIUM, course);
        config.put("snapshot.mode", "no_data");
        config.put("capture.start.op.time", Long.toString(from.getValue()));
        yield OtherConnector.debezium(config, Map.of());
      }
    };
  }

  private static Map<String, String> config(Connector connector, Course course) {
    Map<String, String> config = new HashMap<>();
    connector
        .config(course.stream(), course.mongoUri(), course.database())
        .forEach((key, value) -> config.put(key, value.asString().getValue()));
    return config;
  }
}
