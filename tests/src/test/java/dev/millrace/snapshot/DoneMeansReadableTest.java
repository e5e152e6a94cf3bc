package dev.millrace.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CopyView;
import dev.millrace.harness.OnTableAndLog;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Moment;
import dev.millrace.testing.Origin;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Scripts wait until a snapshot is done, and then read the target. */
@GuardsData
class DoneMeansReadableTest extends Scenario {
  @OnTableAndLog
  void aSnapshotIsDoneOnlyAfterTheTargetHasConfirmedItsRows(Pipe.Target target) throws Exception {
    Origin origin = origin().fill("a", 0, 200);
    Pipe pipe = pipe(target).readers(1);
    pipe.hooks.rowsPerChunk(50);
    Set<String> early = new ConcurrentSkipListSet<>();
    pipe.hooks.watch(
        Point.AFTER_ACK,
        moment -> {
          if (Moment.with(Change.Read.class).test(moment) && pipe.status("a") == Status.DONE) {
            early.add("done");
          }
          if (Moment.with(Change.Read.class).test(moment) && copied(pipe) == 200) {
            early.add("200 rows");
          }
        });
    pipe.start().awaitCommit(origin.time());
    assertThat(early).isEmpty();
    assertThat(pipe.status("a")).isEqualTo(Status.DONE);
    assertThat(copied(pipe)).isEqualTo(200);
    assertThat(pipe.judge().documents()).isEqualTo(200);
  }

  private static long copied(Pipe pipe) {
    return pipe.supervisor().copy().collections().stream()
        .mapToLong(CopyView.Collection::copied)
        .sum();
  }
}
