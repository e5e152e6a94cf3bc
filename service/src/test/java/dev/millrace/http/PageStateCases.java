package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.internal.time.Activity;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Failure;
import dev.millrace.model.Reason;
import java.time.Duration;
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
    seesInTab("1 needs you – Millrace", RED);
    browser.click("Restart: pipeline shop");
    sees("Other pipelines continue.");
    confirmWithToken(TOKEN, "Restart");
    seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
    assertThat(reload.restarts).containsExactly("shop");
    seesInTab("Millrace", GREEN);
  }

  @Test
  void theBadgeAndTheIconShowTheVerdict() {
    browser.open(listener.url());
    seesInTab("Millrace", GREEN);
    await().untilAsserted(() -> assertThat(shown(".verdict")).containsExactly("well"));

    shop.lagSeconds = 53;
    seesInTab("1 behind – Millrace", AMBER);
    await().untilAsserted(() -> assertThat(shown(".verdict")).containsExactly("behind"));

    shop.copy = FakePipeline.oneSuspended();
    seesInTab("1 needs you – Millrace", RED);
    await().untilAsserted(() -> assertThat(shown(".verdict")).containsExactly("needs you"));
    sees(Disclosure.NEEDS_TOKEN);
  }

  @Test
  void theSharesOfTimeAddUpToAHundred() {
    shop.activityShares =
        Map.of(Activity.WRITING, 0.505, Activity.READING, 0.257, Activity.IDLE, 0.238);
    browser.open(listener.url());
    sees("Recent time: 50% waiting for the target, 26% reading from MongoDB, 24% idle.");
  }

  @Test
  void aFailedPipelineIsNotCountedAsStopped() {
    pipelines.addAll(List.of(other, new ShownPipeline("third")));
    shop.stopOnRequest();
    other.state = failed("a reason");
    browser.open(listener.url());
    sees("3 pipelines: 1 failed, 1 running, 1 stopped on request");
  }

  @Test
  void aStoppedPipelineShowsItsStoredFacts() {
    shop.stopOnRequest();
    shop.letters.add(letter("7", "{}"));
    shop.copy =
        snapshots(
            snapshot("quiet", Status.DONE, 100, 100), snapshot("orders", Status.PENDING, 300, 900));
    openWithToken();
    reports("{ dead_letters: 63, saved_position_time: '2020-01-02T07:00:00Z' }");

    sees("Dead letters: 63");
    browser.click("Dead letters: 63");
    sees("total_positive");
    browser.click("Positions");
    assertThat(shown(".saved")).containsExactly("2 Jan 2020, 12:30");
    sees("400 of about 1,000 documents");
    sees("complete, 100 copied");
    await()
        .untilAsserted(
            () -> assertThat(shown(".status .state")).containsExactly("stopped on request"));
  }

  @Test
  void whatTheInstanceDoesNotKnowIsUnknownAndNotNone() {
    shop.letters.add(letter("7", "{}"));
    browser.open(listener.url());
    sees("no snapshot");
    reports(
        """
        { dead_letters: null, lag_seconds: null, saved_position_time: null,
          copy: { ...p.copy, summary: { collections: null, pending: null, suspended: null } } }
        """);

    sees("Dead letters: unknown");
    await().untilAsserted(() -> assertThat(column(6)).containsExactly("unknown"));
    browser.click("Positions");
    assertThat(shown(".lag, .saved")).containsExactly("lag unknown", "unknown");
    assertThat(browser.text()).doesNotContain("none");
  }

  @Test
  void aSilentTargetShowsAlthoughItsPipelineRuns() {
    shop.silence = Optional.of(new Failure.Transient("MR-SINK-SILENT", "no answer for 21 s"));
    browser.open(listener.url());
    sees("no answer for 21 s");
    sees("What to do: ");
    seesInTab("1 behind – Millrace", AMBER);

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
            new CopyView.Collection(
                users.namespace(), Status.PENDING, Reason.NONE, 1, 9, 0, 1, 0, true, false, false));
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
