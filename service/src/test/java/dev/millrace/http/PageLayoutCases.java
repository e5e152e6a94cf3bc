package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.api.VerificationInfo;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.Failure;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page stays usable with many pipelines, during updates and on small screens. */
abstract class PageLayoutCases extends PageFixture {
  /** Applies the dark colours directly, which works the same in each browser. */
  private static final String PREFER_DARK =
      """
      [...document.styleSheets].flatMap(sheet => [...sheet.cssRules])
        .find(rule => rule.conditionText?.includes("dark")).media.mediaText = "all";
      document.documentElement.style.colorScheme = "dark";
      """;

  PageLayoutCases(Browser browser) {
    super(browser);
  }

  @Test
  void manyPipelinesAreAListWithTroubleFirst() {
    pipelines.add(other);
    for (int i = 0; i < 28; i++) {
      ShownPipeline tenant = new ShownPipeline("tenant_" + i);
      if (i == 20) {
        tenant.state = new PipelineState.Stopped(Failure.fatal("MR-TEST", EVIL).failure());
      }
      pipelines.add(tenant);
    }
    String names =
        "[...document.querySelectorAll('.pipeline:not([hidden]) h2 .name')].map(it => it.innerText)";
    openWithToken();
    sees("30 pipelines: 1 failed, 29 running");
    sees("MR-TEST: " + EVIL);
    assertThat(browser.texts(names)).hasSize(30).startsWith("tenant_20", "shop");
    assertThat(browser.texts("performance.getEntriesByType('resource').map(it => it.name)"))
        .as("a closed pipeline costs no request")
        .isNotEmpty()
        .noneMatch(address -> address.contains("api/pipelines/"));
    browser.run("document.querySelector('#overview input').focus()");
    browser.type("ANALY");
    assertThat(browser.texts(names)).containsExactly("analytics");
    browser.run("document.querySelector('.pipeline:not([hidden]) summary').click()");
    sees("Changes per second");

    browser.run("document.querySelector('#overview input').focus()");
    browser.type("x");
    sees("No pipeline has “ANALYx” in its name.");
  }

  @ParameterizedTest
  @CsvSource({"390, 664, 2", "390, 664, 5", "1280, 600, 2", "1280, 600, 5"})
  void theFirstScreenHasEveryPipelineEvenIfAllAreInTrouble(int width, int height, int count) {
    pipelines.clear();
    for (int i = 0; i < count; i++) {
      ShownPipeline one = new ShownPipeline("orders_to_the_warehouse_in_europe_" + i);
      one.state = failed("a long reason ".repeat(30));
      pipelines.add(one);
    }
    postgresAnswers = false;
    browser.resize(width, height);
    browser.open(listener.url());
    sees(count + " failed");

    await().untilAsserted(() -> assertThat(shown("#outage, #worst")).hasSize(2));
    for (String part : List.of(".name", ".verdict", ".rate", ".lag")) {
      assertThat(onScreen(".pipeline " + part)).as(part).hasSize(count);
    }
  }

  @Test
  void aReloadKeepsWhatTheUserHasOpenedOrClosed() {
    browser.open(listener.url());
    sees("New snapshot");
    assertThat(shown(".rate, .lag")).as("an open pipeline keeps its line").hasSize(2);
    browser.run("document.querySelector('.pipeline summary').click()");
    await().until(() -> browser.run("document.querySelector('.body') === null").asBoolean());
    browser.open(listener.url());
    sees("shop");
    assertThat(shown(".pipeline[open]")).isEmpty();

    pipelines.add(other);
    sees("2 pipelines");
    browser.run(
        "[...document.querySelectorAll('h2 .name')].find(it => it.innerText === 'analytics').click()");
    sees("New snapshot");
    browser.open(listener.url());
    sees("2 pipelines");
    assertThat(shown(".pipeline[open] h2 .name")).containsExactly("analytics");
  }

  @Test
  void aSelectionSurvivesUpdates() {
    browser.open(listener.url());
    sees("shop");
    browser.run("getSelection().selectAllChildren(document.querySelector('.route'))");
    shop.letters.add(letter("1", "{}"));
    sees("Dead letters: 1");
    assertThat(browser.run("getSelection().toString()").asString()).contains("→ stdout");
  }

  @Test
  void fitsANarrowScreenAndHasNoSeriousAccessibilityProblem() throws Exception {
    shop.letters.add(letter("7".repeat(200), "{}"));
    shop.copy = collections(20);
    shop.audit = auditWithADifference();
    other.state = new PipelineState.Stopped(Failure.fatal("MR-TEST", "no more").failure());
    other.recorder().became(other.state);
    shop.views = List.of(viewWithoutIndex());
    shop.missingValues =
        Map.of(
            new Namespace("shop", "orders"),
            Map.of(
                MissingField.of("z".repeat(200)),
                5L,
                MissingField.of("a"),
                6L,
                MissingField.of("b"),
                7L));
    verifications.result =
        new VerificationInfo(
            "done",
            "1 row differs",
            1,
            false,
            List.of(new VerificationInfo.Collection("shop.orders", 0, 1, 0)),
            0,
            List.of(new VerificationInfo.Row("shop.orders", Optional.of("7".repeat(100)), "extra")),
            0,
            false);
    shop.verifyFindsARow();
    verifications.start(shop.config());
    openWithToken();
    pipelines.add(other);
    sees("2 pipelines");
    sees("Dead letters: 1");
    browser.click("Dead letters: 1");
    sees("total_positive");
    browser.run("document.querySelectorAll('details').forEach(d => d.open = true)");
    sees("tenant_3");
    sees("--retype");
    sees("Errors and restarts");
    pipelines.add(new ShownPipeline("closed"));
    sees("3 pipelines");
    try (InputStream axe = PageLayoutCases.class.getResourceAsStream("/axe.min.js")) {
      browser.run(
          new String(Objects.requireNonNull(axe).readAllBytes(), StandardCharsets.UTF_8) + "; 1");
    }
    assertAccessible();
    shop.answers = new CompletableFuture<>();
    sees("This instance does not respond");
    assertAccessible();
    browser.run(PREFER_DARK);
    assertAccessible();
    shop.answers.complete(null);
    seesNo("This instance does not respond");
    assertAccessible();
    browser.resize(360, 664);
    await().until(() -> browser.run("document.documentElement.scrollWidth").asInt() <= 360);
  }

  private void assertAccessible() {
    assertThat(
            browser.texts(
                """
                axe.run({ preload: false }).then(found => found.violations
                  .filter(v => v.impact === "serious" || v.impact === "critical")
                  .map(v => v.id + ": " + v.nodes.map(n => n.html).slice(0, 3)))
                """))
        .isEmpty();
  }
}
