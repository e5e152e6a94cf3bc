package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.api.VerificationInfo;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.Failure;
import dev.millrace.verify.record.VerifyRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the page shows after a button was pressed, and how its advice names the buttons. */
abstract class PageAnswerCases extends PageFixture {
  PageAnswerCases(Browser browser) {
    super(browser);
  }

  private static final String STOP = "Stop: pipeline shop";

  private void seesFocusOn(String button) {
    await()
        .untilAsserted(() ->
            assertThat(browser.texts("[document.activeElement.ariaLabel ?? 'no button']"))
                .containsExactly(button + ": pipeline shop"));
  }

  @Test
  void stopAndStartPassTheFocusToEachOther() {
    openWithToken();

    press("Stop");
    seesBeside(STOP, "result good: Stop: stopped shop");
    seesFocusOn("Start");

    press("Start");
    seesBeside(STOP, "result good: Start: started shop");
    seesFocusOn("Stop");
  }

  @Test
  void theAnswerToAStopIsRemovedAfterAStartThroughTheApi() {
    openWithToken();
    press("Stop");
    seesBeside(STOP, "result good: Stop: stopped shop");

    reload.start("shop", false).join();

    seesNo("stopped shop");
  }

  @Test
  void aStopThatIsNotStoredIsAWarningUntilItIsStored() {
    reload.storeError = Optional.of("the disk is full");
    openWithToken();
    press("Stop");
    seesBeside(STOP, "result warn: Stop: stopped shop");

    shop.stopOnRequest();

    seesNo("stopped shop");
  }

  @Test
  void aRestartThatOnlyRetriesIsAWarningUntilThePipelineRuns() {
    PipelineState running = shop.state;
    reload.afterStart =
        new PipelineState.Retrying(new Failure.Transient("MR-TEST", "no answer"), Duration.ZERO);
    openWithToken();
    press("Restart");
    seesBeside(STOP, "result warn: Restart: restarted shop");

    shop.state = running;

    seesNo("restarted shop");
  }

  @Test
  void aRefusalIsRedUntilThePipelineRuns() {
    PipelineState running = shop.state;
    shop.state = failed("a reason");
    reload.afterStart = shop.state;
    openWithToken();
    press("Restart");
    seesBeside(STOP, "result bad: Restart: a reason");

    shop.state = running;

    seesNo("a reason");
  }

  @Test
  void verifyNamesTheCollectionAndWithTheTokenTheRowUntilItIsRepaired() {
    verifications.result =
        new VerificationInfo(
            "done",
            "3 rows differ",
            3,
            false,
            List.of(new VerificationInfo.Collection("shop.orders", 2, 1, 0)),
            0,
            List.of(new VerificationInfo.Row("shop.orders", Optional.of(EVIL), "missing")),
            2,
            false);
    shop.verifyFindsARow();
    openWithToken();
    press("Verify");
    sees("And 2 more rows.");
    assertThat(shown(".verification .result.bad")).containsExactly("3 rows differ");
    assertThat(shown(".verification .rows td"))
        .containsExactly("shop.orders", EVIL, "the row is missing");
    seesNo("comparison started");

    browser.run("sessionStorage.clear()");
    browser.open(listener.url());
    sees("Show the _ids");
    assertThat(shown(".verification td")).containsExactly("shop.orders", "2", "1", "0");

    browser.click("Show the _ids");
    confirmWithToken(TOKEN, "Show");
    sees(EVIL);

    shop.verified = VerifyRecord.NONE;
    shop.letters.add(letter("7", "{}"));
    sees("The rows that Verify found no longer differ");
    assertThat(shown(".verification .bad, .verification td")).isEmpty();
  }

  @Test
  void aGreenResultOfVerifyGoesWhenALaterComparisonFindsARow() {
    verifications.result =
        new VerificationInfo("done", "no difference", 0, true, List.of(), 0, List.of(), 0, false);
    openWithToken();
    press("Verify");
    sees("no difference");

    shop.verifyFindsARow();
    sees("A later comparison has found rows that differ");
    assertThat(shown(".verification .good")).isEmpty();
  }

  @Test
  void adviceNamesTheButtonIfThePageHasOne() {
    shop.stopOnRequest();
    browser.open(listener.url());
    sees("What to do: To continue, press “Start”.");

    Map.of(
            "Drop the constraint, then run `millrace restart`.",
            "Drop the constraint, then press “Restart”.",
            "To see why, run `millrace deadletters list`. `millrace status` shows the rest.",
            "To see why, open “Dead letters”. This page shows the rest.",
            "Run `millrace resume`, or run `millrace snapshot shop.users`.",
            "Press “Resume snapshots”, or press “New snapshot” in the row of shop.users.",
            "Run `millrace stop`, and then `millrace tables upgrade` and `millrace start`.",
            "Press “Stop”, and then run millrace tables upgrade and press “Start”.",
            "Run `millrace verify --repair` or `millrace snapshot --overwrite`.",
            "Run millrace verify --repair or millrace snapshot --overwrite.")
        .forEach((advice, onThePage) -> {
          reports("{ health: { ...p.health, advice: '%s' } }".formatted(advice));
          sees(onThePage);
        });
  }
}
