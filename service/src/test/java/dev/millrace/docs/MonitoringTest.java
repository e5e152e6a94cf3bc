package dev.millrace.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Alerts and dashboard use metrics that exist. */
class MonitoringTest {
  private static final Pattern METRIC = Pattern.compile("\\bmillrace_[a-z_]+[a-z]\\b");
  private static final Path FOLDER = Repository.root().resolve("package/monitoring");

  private static Set<String> metrics(String text) {
    return new TreeSet<>(METRIC.matcher(text).results().map(MatchResult::group).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "dashboard.json"})
  void namesOnlyMetricsThatTheManualLists(String file) {
    String manual = Repository.read(Repository.root().resolve("docs/HTTP.md"));
    assertThat(metrics(Repository.read(FOLDER.resolve(file))))
        .isNotEmpty()
        .isSubsetOf(metrics(manual.substring(manual.indexOf("## Metrics"))));
  }
}
