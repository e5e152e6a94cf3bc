package dev.millrace.cli.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceSearch;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.PipelineState;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands get a file whose port is that of a running instance. */
@NeedsServers
@SystemTest
class OtherInstanceTest {
  private static final String KEY = "a-key-of-at-least-thirty-two-characters";
  private static final String OTHER = "MR-OTHER-INSTANCE";

  private final String database = Lab.freshName("own");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final int port = Ports.free();
  private final Map<String, String> shell = new HashMap<>();
  private RunningProgram running;
  private Path file;
  private String yaml;
  @TempDir Path folder;

  @BeforeEach
  void start() throws IOException {
    source.getCollection("users").insertOne(new Document("_id", 1));
    yaml =
        """
        http: {port: %d}
        pipelines:
          - name: shop
            source:
              uri: "%s"
              database: "${DATABASE}"
              private: {hash: [email], hash_key: "${KEY}"}
            checkpoint: source
            sink: {type: sqlite, file: "%s"}
        """
            .formatted(port, Lab.mongo().uri(), folder.resolve("production.db"));
    file = write("production.yaml", yaml);
    shell.putAll(Map.of("DATABASE", database, "KEY", KEY));
    ConfigReader reader = new ConfigReader(shell);
    running =
        RunningProgram.start(
            ((ConfigResult.Valid) reader.file(file)).config(), () -> reader.file(file));
    await()
        .atMost(Patience.LIMIT)
        .until(() -> running.supervisors().getFirst().state() instanceof PipelineState.Running);
  }

  @AfterEach
  void stop() {
    running.close();
    source.drop();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private Ran run(String line, Path with) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of("-f", with.toString()));
    return Ran.with(shell, words);
  }

  private void assertDone(String line, Path with) {
    Ran ran = run(line, with);
    assertThat(ran.code()).as(line + ": " + ran).isZero();
  }

  private void assertRefused(String line, Path with, String... reasons) {
    Ran ran = run(line, with);
    assertThat(ran.code()).as(line + ": " + ran).isEqualTo(ExitCode.USAGE);
    assertThat(ran.err()).as(line).startsWith(OTHER).contains(reasons);
  }

  /** Both files store their position in the same place, which names the instance as its owner. */
  @Test
  void noCommandTakesItForTheInstanceOfAFileWithAnotherTarget() throws IOException {
    Path staging = write("staging.yaml", yaml.replace("production.db", "staging.db"));

    for (String line :
        List.of(
            "snapshot",
            "pause",
            "resume",
            "reload",
            "restart",
            "collections add a",
            "collections remove users",
            "deadletters replay --all",
            "verify --repair")) {
      assertRefused(line, staging, "another target", database + ": all", "-f " + file);
    }
    Ran status = run("status", staging);
    assertThat(status.code()).isEqualTo(ExitCode.FAILED);
    assertThat(status.err()).startsWith(OTHER);
    assertThat(status.out()).containsPattern("shop +not running");
    assertThat(run("status --json", staging).out())
        .contains("\"instance\":null", "\"running_at\":null");
    assertThat(run("position show", staging).out()).contains("not running");
    assertThat(run("check", staging).out()).contains("with another configuration");
  }

  @Test
  void variablesDecideUnlessTheyAreSecrets() throws IOException {
    shell.put("KEY", "rotated-" + KEY);
    assertDone("snapshot", file);
    assertDone("reload", file);
    try (InputStream answer =
        URI.create(running.url() + "api/configuration?saved=true").toURL().openStream()) {
      assertThat(answer)
          .asString(StandardCharsets.UTF_8)
          .contains("saved")
          .doesNotContain(KEY, "mongodb:");
    }

    shell.put("DATABASE", "staging");
    assertRefused("snapshot", file, "another source", "other environment variables");
    assertRefused("reload", file, "another source");
  }

  @Test
  void linksAndCopiesReachItAndAReloadAppliesOnlyWhatItWasGiven() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link.yaml"), file);
    Path copy = write("copy.yaml", yaml);
    assertDone("reload", copy);

    String edited = yaml + "    limits: {read_ahead: 8MB}\n";
    assertRefused("reload", write("draft.yaml", edited), "other settings");
    Files.writeString(file, edited);
    assertDone("status", link);
    assertDone("resume", copy);
    assertRefused("reload", copy, "other settings");
    assertDone("reload", link);
    assertRefused("resume", copy, "other settings");
  }

  @Test
  void anEditedTargetGetsNoRequestBeforeTheReload() throws IOException {
    Files.writeString(file, yaml.replace("production.db", "staging.db"));

    assertRefused("snapshot", file, "run `millrace reload");
    assertThat(run("status", file).code()).isEqualTo(ExitCode.FAILED);
    assertDone("reload", file);
    assertThat(run("resume", file).err()).doesNotContain(OTHER);
  }

  @Test
  void anEditWithAVariableThatTheInstanceLacksIsReportedByTheReload() throws IOException {
    shell.put("COLLECTION", "users");
    Files.writeString(
        file, yaml.replace("private:", "collections: ['${COLLECTION}']\n      private:"));

    assertDone("status", file);
    assertThat(run("reload", file).err()).contains("MR-CONFIG", "COLLECTION");
  }

  @Test
  void anInstanceThatIsTooOldIsRefusedAndNeverCountsAsAbsent() throws IOException {
    HttpServer older = withoutTheConfigurationRoute();
    try {
      Path own =
          write("own.yaml", yaml.replace("port: " + port, "port: " + older.getAddress().getPort()));

      for (String line : List.of("status", "snapshot", "reload", "stop shop", "verify --repair")) {
        assertRefused(line, own, "older than Millrace 1.0", "`millrace run -f " + own);
      }
      assertThatThrownBy(() ->
              InstanceSearch.requireKnown(
                  new RunningInstance("127.0.0.1:" + older.getAddress().getPort())))
          .hasMessageContaining("older than Millrace 1.0");
    } finally {
      older.stop(0);
    }
  }

  /** Passes on the instance's answers to those requests that older versions know. */
  private HttpServer withoutTheConfigurationRoute() throws IOException {
    HttpServer older =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    for (String path : List.of("/api/instance", "/api/pipelines")) {
      URI real = URI.create(RunningInstance.url("127.0.0.1:" + port) + path);
      older.createContext(
          path,
          exchange -> {
            try (exchange;
                InputStream answer = real.toURL().openStream()) {
              exchange.sendResponseHeaders(200, 0);
              answer.transferTo(exchange.getResponseBody());
            }
          });
    }
    older.start();
    return older;
  }
}
