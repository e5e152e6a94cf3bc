package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Scenario;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.settings.Secret;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.nats.NatsLogin;
import dev.millrace.targets.nats.NatsTarget;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Assembles pipelines with the program's default limits. */
public final class Plans {
  /** A separate database, so that no contender reads another's positions as changes. */
  private static final String STATE_DATABASE = "bench_state";

  private static final String POSITIONS = "cs_resume_tokens";

  private Plans() {}

  static Supervisor supervisor(PipelinePlan plan) {
    return new Supervisor(plan, new SoloLeadership(), new Owner("bench", ""));
  }

  static PipelinePlan plan(
      Scenario scenario,
      SinkOpener sink,
      Supplier<CheckpointStore> store,
      StartFrom from,
      CopyPlan copy) {
    FullDocument documents =
        scenario.lookup() || scenario.isCopy() ? FullDocument.LOOKUP : FullDocument.DELTA;
    SourceOpener source =
        new MongoSourceOpener(source(scenario.mongoUri(), scenario.database(), documents));
    return plan(scenario.stream(), source, sink, store, from, copy);
  }

  static PipelinePlan plan(
      String name,
      SourceOpener source,
      SinkOpener sink,
      Supplier<CheckpointStore> store,
      StartFrom from,
      CopyPlan copy) {
    return new PipelinePlan(
        name,
        source,
        sink,
        store,
        from,
        EnumSet.allOf(Operation.class),
        32L << 20,
        16L << 20,
        Duration.ofMillis(300),
        Duration.ofSeconds(10),
        copy);
  }

  public static MongoSourceOptions source(String uri, String database, FullDocument fullDocument) {
    return source(
        uri,
        new Scope(database, List.of(), Set.of(new Namespace(database, POSITIONS))),
        fullDocument);
  }

  static MongoSourceOptions source(String uri, Scope scope, FullDocument fullDocument) {
    return new MongoSourceOptions(
        uri,
        scope,
        Subset.ALL,
        EnumSet.of(Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.DELETE),
        fullDocument,
        PreImage.OFF,
        0);
  }

  static Supplier<CheckpointStore> mongoStore(Scenario scenario) {
    return () ->
        new MongoCheckpointStore(
            scenario.mongoUri(), new Namespace(STATE_DATABASE, POSITIONS), scenario.stream());
  }

  static SinkOpener jetStream(Scenario scenario) {
    NatsTarget config =
        new NatsTarget(
            List.of(new Secret(scenario.sinkUrl())),
            scenario.stream(),
            new NatsLogin.None(),
            Optional.empty(),
            false,
            JsonMode.RELAXED,
            1);
    return SinkOpener.of(config);
  }
}
