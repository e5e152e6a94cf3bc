package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reload that moves a collection to another pipeline leaves its table with a writer. */
@NeedsServers
@GuardsData
class ReloadHandoverTest {
  private static final String MASK = "private: {mask: [email]}";

  private final String database = Lab.freshName("handover");
  private final int port = Ports.free();
  private int inserted;
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMoveWithoutThePrivateFieldsIsRefusedAndOneWithThemPasses(boolean keepsOldPipeline)
      throws IOException {
    String rest = keepsOldPipeline ? pipeline("main", MASK + ", exclude: [metrics]") : "";
    configure(pipeline("main", MASK));
    try (RunningProgram running =
        RunningProgram.start(((ConfigResult.Valid) read()).config(), this::read)) {
      insertAndAwait();

      configure(rest, pipeline("metrics", "collections: [metrics]"));
      Ran refused = reload();
      assertThat(refused.code()).isEqualTo(ExitCode.FAILED);
      assertThat(refused.err()).contains("MR-RELOAD-HANDOVER", "metrics", "source.private");
      assertThat(running.supervisors()).hasSize(1);
      insertAndAwait();

      configure(rest, pipeline("metrics", MASK + ", collections: [metrics]"));
      Ran applied = reload();
      assertThat(applied.code()).as(applied.err()).isZero();
      insertAndAwait();
    }
  }

  private String pipeline(String name, String ofSource) {
    return "{name: %s, source: {uri: '%s', %s}, sink: {type: sqlite, file: '%s'}}"
        .formatted(name, Lab.mongo().uri(database), ofSource, folder.resolve("shop.db"));
  }

  private void configure(String... pipelines) throws IOException {
    Files.writeString(
        file(),
        "{http: {port: %d, token: t}, pipelines: [%s]}"
            .formatted(
                port,
                Stream.of(pipelines)
                    .filter(it -> !it.isEmpty())
                    .collect(Collectors.joining(", "))));
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  private ConfigResult read() {
    return new ConfigReader(Map.of()).file(file());
  }

  private Ran reload() {
    return Ran.of(List.of("reload"), file().toString());
  }

  private void insertAndAwait() {
    Lab.mongo()
        .client()
        .getDatabase(database)
        .getCollection("metrics")
        .insertOne(new Document("_id", ++inserted));
    String url =
        "jdbc:sqlite:%s?busy_timeout=%d&open_mode=2"
            .formatted(folder.resolve("shop.db"), Patience.LIMIT.toMillis());
    await()
        .ignoreExceptions()
        .untilAsserted(() -> {
          try (Connection target = DriverManager.getConnection(url)) {
            assertThat(Queries.texts(target, "SELECT id FROM metrics")).hasSize(inserted);
          }
        });
  }
}
