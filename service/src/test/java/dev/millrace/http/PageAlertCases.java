package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An outage shows on a phone that is scrolled to the end of the page. */
abstract class PageAlertCases extends PageFixture {
  PageAlertCases(Browser browser) {
    super(browser);
  }

  private void openAndScrollDown() {
    usePhone();
    shop.copy = collections(20);
    browser.open(listener.url());
    sees("tenant_3");
    browser.run("scrollTo(0, document.body.scrollHeight)");
    assertThat(onScreen("header, .verdict")).isEmpty();
  }

  private void seesAlert(String text) {
    await()
        .untilAsserted(() -> assertThat(onScreen("#alerts > *")).anyMatch(it -> it.contains(text)));
  }

  private void seesStaleFigures() {
    seesAlert("This instance does not respond. The figures are from ");
    seesInTab("No answer – Millrace", RED);
    assertThat(shown(".verdict, .status .state, .lag"))
        .containsExactly("unknown", "was running", "lag unknown");
    assertThat(
            browser.run("getComputedStyle(document.querySelector('.pipeline')).filter").asString())
        .contains("grayscale");
  }

  @Test
  void aServerThatDoesNotAnswer() {
    openAndScrollDown();

    postgresAnswers = false;
    seesAlert("postgres does not answer");
    seesInTab("postgres does not answer – Millrace", RED);

    postgresAnswers = true;
    seesNo("does not answer");
  }

  @Test
  void aFrozenInstance() {
    openAndScrollDown();
    // The page must not wait for a request to time out, so here none does.
    browser.run("AbortSignal.timeout = () => new AbortController().signal; true");

    shop.answers = new CompletableFuture<>();
    seesStaleFigures();

    shop.answers.complete(null);
    seesNo("does not respond");
    await().untilAsserted(() -> assertThat(shown(".verdict")).containsExactly("behind"));
  }

  @Test
  void anInstanceThatHasEnded() {
    openAndScrollDown();
    stopServer();
    seesStaleFigures();
  }

  @Test
  void aPipelineThatNeedsAPerson() {
    openAndScrollDown();
    assertThat(shown("#worst")).as("a snapshot is no outage").isEmpty();

    reports("{ health: { verdict: 'needs_you', reason: 'Verify has found 1 row', advice: '' } }");

    seesAlert("shop needs you: Verify has found 1 row");
    seesInTab("1 needs you – Millrace", RED);
  }

  @Test
  void theAlertNamesTheWorstPipelineAndOpensIt() {
    openAndScrollDown();
    shop.letters.add(letter("7", "{}"));
    other.state = failed("the worse problem");
    pipelines.add(other);
    seesAlert("analytics needs you (and 1 more): MR-CONFIG: the worse problem");

    browser.run("scrollTo(0, 0); document.querySelector('#worst').click()");

    await()
        .untilAsserted(() ->
            assertThat(onScreen(".pipeline .trouble .detail"))
                .containsExactly("MR-CONFIG: the worse problem"));
  }
}
