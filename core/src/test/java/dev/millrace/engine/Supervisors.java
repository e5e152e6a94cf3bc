package dev.millrace.engine;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.testing.Hooks;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;

/** Creates and starts supervisors for the tests of other packages. */
public final class Supervisors {
  private Supervisors() {}

  /** Returns when the first attempt to start has succeeded or failed, or waits at a gate. */
  public static void start(Supervisor supervisor, Hooks hooks) {
    supervisor.start();
    Awaitility.await("the start")
        .pollInterval(Duration.ofMillis(5))
        .until(() -> supervisor.begun().isDone() || hooks.isHolding());
  }

  /** Returns a supervisor whose watchdog has this clock. */
  public static Supervisor withClock(PipelinePlan plan, LongSupplier nanoClock) {
    return new Supervisor(
        plan, new SoloLeadership(), new Owner("test", ""), new PipelineMetrics(), nanoClock);
  }
}
