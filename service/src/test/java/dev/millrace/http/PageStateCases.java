package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.config.HttpConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How the page shows the state of a pipeline, and restarts it. */
abstract class PageStateCases extends PageFixture {
  PageStateCases(Browser browser) {
    super(browser);
  }

  private ControlServer startWithoutToken(Listener at, GeneratedToken generated) {
    return ControlServer.start(
        at,
        new Instance("me", "1.2.3", Instant.now(), at.address()),
        pipelines,
        Map.of(),
        new ControlOptions(Optional.empty(), reload, Patience.LIMIT).with(generated));
  }

  @Test
  @SuppressWarnings("try") // the server is only closed
  void asksForATokenOnlyIfOneExistsAndNamesItsFile() throws IOException {
    Path state = Files.createFile(folder.resolve("state"));
    shop.state = new PipelineState.Stopped(new Failure.Fatal("MR-CONFIG", "a reason"));
    try (Listener other = Listener.bind(new HttpConfig("127.0.0.1", 0));
        GeneratedToken generated = new GeneratedToken(List.of(state), other.address());
        ControlServer without = startWithoutToken(other, generated)) {
      browser.open(other.url());
      sees("a reason");
      browser.click("Restart: pipeline shop");
      sees("This page is read-only");
      assertThat(
              browser.run("document.querySelector('#confirm input').checkVisibility()").asBoolean())
          .isFalse();
      browser.click("Cancel");

      Files.delete(state);
      Path file = generated.file().orElseThrow();
      browser.run("sessionStorage.setItem('millrace-token', 'of-the-last-start')");
      browser.click("Restart: pipeline shop");
      browser.click("Restart");
      sees("Restart: the HTTP API is read-only without the token");
      browser.click("Restart: pipeline shop");
      sees("the content of " + file);
      confirmWithToken(Files.readString(file).strip(), "Restart");
      seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
      browser.run("sessionStorage.clear()");
      browser.open("about:blank");
      await().until(() -> browser.text().isEmpty());
    }
  }

  @Test
  void aStoppedPipelineIsFoundUnderstoodAndRestarted() {
    shop.state =
        new PipelineState.Stopped(
            Failure.fatal(
                    "MR-HISTORY-LOST",
                    "the oplog begins at 2020-01-02T07:50:56.309352437Z, see `--at 2020-01-02T07:50:56Z`")
                .failure());
    browser.open(listener.url());
    sees("the oplog begins at 2 Jan 2020, 13:20, see --at 2020-01-02T07:50:56Z");
    sees("What to do: ");
    assertThat(browser.run("document.title").asString()).isEqualTo("1 stopped – Millrace");
    browser.click("Restart: pipeline shop");
    sees("Other pipelines continue.");
    confirmWithToken("wrong", "Restart");
    sees("Restart: the token is missing or wrong");
    assertThat(reload.restarts).isEmpty();
    browser.click("Restart: pipeline shop");
    confirmWithToken(TOKEN, "Restart");
    seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
    assertThat(reload.restarts).containsExactly("shop");
    shop.state = new PipelineState.Running(new Term(2));
    await().until(() -> browser.run("document.title").asString().equals("Millrace"));
  }

  @Test
  void aSilentTargetShowsAlthoughItsPipelineRuns() {
    shop.silence = Optional.of(new Failure.Transient("MR-SINK-SILENT", "no answer for 21 s"));
    browser.open(listener.url());
    sees("no answer for 21 s");
    sees("What to do: ");
    assertThat(browser.run("document.title").asString()).startsWith("1 waiting for a target");

    shop.silence = Optional.empty();
    await().until(() -> browser.run("document.title").asString().equals("Millrace"));
  }
}
