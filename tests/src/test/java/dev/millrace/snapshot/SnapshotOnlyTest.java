package dev.millrace.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.PipelineState;
import dev.millrace.harness.OnTableAndLog;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.PublishedPoints;
import dev.millrace.harness.Scenario;
import dev.millrace.model.Change;
import dev.millrace.source.CopyPlan;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;

/** A pipeline that copies and then ends. */
@GuardsData
class SnapshotOnlyTest extends Scenario {
  @OnTableAndLog
  @DisplayName("snapshot: only ends the pipeline after the snapshot, with a commit point")
  void endsAfterTheSnapshot(Pipe.Target target) throws Exception {
    origin().fill("a", 0, 500).fill("b", 0, 20);
    Pipe pipe = pipe(target).snapshot(CopyPlan.Snapshot.ONLY);
    pipe.start();
    assertThat(pipe.supervisor().end().get(Patience.SECONDS, TimeUnit.SECONDS))
        .isInstanceOf(PipelineState.Ended.class);
    assertThat(pipe.stored().orElseThrow().copy().consistent()).isTrue();
    assertThat(PublishedPoints.of(pipe)).isEqualTo(1);
    assertThat(pipe.judge().documents()).isEqualTo(520);

    pipe.start();
    assertThat(pipe.supervisor().end().get(Patience.SECONDS, TimeUnit.SECONDS))
        .isInstanceOf(PipelineState.Ended.class);
    assertThat(pipe.delivered(Change.Read.class, "a")).isEqualTo(500);
  }
}
