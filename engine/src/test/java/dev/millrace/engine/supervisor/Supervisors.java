package dev.millrace.engine.supervisor;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.pipeline.IdleTimes;
import dev.millrace.engine.pipeline.MetricsRecorder;
import dev.millrace.ha.Leadership;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.testing.Hooks;
import dev.millrace.testing.Patience;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;

/** Creates and starts supervisors for the tests of other packages. */
public final class Supervisors {
  /** With these, a stalled machine causes neither lag nor a further save. */
  public static final IdleTimes PATIENT = new IdleTimes(Patience.LIMIT, Patience.LIMIT);

  private Supervisors() {}

  public static Supervisor of(PipelinePlan plan, IdleTimes times) {
    PipelineMetrics metrics =
        new PipelineMetrics(new MetricsRecorder(InstantSource.system(), times));
    return new Supervisor(
        plan, new SoloLeadership(), new Owner("test", ""), metrics, System::nanoTime);
  }

  public static PipelinePlan withStopWithin(PipelinePlan plan, Duration limit) {
    return new PipelinePlan(
        plan.name(),
        plan.source(),
        plan.sink(),
        plan.store(),
        plan.startFrom(),
        plan.operations(),
        plan.readAheadBytes(),
        plan.transactionBytes(),
        plan.saveEvery(),
        limit,
        plan.copy(),
        plan.memory(),
        plan.settings(),
        plan.gather(),
        plan.holds());
  }

  /** Returns when the first attempt to start has succeeded or failed, or waits at a gate. */
  public static void start(Supervisor supervisor, Hooks hooks) {
    supervisor.start();
    Awaitility.await("the start")
        .pollInterval(Duration.ofMillis(5))
        .until(() -> supervisor.begun().isDone() || hooks.isHolding());
  }

  /** Returns a supervisor whose watchdog has this clock. */
  public static Supervisor withClock(PipelinePlan plan, LongSupplier nanoClock) {
    return withClock(plan, new SoloLeadership(), nanoClock);
  }

  public static Supervisor withClock(
      PipelinePlan plan, Leadership leadership, LongSupplier nanoClock) {
    return new Supervisor(
        plan, leadership, new Owner("test", ""), new PipelineMetrics(), nanoClock);
  }
}
