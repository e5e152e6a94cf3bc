package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.config.HttpConfig;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.internal.time.Activity;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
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
      await().until(() -> browser.run("sessionStorage.length").asInt() == 0);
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
    assertThat(browser.run("document.title").asString()).isEqualTo("1 needs you – Millrace");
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
  void aPipelineIsStoppedAndStartedWithItsButtons() {
    browser.open(listener.url());
    sees("New snapshot");
    browser.click("Stop: pipeline shop");
    sees("writes nothing more");
    confirmWithToken(TOKEN, "Stop");
    seesBeside("Stop: pipeline shop", "result good: Stop: stopped shop");

    shop.stopOnRequest();
    sees("stopped on request at 2 Jan 2020");
    browser.click("Start: pipeline shop");
    browser.click("Start");
    seesBeside("Start: pipeline shop", "result good: Start: started shop");
  }

  @Test
  void theBadgeAndTheIconShowTheVerdictAndAPhoneShowsItsReasonAtOnce() {
    browser.width(390);
    browser.open(listener.url());
    seesVerdict("well", "1a7f37");

    other.lagSeconds = 53;
    other.activityShares = Map.of(Activity.WRITING, 0.97, Activity.READING, 0.03);
    seesVerdict("behind", "d29922");
    sees("Recent time: 97% waiting for the target");

    other.copy = FakePipeline.oneSuspended();
    seesVerdict("needs you", "c4192a");
    sees(Disclosure.NEEDS_TOKEN);
    sees("analytics needs you: shop.users is suspended");
    assertThat(
            browser.run("document.querySelector('#worst').getBoundingClientRect().bottom").asInt())
        .isBetween(1, 600);
  }

  private void seesVerdict(String badge, String iconColour) {
    await()
        .untilAsserted(() -> {
          assertThat(
                  browser.texts(
                      "[...document.querySelectorAll('.verdict')].map(it => it.innerText)"))
              .contains(badge);
          assertThat(browser.run("document.querySelector('link[rel=icon]').href").asString())
              .contains(iconColour);
        });
  }

  @Test
  void aSilentTargetShowsAlthoughItsPipelineRuns() {
    shop.silence = Optional.of(new Failure.Transient("MR-SINK-SILENT", "no answer for 21 s"));
    browser.open(listener.url());
    sees("no answer for 21 s");
    sees("What to do: ");
    assertThat(browser.run("document.title").asString()).startsWith("1 behind");

    shop.silence = Optional.empty();
    await().until(() -> browser.run("document.title").asString().equals("Millrace"));
  }

  @Test
  void aSnapshotShowsItsProgressInsteadOfTheLag() {
    CopyView.Collection users = snapshot("users", Status.DONE, 100_000, 90_000);
    shop.copy = snapshots(users, snapshot("orders", Status.PENDING, 300_000, 900_000));
    browser.open(listener.url());
    sees("400,000 of about 1,000,000 documents, 1 of 2 collections complete");
    browser.run("document.querySelector('.pipeline').open = false");
    AtomicLong copied = new AtomicLong(300_000);
    await()
        .untilAsserted(() -> {
          shop.copy =
              snapshots(users, snapshot("orders", Status.PENDING, copied.addAndGet(10), 900_000));
          assertThat(firstLine()).contains("snapshot 4", " left").doesNotContain("running", "lag");
        });

    shop.copy = snapshots(snapshot("orders", Status.PENDING, 950_000, 900_000));
    sees("snapshot 99%");
    shop.copy = snapshots(users, snapshot("orders", Status.PENDING, 7, -1));
    await().untilAsserted(() -> assertThat(firstLine()).contains("snapshot").doesNotContain("%"));
    shop.copy =
        snapshots(
            new CopyView.Collection(users.namespace(), Status.PENDING, "", 1, 9, 0, 1, 0, true));
    await().untilAsserted(() -> assertThat(firstLine()).contains("snapshot paused", "lag"));
    shop.copy = snapshots(users);
    await().untilAsserted(() -> assertThat(firstLine()).contains("running", "lag"));
  }

  private String firstLine() {
    return browser.run("document.querySelector('.pipeline > summary').innerText").asString();
  }

  @Test
  void anErrorStaysInTheHistoryAfterThePipelineHasRecovered() throws Exception {
    for (int i = 0; i < 3; i++) {
      shop.recorder()
          .became(
              new PipelineState.Retrying(new Failure.Transient("MR-TEST", EVIL), Duration.ZERO));
    }
    shop.recorder().became(shop.state);
    openWithToken();
    sees("Errors and restarts");
    browser.run("document.querySelector('.history summary').click()");
    sees("MR-TEST: " + EVIL);
    assertThat(browser.text()).contains("3 times", "running after");
    assertThat(browser.run("document.querySelector('.history time').dateTime").asString())
        .isEqualTo(Views.toSecond(shop.metrics().interruptions().getFirst().first()));
  }
}
