package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableUpgrade;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.SnapshotMarkers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A sink on a REST catalog, and short ways to feed it. */
abstract class LakeFixture {
  static final Namespace ORDERS = new Namespace("shop", "orders");
  static final Namespace ITEMS = new Namespace("shop", "items");

  final Changes source = new Changes();
  @TempDir Path folder;
  RestServer rest;
  TestLake lake;
  CommittingSink sink;
  Term term = Term.NONE;
  CopyState snapshots = CopyStates.copied(ORDERS, ITEMS);

  @BeforeEach
  final void create() throws Exception {
    rest = TestLake.restServer(folder);
    lake = new TestLake(folder, rest);
  }

  @AfterEach
  final void close() throws IOException {
    lake.close();
    rest.close();
  }

  /** Ends the last sink without a commit, and starts another in the next term. */
  final Optional<Checkpoint> start(String settings) {
    return start(lake.open(settings));
  }

  final Optional<Checkpoint> start(CommittingSink next) {
    if (sink != null) {
      sink.close();
    }
    sink = next;
    term = term.next();
    return sink.fence(term, Optional.empty());
  }

  final void startWithPrivateField(String path) {
    start(lake.open(withPrivateField(path)));
  }

  final IcebergTarget withPrivateField(String path) {

    IcebergTarget target = lake.target("commit_interval: 1h");
    DeclaredTypes masked =
        new DeclaredTypes() {
          @Override
          public Map<String, ColumnType> of(Namespace namespace) {
            return Map.of();
          }

          @Override
          public List<String> privatePaths(Namespace namespace) {
            return List.of(path);
          }
        };
    return new IcebergTarget(target.catalog(), target.lake(), target.tables().with(masked));
  }

  /** Stops the sink, and runs {@code tables upgrade}. */
  final void upgrade(String settings) {
    upgrade(
        lake.target(settings).parts().upgrades().orElseThrow().open(TestLake.PIPELINE, Map.of()));
  }

  final void upgrade(TableUpgrade upgrade) {
    sink.close();
    term = term.next();
    try (upgrade) {
      for (TableUpgrade.Part part : upgrade.left()) {
        upgrade.step(term, part);
        assertThat(upgrade.step(term, part)).isZero();
      }
      upgrade.complete(term);
      assertThat(upgrade.left()).isEmpty();
    }
  }

  final Checkpoint commit(Change... changes) {
    return send(sink, changes);
  }

  final void maintainAfter(Duration time) {
    lake.advance(time);
    sink.sink().maintain();
    // Its turn comes after the maintenance, and it reports an error of that.
    sink.parts().collections();
  }

  /** Without a commit. */
  final void write(Change... changes) {
    send(sink.sink(), changes);
  }

  private Checkpoint send(Sink to, Change... changes) {
    Parcel batch = to.newParcel();
    List.of(changes).forEach(batch::add);
    return batch.send(source.checkpoint(term).with(snapshots)).await();
  }

  final Change put(Namespace collection, int id, String value) {
    return source.replace(
        collection,
        new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString(value)));
  }

  final Change put(String order) {
    return source.replace(ORDERS, BsonDocument.parse(order));
  }

  final Change[] orders(int count, String value) {
    return IntStream.range(0, count).mapToObj(id -> put(ORDERS, id, value)).toArray(Change[]::new);
  }

  final Change delete(int id) {
    return source.delete(ORDERS, new BsonInt32(id));
  }

  final void snapshot(String... orders) {
    source.highWater();
    Generation generation = source.generation();
    commit(SnapshotMarkers.reset(ORDERS, generation));
    commit(
        Stream.of(orders)
            .map(it -> source.read(ORDERS, BsonDocument.parse(it), generation))
            .toArray(Change[]::new));
    commit(SnapshotMarkers.swept(ORDERS, generation));
    assertThat(sink.parts().suspended()).isEmpty();
  }
}
