package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.engine.CopyRequest;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** How the page shows a pipeline's audit, charts and collections. */
abstract class PageDetailCases extends PageFixture {
  PageDetailCases(Browser browser) {
    super(browser);
  }

  private List<String> marksOfChart(int index) {
    return browser.texts("document.querySelectorAll('canvas')[%d]?.texts ?? []".formatted(index));
  }

  @Test
  void theAuditNamesARowAndItsFieldsOnlyWithTheToken() {
    shop.audit = auditWithADifference();
    browser.open(listener.url());
    sees("Audit: 1 row differs from the source; 1 of 2 collections equal to the source");
    sees("equal to the source, checked 3 hours ago");
    assertThat(browser.text()).doesNotContain("salary", EVIL);
    browser.click("Show the _ids and fields");
    confirmWithToken(TOKEN, "Show");
    sees("salary");
    sees(EVIL);
  }

  @Test
  void namesTheValuesThatColumnsLack() {
    shop.missingValues =
        Map.of(
            new Namespace("shop", "orders"),
            Map.of(MissingField.of("zip"), 50L, MissingField.of(EVIL), 1L));
    browser.open(listener.url());
    sees("2 notices");
    browser.click("2 notices Columns lack 51 values");
    sees("field zip lacks 50 values");
    sees("millrace tables upgrade --retype shop.orders.zip");
    sees(EVIL);
  }

  @Test
  void noticesAreOneLineAfterTheFiguresAndGiveTheirAdviceOnce() {
    List<String> fields = List.of("zip", "phone", "score", "height", "weight", "floor", "visits");
    shop.missingValues =
        Map.of(
            new Namespace("shop", "users"),
            fields.stream().collect(Collectors.toMap(MissingField::of, any -> 10L)));
    browser.open(listener.url());
    sees("7 notices");
    assertThat(browser.run("document.querySelector('.body').innerText").asString())
        .startsWith("queries miss 70 values")
        .containsOnlyOnce("--retype");
    browser.click("7 notices Columns lack 70 values");
    sees("visits");
    assertThat(browser.run("document.querySelector('.notices').innerText").asString())
        .containsOnlyOnce("--retype");
    assertThat(
            browser.texts("[...document.querySelectorAll('.notices td')].map(it => it.innerText)"))
        .containsAll(fields);
  }

  @Test
  void chartsHaveAxesFromTheStartAndShowWhatWasRecordedBeforeARestart() {
    browser.open(listener.url());
    await()
        .untilAsserted(() ->
            assertThat(marksOfChart(3))
                .anyMatch(mark -> mark.matches("\\d\\d:\\d\\d(:\\d\\d)?"))
                .anyMatch(mark -> mark.endsWith("iB")));
    browser.click("1 hour");
    sees("peak 10,000");
    sees("peak 9 min");
    await().untilAsserted(() -> assertThat(marksOfChart(0)).contains("0", "5K", "10K"));
    await().untilAsserted(() -> assertThat(marksOfChart(1)).contains("5 min", "10 min"));
  }

  @Test
  void findsOneOfThousandsOfCollections() {
    shop.copy = collections(5_000);
    browser.open(listener.url());
    sees("Collections: 5,000 (1 with an incomplete snapshot)");
    sees("1–10 of 5,000");
    assertThat(column(0)).hasSize(10).startsWith("shop.tenant_3");
    browser.click("Next");
    sees("11–20 of 5,000");
    browser.run("document.querySelector('.collections input').focus()");
    browser.type("script");
    sees("1 found");
    assertThat(column(0)).containsExactly("shop." + EVIL);
    seesInTab("1 behind – Millrace", AMBER);

    browser.type("s");
    sees("No collection has that in its name.");
  }

  @Test
  void showsNoCountForACollectionThatNeededNoSnapshot() {
    shop.copy = snapshots(snapshot("later", Status.DONE, 0, 0));
    browser.open(listener.url());
    sees("shop.later");
    assertThat(column(6)).containsExactly("complete");
  }

  @Test
  void takesASnapshotOfTheCollectionThatItsRowShows() {
    shop.copy = snapshots(snapshot("orders", Status.DONE, 5, 5));
    browser.open(listener.url());
    sees("shop.orders");
    shop.copy =
        snapshots(
            snapshot("users", Status.DONE, 5, 5),
            snapshot("users ", Status.DONE, 5, 5),
            snapshot("view", Status.NOT_COPYABLE, 0, 0));
    sees("shop.users");
    String buttons =
        "[...document.querySelectorAll('.action button')].filter(it => it.checkVisibility()).map(it => it.ariaLabel)";
    assertThat(browser.texts(buttons)).containsExactly("New snapshot of shop.users");
    browser.click("New snapshot of shop.users");
    sees("DELETED");
    confirmWithToken(TOKEN, "New snapshot");
    sees("New snapshot of shop.users: requested a new snapshot");
    assertThat(shop.asked).containsExactly(new CopyRequest.Again(List.of("shop.users"), true));
  }

  @Test
  void aViewShowsItsWayItsCostAndItsMissingIndex() {
    shop.views = List.of(viewWithoutIndex());
    browser.open(listener.url());
    sees("1 view with a missing index");
    assertThat(browser.text())
        .containsSubsequence(
            "shop.totals",
            "by group",
            "MongoDB computes two groups",
            "13% of the last minute",
            "took 1.5 s");
    assertThat(browser.run("document.querySelector('.views code').innerText").asString())
        .isEqualTo("db.orders.createIndex({day: 1})");
  }

  @Test
  void namesThePipelineThatFollowsAView() {
    shop.copy =
        snapshots(
            snapshot("totals", Status.NOT_COPYABLE, 0, 0),
            snapshot("unused", Status.NOT_COPYABLE, 0, 0));
    pipelines.add(other);
    other.copy = snapshots(snapshot("totals", Status.DONE, 5, 5));
    browser.open(listener.url());
    sees("2 pipelines");
    browser.run(
        "document.querySelectorAll('.pipeline').forEach(it => it.open = it.querySelector('.name').innerText === 'shop')");
    sees("shop.unused");
    assertThat(column(6)).containsExactly("followed by pipeline analytics", "left out");
  }
}
