package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.deadletters.DeadLetter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the page shows, replays and discards dead letters. */
abstract class PageDeadLetterCases extends PageFixture {
  PageDeadLetterCases(Browser browser) {
    super(browser);
  }

  @Test
  void aDeadLetterIsReadAndReplayedAndItsResultStays() {
    shop.letters.add(letter("7", "{\"_id\": 7, \"note\": \"" + EVIL + "\"}"));
    browser.open(listener.url());
    sees("Dead letters: 1");
    browser.click("Dead letters: 1");
    sees("hidden _id");
    assertThat(browser.text()).doesNotContain("total_positive");
    browser.click("Show the _ids and reasons");
    confirmWithToken("wrong", "Show");
    sees("The token is wrong");
    confirmWithToken(TOKEN, "Show");
    sees("violates check constraint total_positive");
    browser.click("Document");
    sees(EVIL);
    browser.run("document.querySelectorAll('details').forEach(d => d.open = true)");
    assertThat(browser.text()).doesNotContainPattern("\\d\\dT\\d\\d:");
    browser.click("Replay document 7 of shop.orders");
    browser.click("Replay");
    await().untilAsserted(() -> assertThat(browser.text()).doesNotContain("total_positive"));
    sees("Dead letters: 0");
    seesBeside("Replay document 7 of shop.orders", "result good: Replay: 1 of 1 accepted");
    assertThat(shown("output:focus")).as("the button is gone").hasSize(1);
  }

  @Test
  void aReplayIsGreenOnlyIfTheTargetAcceptsAll() {
    String replay = "Replay all of pipeline shop";
    shop.letters.addAll(List.of(letter("1", "{}"), letter("2", "{}"), letter("3", "{}")));
    shop.accepts = any -> false;
    browser.open(listener.url());
    sees("Dead letters: 3");
    browser.click("Dead letters: 3");
    sees("hidden _id");
    browser.click(replay);
    confirmWithToken(TOKEN, "Replay all");
    seesBeside(replay, "result bad: Replay all: 0 of 3 accepted");
    shop.accepts = it -> it.id().equals("1");
    browser.click(replay);
    browser.click("Replay all");
    seesBeside(replay, "result warn: Replay all: 1 of 3 accepted");
    shop.accepts = any -> true;
    browser.click(replay);
    browser.click("Replay all");
    seesBeside(replay, "result good: Replay all: 2 of 2 accepted");
  }

  @Test
  void deadLettersAreCountedAndDiscardedByCollection() {
    shop.letters.addAll(
        List.of(letter(EVIL, "1", "{}"), letter("users", "2", "{}"), letter("users", "3", "{}")));
    browser.open(listener.url());
    sees("Dead letters: 3");
    await().untilAsserted(() -> assertThat(column(4)).containsExactly("1", "2"));
    browser.click("Sort by Dead letters");
    await()
        .untilAsserted(() -> assertThat(column(0)).containsExactly("shop.users", "shop." + EVIL));
    browser.click("Dead letters: 3");
    await()
        .untilAsserted(() ->
            assertThat(browser.texts("[...document.querySelectorAll('option')].map(it => it.text)"))
                .contains("shop.users (2)"));
    browser.run(
        """
        Object.assign(document.querySelector("select"), { value: "shop.users" }).dispatchEvent(new Event("change"))
        """);
    browser.click("Discard all of pipeline shop");
    sees("Discard all: shop.users");
    confirmWithToken(TOKEN, "Discard all");
    seesBeside("Discard all of pipeline shop", "result good: Discard all: 2 discarded");
    assertThat(shop.letters).extracting(DeadLetter::id).containsExactly("1");
  }
}
