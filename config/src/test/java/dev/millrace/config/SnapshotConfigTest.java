package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.settings.Secret;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Snapshot;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code snapshot}, {@code copy} and {@code on_history_lost} as they stand in the file. */
class SnapshotConfigTest extends ConfigFixture {
  @Test
  void takesAnInitialSnapshotByDefault() throws IOException {
    MillraceConfig config =
        valid(
            """
            http: {token: "${TOKEN}"}
            pipelines:
              - {name: a, source: {uri: "mongodb://h/a"}, sink: {type: stdout}}
              - name: b
                source: {uri: "mongodb://h/b"}
                sink: {type: stdout}
                snapshot: only
                copy: {parallelism: 64, prefetch: 1MiB}
                commit_points: false
                on_history_lost: fail
              - {name: c, source: {uri: "mongodb://h/c"}, sink: {type: stdout}, snapshot: never}
            """,
            Map.of("TOKEN", "hunter2", "HTTP_TOKEN", "other"));

    assertThat(config.pipelines())
        .extracting(PipelineConfig::copy)
        .containsExactly(
            new CopyPlan(
                Snapshot.INITIAL, 4, 32 << 20, true, HistoryLost.RESNAPSHOT_UNLESS_RESTORED),
            new CopyPlan(Snapshot.ONLY, 64, 1 << 20, false, HistoryLost.FAIL),
            new CopyPlan(Snapshot.NEVER, 4, 32 << 20, true, HistoryLost.FAIL));
    assertThat(config.http().token()).contains(new Secret("hunter2"));
    assertThat(config.toString()).doesNotContain("hunter2");
  }

  @Test
  void reportsErrorsInSnapshotSettings() throws IOException {
    List<ConfigProblem> faults =
        faults(
            """
            http: {token: "hunter2 x"}
            pipelines:
              - name: a
                source: {uri: "mongodb://h/a"}
                sink: {type: stdout}
                snapshot: never
                copy: {parallelism: 65, prefetch: many, reader: 1}
                commit_points: sometimes
                on_history_lost: resnapshot
              - {name: b, source: {uri: "mongodb://h/b"}, sink: {type: stdout}, snapshot: always}
            """);

    assertThat(faults)
        .extracting(ConfigProblem::key)
        .containsExactlyInAnyOrder(
            "http.token",
            "pipelines[0].on_history_lost",
            "pipelines[0].copy.parallelism",
            "pipelines[0].copy.prefetch",
            "pipelines[0].copy.reader",
            "pipelines[0].commit_points",
            "pipelines[1].snapshot");
    assertThat(faults.toString())
        .contains("found resnapshot together with snapshot: never; expected fail")
        .doesNotContain("hunter2");
  }
}
