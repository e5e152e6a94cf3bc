package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.config.HttpConfig;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the page asks for the token. */
abstract class PageTokenCases extends PageFixture {
  PageTokenCases(Browser browser) {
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
    shop.state = failed("a reason");
    try (Listener second = Listener.bind(new HttpConfig("127.0.0.1", 0));
        GeneratedToken generated = new GeneratedToken(List.of(state), second.address());
        ControlServer without = startWithoutToken(second, generated)) {
      browser.open(second.url());
      sees("What to do");
      browser.click("Restart: pipeline shop");
      sees("This page is read-only");
      assertThat(
              browser.run("document.querySelector('#confirm input').checkVisibility()").asBoolean())
          .isFalse();
      browser.click("Cancel");

      Files.delete(state);
      Path file = generated.file().orElseThrow();
      // One script does both, so that no poll can notice the outdated token before the press.
      browser.run(
          """
          sessionStorage.setItem("millrace-token", "of-the-last-start");
          document.querySelector("[aria-label='Restart: pipeline shop']").click();
          """);
      sees("the content of " + file);
      confirmWithToken(Files.readString(file).strip(), "Restart");
      seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
      browser.run("sessionStorage.clear()");
      browser.open("about:blank");
      await().until(() -> browser.text().isEmpty());
    }
  }

  @Test
  void theLateEventOfACancelledQuestionDoesNotAnswerTheNextOne() {
    browser.open(listener.url());
    sees("New snapshot");
    browser.click("Restart: pipeline shop");

    browser.run(
        """
        new Promise(closed => {
          document.querySelector("#confirm").addEventListener("close", closed);
          document.querySelector("#confirm [value=no]").click();
          document.querySelector("[aria-label='Restart: pipeline shop']").click();
        }).then(() => {})
        """);
    confirmWithToken(TOKEN, "Restart");

    seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hunter2-hunter3", "“hunter2”"})
  void asksAgainForAMistypedToken(String mistyped) {
    browser.open(listener.url());
    sees("New snapshot");
    browser.click("Restart: pipeline shop");
    confirmWithToken(mistyped, "Restart");

    sees("The token is wrong. Enter it again.");
    assertThat(shown("output")).isEmpty();
    assertThat(reload.restarts).isEmpty();

    confirmWithToken(TOKEN, "Restart");
    seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
  }
}
