package dev.millrace.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.lab.Ports;
import dev.millrace.lab.SearchServer;
import dev.millrace.targets.opensearch.LiveSearch;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.Program;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The examples of the README, the tutorial and the pages about files and queries run as printed,
 * and have the output that the pages show.
 */
@NeedsServers
@SystemTest
class ManualExamplesTest {
  @TempDir Path folder;
  @TempDir Path tools;
  private ShippedProgram shipped;
  private final Deque<Program> running = new ArrayDeque<>();

  /** The lines that the reader pastes from the output of the demo. */
  private final StringBuilder exports = new StringBuilder();

  @BeforeEach
  void install() throws IOException {
    shipped = new ShippedProgram(folder);
    try (Program search = shipped.shell(tools, "command -v psql && command -v jq")) {
      assumeTrue(search.awaitExit() == 0, "no psql or jq here");
    }
    DuckDb.installIn(tools);
  }

  @AfterEach
  void stop() {
    running.forEach(Program::close);
  }

  /** The examples build on each other, so this one test starts Millrace eight times. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void eachExampleHasTheOutputThatItsPageShows() throws IOException {
    try (LiveSearch search = new LiveSearch(SearchServer.Product.OPENSEARCH)) {
      String searchAddress =
          "opensearch: --set url=%s --set prefix=%s".formatted(search.url, search.prefix);
      for (String page : List.of("README.md", "docs/getting-started/files.md")) {
        List<ShellExample> examples = ShellExample.in(page);
        assertThat(examples).anyMatch(it -> !it.shownOutput().isEmpty());
        for (ShellExample example : examples) {
          String script =
              exports + example.commands().replace("opensearch://localhost:9200", searchAddress);
          example.assertShownIn(example.runsUntilStopped() ? start(script, "Ctrl-C") : run(script));
        }
      }
      // A pipeline that still runs would create its indexes again after they are deleted.
      stop();
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theTutorialLeadsToAPipelineThatWasCheckedStoppedAndStarted() throws IOException {
    for (ShellExample example : ShellExample.in("docs/getting-started/tutorial.md")) {
      // The default port may be taken on this machine.
      String script =
          exports
              + example
                  .commands()
                  .replace(
                      "millrace check ",
                      "echo 'http: {port: %d}' >> millrace.yaml; millrace check "
                          .formatted(Ports.free()));
      if (!example.runsUntilStopped()) {
        example.assertShownIn(run(script));
      } else if (script.contains("millrace run ")) {
        example.assertShownIn(start(script, "is complete"));
        run("until millrace status millrace.yaml | grep ' well, '; do :; done");
      } else {
        start(script, "Ctrl-C");
      }
    }
  }

  @Test
  void theQueriesHaveTheirAnswersOnTheDemosShop() throws IOException, SQLException {
    String page = "docs/getting-started/queries.md";
    for (ShellExample example : ShellExample.in(page)) {
      String script = exports + example.commands();
      example.assertShownIn(example.runsUntilStopped() ? start(script, "Ctrl-C") : run(script));
    }
    URI postgresUrl = URI.create(run(exports + "echo \"$POSTGRES_URL\"").strip());
    try (Connection postgres =
            DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/".formatted(postgresUrl.getHost(), postgresUrl.getPort()),
                postgresUrl.getUserInfo(),
                "");
        Connection sqlite =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("shop.db"))) {
      List<SqlExample> examples = SqlExample.in(page);
      assertThat(examples).isNotEmpty();
      for (SqlExample example : examples) {
        example.assertAnswers(postgres, sqlite);
      }
    }
  }

  private String run(String script) throws IOException {
    try (Program shell = shipped.shell(tools, script)) {
      assertThat(shell.awaitExit()).as(() -> script + shell.output()).isZero();
      return shell.output();
    }
  }

  /** Returns when the command prints the text that shows that it is ready. */
  private String start(String script, String ready) throws IOException {
    // Millrace replaces the shell, so that it gets the signal that stops it.
    Program shell = shipped.shell(tools, script.replaceFirst("(?m)^millrace ", "exec millrace "));
    running.push(shell);
    await()
        .atMost(Patience.LIMIT.multipliedBy(2))
        .until(() -> !shell.isAlive() || shell.output().contains(ready));
    assertThat(shell.isAlive()).as(() -> script + shell.output()).isTrue();
    shell
        .output()
        .lines()
        .filter(it -> it.startsWith("export "))
        .forEach(it -> exports.append(it).append('\n'));
    return shell.output();
  }
}
