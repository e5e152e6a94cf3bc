package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.millrace.cli.log.LineEncoder;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.LogConfig;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@GuardsData
@NeedsServers
class JsonLogTest extends CopyFixture {
  private final List<JsonNode> lines = new CopyOnWriteArrayList<>();

  private final AppenderBase<ILoggingEvent> log =
      new AppenderBase<>() {
        private final LineEncoder json = new LineEncoder(LogConfig.Format.JSON);

        @Override
        protected void append(ILoggingEvent event) {
          lines.add(JsonMapper.shared().readTree(json.encode(event)));
        }
      };

  @Test
  void eachWarningHasItsPipelineCodeAndCollection() throws IOException {
    for (String name : List.of("users", "orders", "carts")) {
      source.getCollection(name).insertOne(new Document("_id", 3).append("n", "many"));
    }
    usePostgres();
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            """
            http: {port: 0}
            pipelines:
              - name: json-a
                source: {uri: '%1$s', collections: [users, carts]}
                sink: {type: postgres, url: '%2$s', collections: {'*': {types: {n: number}}}}
              - name: json-b
                source: {uri: '%1$s', collections: [orders, absent], pre_images: when_available}
                sink: {type: sqlite, file: '%3$s', collections: {'*': {types: {n: number}}}}
            """
                .formatted(uri, target, folder.resolve("b.db")));
    Logger logger = (Logger) LoggerFactory.getLogger("dev.millrace");
    // An earlier command in this JVM can have turned warnings off.
    Level level = logger.getLevel();
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
    try (RunningProgram running =
        RunningProgram.start(
            ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config())) {
      await()
          .until(
              () -> running.supervisors().stream().allMatch(it -> it.copy().commit().consistent()));
    } finally {
      logger.detachAppender(log);
      logger.setLevel(level);
    }

    assertThat(warningsOf("json-a"))
        .contains("MR-POSTGRES-MISMATCH users", "MR-POSTGRES-MISMATCH carts")
        .noneMatch(it -> it.contains("orders"));
    assertThat(warningsOf("json-b"))
        .contains("MR-SQLITE-MISMATCH orders", "MR-SOURCE-ABSENT absent", "MR-SETTING-IGNORED ")
        .noneMatch(it -> it.contains("POSTGRES"));
  }

  private List<String> warningsOf(String pipeline) {
    return lines.stream()
        .filter(it -> it.path("pipeline").asString("").equals(pipeline))
        .map(it ->
            it.path("code").asString("")
                + " "
                + it.path("collection").asString("").replace(database + ".", ""))
        .toList();
  }
}
