package dev.millrace.engine.pipeline;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Landmark;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.owner.Claim;
import dev.millrace.owner.MemoryOwners;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Run;
import dev.millrace.owner.Writer;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.EmptinessCheck;
import dev.millrace.sink.parts.Exclusivity;
import dev.millrace.sink.parts.Owning;
import dev.millrace.sink.parts.Seizing;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.Overwrite;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.SourceTraits;
import dev.millrace.source.StartFrom;
import dev.millrace.source.parts.RestoreCheck;
import dev.millrace.source.parts.SourceParts;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import dev.millrace.testing.Patience;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * The order of a start's requests decides what a kill or a second pipeline finds in between. The
 * expected requests have one line for each phase.
 */
class PipelineStartTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final UUID ORDERS_UUID = UUID.randomUUID();
  private static final CopyPlan SNAPSHOTS =
      new CopyPlan(CopyPlan.Snapshot.INITIAL, 1, 0, true, CopyPlan.HistoryLost.RESNAPSHOT);
  private static final CopyPlan OVERWRITING = SNAPSHOTS.with(new Overwrite(Set.of(), true));

  /** The methods that reach a server, or prepare the sink for that. */
  private static final Set<String> REQUESTS =
      Set.of(
          ("connect open copying landmark list now begin resume save refuseOtherPipeline"
                  + " fence collections writtenCollections areEmpty seize guardWith read register"
                  + " replace")
              .split(" "));

  private final List<String> requests = new ArrayList<>();
  private final Map<String, Writer> writers = new HashMap<>();
  private final Map<String, Claim> claims = new HashMap<>();
  private final Fakes.Store store = new Fakes.Store();
  private final LeadershipTerm term =
      new LeadershipTerm(
          new Owner("test", ""),
          SoloLeadership.LEAD,
          new SupervisorRequests(() -> {}),
          new StopWriter());

  private String scope = "shop/*";
  private Position opened = Fakes.position(0);

  @AfterEach
  void endRun() {
    term.run().close();
  }

  @Test
  void aFirstStartChecksForOtherPipelinesBeforeItsTermCanStopThem() {
    assertThat(start(SNAPSHOTS))
        .isEqualToNormalizingWhitespace(
            """
            source.connect sink.identify sink.refuseOtherPipeline store.read
            store.begin owners.read sink.fence
            sink.collections source.open source.copying
            owners.read owners.register owners.read
            stream.landmark store.save sink.guardWith
            """);
  }

  @Test
  void aRetryKeepsItsTermAndSavesNothingNew() {
    start(CopyPlan.none());

    assertThat(start(CopyPlan.none()))
        .isEqualToNormalizingWhitespace(
            """
            source.connect sink.identify store.resume sink.fence
            source.open
            owners.read owners.register owners.read
            sink.guardWith
            """);
  }

  @Test
  void overwriteTakesATableOnlyAfterItsSnapshotIsStored() {
    giveOrdersTo("trial");

    assertThat(start(OVERWRITING))
        .isEqualToNormalizingWhitespace(
            """
            source.connect sink.identify store.begin sink.fence
            sink.collections source.open source.copying
            owners.read owners.register owners.read source.copying reader.list
            source.copying reader.list reader.list sink.seize
            sink.writtenCollections sink.collections stream.landmark store.save owners.replace sink.guardWith
            """);
    assertThat(claims.get("shop.orders").includes("shop")).isTrue();
  }

  @Test
  void aRetryDoesNotOverwriteAgain() {
    start(OVERWRITING);
    giveOrdersTo("trial");

    assertThat(start(OVERWRITING)).doesNotContain("sink.seize", "owners.replace");
  }

  @Test
  void aNamesakeOfAnotherSourceIsRefusedBeforeTheFence() {
    giveOrdersTo("shop");

    assertThatThrownBy(() -> start(SNAPSHOTS)).hasMessageContaining("reads another MongoDB");
    assertThat(requests).doesNotContain("sink.fence", "store.save", "owners.register");
  }

  @Test
  void aChangedScopeAdvancesTheClusterTimeBeforeTheSave() {
    start(SNAPSHOTS);
    scope = "fe28 shop/*";

    assertThat(start(SNAPSHOTS))
        .isEqualToNormalizingWhitespace(
            """
            source.connect sink.identify store.resume sink.fence
            source.open source.copying
            owners.read owners.register owners.read
            reader.now stream.landmark store.save sink.guardWith
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "0123456789abcdef01234567, 0123456789abcdef01234567, true",
    "0123456789abcdef01234567, 0123456789abcdef01234568, false",
    "admin:1, admin:1, true",
    "rs0/user:a:1, rs0/user:a:1, true",
    "rs0/user:a:1, rs0, false",
    "rs0, rs0, false",
    "'', '', false"
  })
  void withoutALandmarkOnlyAUniqueIdProvesTheSameServer(
      String stored, String present, boolean proves) {
    Checkpoint checkpoint = Checkpoint.initial(Fakes.position(0), Term.NONE, stored, scope);
    StartFacts.History history =
        new StartFacts.History(
            Optional.of(checkpoint),
            Beginning.STORED,
            checkpoint.position(),
            present,
            scope,
            PrivateFingerprints.NONE,
            false);

    assertThat(history.provesSameServer()).isEqualTo(proves);
  }

  private void giveOrdersTo(String pipeline) {
    writers.put(
        pipeline, new Writer(pipeline, "admin:staging", "", RowRules.NONE, false, Run.UNKNOWN));
    claims.put(
        "shop.orders",
        new Claim(List.of(pipeline), ORDERS, UUID.randomUUID(), Claim.State.FOLLOWED));
  }

  /** The token of an event contains the shard key, which can be a private field. */
  @Test
  void logsThePositionWithoutTheKeyOfItsDocument() {
    String key = "616461406578616D706C652E636F6D";
    opened = Position.of("826553F100000000012B042C0100296E5A1004463C" + key + "0004");
    Logger logger = (Logger) LoggerFactory.getLogger(PipelineStart.class);
    Level usual = logger.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    try {
      start(SNAPSHOTS);
    } finally {
      logger.setLevel(usual);
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .noneMatch(it -> it.contains(key))
        .anyMatch(it -> it.contains("starting from position 826553F100000000012B0429296E1404 "));
  }

  /** Returns the requests of one start. */
  private String start(CopyPlan copy) {
    PipelinePlan plan =
        new PipelinePlan(
            "shop",
            opener(),
            SinkOpener.of(TargetTraits.USUAL, this::sink),
            () -> recording("store", CheckpointStore.class, store.open()),
            new StartFrom.Now(),
            EnumSet.allOf(Operation.class),
            1_000,
            1_000,
            Duration.ZERO,
            Patience.LIMIT,
            copy);
    requests.clear();
    try (ResourceStack resources = new ResourceStack()) {
      PipelineStart.open(plan, term, new MetricsRecorder(), Beginning.STORED, resources);
    }
    return String.join(" ", requests);
  }

  private SourceOpener opener() {
    Source stream =
        stub(
            "stream",
            Map.of(
                "opened",
                opened,
                "deployment",
                "admin:production",
                "scope",
                scope,
                "traits",
                SourceTraits.USUAL,
                "parts",
                SourceParts.NONE.withRestoreCheck(
                    recording("stream", RestoreCheck.class, _ -> Landmark.NOT_FOUND))),
            Source.class);
    CopySource.Listing listing =
        new CopySource.Listing(
            Map.of(ORDERS, new CopySource.Entry.Copyable(ORDERS_UUID, true, 1, 1)), 1);
    CopySource reader =
        stub("reader", Map.of("now", 1L, "follows", true, "list", listing), CopySource.class);
    return stub(
        "source",
        Map.of("open", stream, "copying", reader, "origin", Origin.UNKNOWN),
        SourceOpener.class);
  }

  /** No real sink has all three kinds of ownership. */
  private Sink sink(SinkContext context) {
    context.identity().ifPresent(_ -> requests.add("sink.identify"));
    OwnerStore owners =
        recording("owners", OwnerStore.class, new MemoryOwners("shop", writers, claims));
    Owning owning =
        stub(
            "sink",
            Map.of("owners", owners, "isReadableBeforeFence", true, "filledTables", Map.of()),
            Owning.class);
    SinkParts parts =
        SinkParts.NONE
            .withListing(recording("sink", CollectionListing.class, new Listing()))
            .withEmptinessCheck(recording("sink", EmptinessCheck.class, _ -> Map.of()))
            .withOwning(owning)
            .withExclusivity(recording("sink", Exclusivity.class, _ -> {}))
            .withSeizing(recording("sink", Seizing.class, (_, _) -> Set.of()));
    return stub(
        "sink",
        Map.of(
            "fence",
            store.saved.stream().reduce((earlier, later) -> later),
            "traits",
            SinkTraits.NONE.with(KEEPS_CHECKPOINT, MOVES_RENAMED),
            "parts",
            parts),
        Sink.class);
  }

  /** As in most targets, the written collections are all collections. */
  private final class Listing implements CollectionListing {
    @Override
    public Set<Namespace> collections() {
      return Set.of();
    }

    @Override
    public Set<Namespace> writtenCollections() {
      return recording("sink", CollectionListing.class, this).collections();
    }
  }

  private <T> T stub(String name, Map<String, Object> answers, Class<T> type) {
    InvocationHandler answering =
        (proxy, method, arguments) ->
            method.isDefault() && !answers.containsKey(method.getName())
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : answers.get(method.getName());
    return proxy(name, answering, type);
  }

  private <T> T recording(String name, Class<T> type, T real) {
    return proxy(name, (proxy, method, arguments) -> method.invoke(real, arguments), type);
  }

  private <T> T proxy(String name, InvocationHandler next, Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (REQUESTS.contains(method.getName())) {
                requests.add(name + "." + method.getName());
              }
              return next.invoke(proxy, method, arguments);
            }));
  }
}
