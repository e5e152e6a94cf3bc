package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.Origin;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.wiring.Wiring;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.Document;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot that is wrong on purpose deletes nothing, and a right one then repairs the table. */
@NeedsServers
@GuardsData
class WrongSnapshotTest extends CopyFixture {
  private static final String NAMES = "SELECT name FROM users ORDER BY id";

  enum Bug {
    NONE,
    READS_NO_DOCUMENTS,
    LISTS_NO_USERS
  }

  private volatile Bug bug = Bug.NONE;

  /** Hides documents from the snapshot, but not from lookups by id. */
  private Object distort(String method, Object result) {
    if (bug == Bug.LISTS_NO_USERS && result instanceof Listing listing) {
      Map<Namespace, Entry> others = new HashMap<>(listing.collections());
      others.remove(new Namespace(database, "users"));
      return new Listing(others, listing.time());
    }
    if (bug != Bug.READS_NO_DOCUMENTS || !method.startsWith("read")) {
      return result;
    }
    return switch (result) {
      case Outcome.Rows rows -> new Outcome.Rows(List.of(), 0, null, true, rows.readAt(), 0);
      case List<?> outcomes -> outcomes.stream().map(it -> distort(method, it)).toList();
      default -> result;
    };
  }

  private SourceOpener distorting(SourceOpener real) {
    return new SourceOpener() {
      @Override
      public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
        return real.open(checkpoint, first, edits);
      }

      @Override
      public CopySource copying(CopyState.Edits edits) {
        CopySource reader = real.copying(edits);
        return (CopySource)
            Proxy.newProxyInstance(
                CopySource.class.getClassLoader(),
                new Class<?>[] {CopySource.class},
                (proxy, method, arguments) -> {
                  try {
                    return distort(method.getName(), method.invoke(reader, arguments));
                  } catch (InvocationTargetException e) {
                    throw e.getTargetException();
                  }
                });
      }

      @Override
      public Origin origin(CopyState.Edits edits) {
        return real.origin(edits);
      }
    };
  }

  private Supervisor pipeline(String scan) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("pipeline.yaml"),
            """
            pipelines:
              - name: shop
                source: {uri: '%s', scan: %s}
                sink: {type: sqlite, file: '%s'}
            """
                .formatted(uri, scan, target));
    MillraceConfig config = ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config();
    PipelinePlan it = new Wiring(config).plan(config.pipelines().getFirst());
    PipelinePlan plan =
        new PipelinePlan(
            it.name(),
            distorting(it.source()),
            it.sink(),
            it.store(),
            it.startFrom(),
            it.operations(),
            it.readAheadBytes(),
            it.transactionBytes(),
            it.saveEvery(),
            it.stopWithin(),
            it.copy());
    return new Supervisor(plan, new SoloLeadership(), new Owner("test", ""));
  }

  private static void awaitSnapshots(Supervisor pipeline) {
    await()
        .until(
            pipeline::copy,
            it ->
                !it.collections().isEmpty()
                    && it.collections().stream().noneMatch(each -> each.status().isPending())
                    && it.suspended().isEmpty());
  }

  /** On an idle server no document can have changed, so a second snapshot finds no row stale. */
  private void advanceTime() {
    source.getCollection("orders").insertOne(document(101, "first"));
    source.getCollection("orders").insertOne(document(102, "second"));
    source.getCollection("orders").insertOne(document(103, "third"));
    await().untilAsserted(() -> assertThat(sql("SELECT id FROM orders")).contains("103"));
  }

  @ParameterizedTest
  @CsvSource({"never, READS_NO_DOCUMENTS", "never, LISTS_NO_USERS", "always, LISTS_NO_USERS"})
  void keepsTheRowsThatMongoDbStillHas(String scan, Bug wrong) throws Exception {
    source.getCollection("users").insertOne(document(10, "Bob"));
    try (Supervisor pipeline = pipeline(scan)) {
      pipeline.start();
      awaitSnapshots(pipeline);
      List<String> rows = sql(NAMES);

      if (scan.equals("never")) {
        advanceTime();
      }
      bug = wrong;
      pipeline.request(new CopyRequest.Again(List.of("users"), false)).get();
      await()
          .untilAsserted(() ->
              assertThat(pipeline.copy().collections())
                  .extracting(CopyView.Collection::reason)
                  .anyMatch(it -> it.root().is(Reason.Kind.SWEEP_REFUSED)));

      assertThat(sql(NAMES)).hasSize(3).isEqualTo(rows);
      assertThat(pipeline.copy().commit().consistent()).isFalse();

      bug = Bug.NONE;
      source.getCollection("users").deleteMany(new Document("name", "Bob"));
      pipeline.request(new CopyRequest.Again(List.of("users"), false)).get();
      await().untilAsserted(() -> assertThat(sql(NAMES)).containsExactly("Ada", "Linus"));
      awaitSnapshots(pipeline);
    }
  }
}
