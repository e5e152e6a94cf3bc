package dev.millrace.engine;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.ha.SoloLeadership;
import java.util.function.LongSupplier;

/** Gives tests of other packages a supervisor whose watchdog has their clock. */
public final class Supervisors {
  private Supervisors() {}

  public static Supervisor withClock(PipelinePlan plan, LongSupplier nanoClock) {
    return new Supervisor(
        plan, new SoloLeadership(), new Owner("test", ""), new PipelineMetrics(), nanoClock);
  }
}
