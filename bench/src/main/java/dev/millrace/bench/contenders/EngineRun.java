package dev.millrace.bench.contenders;

import dev.millrace.bench.process.Jvm;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.StartFrom;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Reads a stream with Millrace's engine, with the program's supervisor, threads and read-ahead. */
public final class EngineRun implements Contender {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Function<Scenario, SinkOpener> sink;
  private final boolean storeInMongo;

  private EngineRun(Function<Scenario, SinkOpener> sink, boolean storeInMongo) {
    this.sink = sink;
    this.storeInMongo = storeInMongo;
  }

  static EngineRun toNull() {
    return new EngineRun(scenario -> SinkOpener.of(TargetTraits.USUAL, _ -> new NullSink()), false);
  }

  static EngineRun toJson() {
    return new EngineRun(
        scenario -> SinkOpener.of(TargetTraits.USUAL, _ -> NullSink.convertingToJson()), false);
  }

  static EngineRun to(Function<Scenario, SinkOpener> sink) {
    return new EngineRun(sink, true);
  }

  @Override
  public List<String> jvmOptions() {
    return Jvm.OPTIONS_OF_MILLRACE;
  }

  @Override
  public void run(Scenario scenario) {
    try (Supervisor supervisor = supervisor(scenario)) {
      supervisor.start();
      while (supervisor.metrics().events() < scenario.events()) {
        LockSupport.parkNanos(POLL_NANOS);
        if (supervisor.end().isDone()) {
          throw stopped(supervisor.state());
        }
      }
      if (supervisor.metrics().restarts() > 0) {
        throw new IllegalStateException("the pipeline had to start again; not a fair run");
      }
    }
  }

  /** Runs until the process is killed. */
  public void serve(Scenario scenario) {
    Supervisor supervisor = supervisor(scenario);
    supervisor.start();
    throw stopped(supervisor.end().join());
  }

  private Supervisor supervisor(Scenario scenario) {
    return Plans.supervisor(
        Plans.plan(
            scenario,
            sink.apply(scenario),
            storeInMongo ? Plans.mongoStore(scenario) : MemoryStore::new,
            new StartFrom.At(scenario.from()),
            CopyPlan.none()));
  }

  private static IllegalStateException stopped(PipelineState state) {
    return new IllegalStateException("the pipeline stopped: " + state.detail());
  }
}
