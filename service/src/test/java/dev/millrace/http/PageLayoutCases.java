package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.engine.PipelineState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The page stays usable with many pipelines, during updates and on small screens. */
abstract class PageLayoutCases extends PageFixture {
  PageLayoutCases(Browser browser) {
    super(browser);
  }

  @Test
  void manyPipelinesAreAListWithTroubleFirst() {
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
        Map.of(new Namespace("shop", "orders"), Map.of("z".repeat(200), 5L, "a", 6L, "b", 7L));
    openWithToken();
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
    for (boolean dark : new boolean[] {false, true}) {
      browser.dark(dark);
      assertThat(
              browser.texts(
                  """
                  axe.run({ preload: false }).then(found => found.violations
                    .filter(v => v.impact === "serious" || v.impact === "critical")
                    .map(v => v.id + ": " + v.nodes.map(n => n.html).slice(0, 3)))
                  """))
          .isEmpty();
    }
    browser.width(360);
    await().until(() -> browser.run("document.documentElement.scrollWidth").asInt() == 360);
  }
}
