package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Alerts and dashboard use metrics that exist, and each alert has tests. */
class MonitoringTest {
  private static final Pattern METRIC = Pattern.compile("\\bmillrace_[a-z_]+[a-z]\\b");
  private static final Path FOLDER = Repository.root().resolve("package/monitoring");

  private static Set<String> metrics(String text) {
    return new TreeSet<>(METRIC.matcher(text).results().map(MatchResult::group).toList());
  }

  @Test
  void eachAlertIsTestedFiringAndSilent() {
    YAMLMapper yaml = new YAMLMapper();
    List<String> alerts = yaml.readTree(FOLDER.resolve("alerts.yml")).findValuesAsString("alert");
    Set<String> firing = new TreeSet<>();
    Set<String> silent = new TreeSet<>();
    for (JsonNode check :
        yaml.readTree(FOLDER.resolveSibling("monitoring-test.yml")).findParents("alertname")) {
      (check.path("exp_alerts").isEmpty() ? silent : firing).add(check.get("alertname").asString());
    }
    assertThat(firing).as("firing").isNotEmpty().hasSameElementsAs(alerts);
    assertThat(silent).as("silent").hasSameElementsAs(alerts);
  }

  @Test
  void theManualListsEachAlertWithItsSeverity() {
    String manual = Repository.read(Repository.root().resolve("docs/reference/http.md"));
    assertThat(new YAMLMapper().readTree(FOLDER.resolve("alerts.yml")).findParents("alert"))
        .isNotEmpty()
        .allSatisfy(rule ->
            assertThat(manual)
                .contains(
                    "| `%s` | %s |"
                        .formatted(
                            rule.get("alert").asString(), rule.at("/labels/severity").asString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "dashboard.json"})
  void namesOnlyMetricsThatTheManualLists(String file) {
    String manual = Repository.read(Repository.root().resolve("docs/reference/http.md"));
    assertThat(metrics(Repository.read(FOLDER.resolve(file))))
        .isNotEmpty()
        .isSubsetOf(metrics(manual.substring(manual.indexOf("## Metrics"))));
  }
}
