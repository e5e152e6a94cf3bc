package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.lab.Lab;
import dev.millrace.testing.SystemTest;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An idle pipeline leaves the server alone, which may end its sessions meanwhile. */
@SystemTest
class SleepingServerTest extends ConstraintFixture {
  private final String url = Lab.postgres().uri() + "?application_name=" + schema.name();

  private void endSessions() {
    String sessions = "FROM pg_stat_activity WHERE application_name = '" + schema.name() + "'";
    await().until(() -> lines("SELECT pg_terminate_backend(pid) " + sessions).isEmpty());
  }

  @Test
  void checksTheLastRowsOnceAndContinuesOnNewSessions() {
    PostgresTarget target = connect(url, "{}");
    try (CheckpointStore store = target.parts().positions().orElseThrow().open("orders");
        PostgresPing ping = new PostgresPing(target, 30)) {
      assertThat(store.hasCostlySaves()).isTrue();
      assertThat(store.read()).isPresent();
      assertThat(ping.answers()).isTrue();
      deliver(put("a", 1, 1));
      endSessions();

      await().until(sink::needsParcel);
      deliver();
      assertThat(sink.needsParcel()).isFalse();
      deliver(put("a", 2, 2));

      assertThat(rows("a")).containsExactly("1>1", "2>2");
      assertThat(store.isOwnerConnected()).contains(true);
      assertThat(ping.answers()).isTrue();
    }
  }

  @Test
  void showsOtherProcessesThatAnIdlePipelineRuns() {
    PostgresTarget target = connect(url, "{}");
    try (CheckpointStore store = target.parts().positions().orElseThrow().open("orders");
        CheckpointStore other = target.parts().positions().orElseThrow().open("other")) {
      assertThat(store.isOwnerConnected()).contains(true);
      assertThat(other.isOwnerConnected()).isNotEqualTo(Optional.of(true));
      sink.close();
      await().until(() -> !store.isOwnerConnected().orElse(false));
    }
  }
}
