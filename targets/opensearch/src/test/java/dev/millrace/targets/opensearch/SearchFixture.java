package dev.millrace.targets.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.lab.PlainValue;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableView;
import dev.millrace.targets.Rebuild;
import dev.millrace.targets.SinkContext;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.SnapshotMarkers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;

/** A sink on a real server, and the changes of a collection {@code orders}. */
abstract class SearchFixture {
  static final Namespace ORDERS = new Namespace("shop", "orders");
  static final Term TERM = new Term(1);

  @AutoClose final LiveSearch live;
  final Product product;
  final Changes source = new Changes();
  final List<RawValue> sample = new ArrayList<>();
  final DeclaredTypes types =
      new DeclaredTypes() {
        @Override
        public Map<String, ColumnType> of(Namespace namespace) {
          return Map.of();
        }

        @Override
        public List<RawValue> sample(Namespace namespace) {
          return sample;
        }

        @Override
        public Set<String> geoPaths(Namespace namespace) {
          return Set.of("place");
        }
      };
  private final List<Sink> opened = new ArrayList<>();
  SearchTarget target;
  Sink sink;

  SearchFixture(Product product) {
    this.product = product;
    live = new LiveSearch(product);
    target = live.target();
  }

  @AfterEach
  void closeSinks() {
    opened.forEach(Sink::close);
  }

  void setNative(boolean isNative) {
    target =
        new SearchTarget(
            target.cluster(), target.names(), target.ids(), target.tables(), Optional.of(isNative));
  }

  void unsetNative() {
    target = new SearchTarget(target.cluster(), target.names(), target.ids(), target.tables());
  }

  /** Rebuilds the index without a file, and returns the changes that the command prints. */
  List<String> rebuild(boolean isFresh, String... documents) {
    try (Rebuild rebuild = target.parts().rebuilds().orElseThrow().open("test", ORDERS)) {
      String next = rebuild.begin(Optional.empty(), isFresh);
      snapshot(documents);
      assertThat(rebuild.poll(next)).isEqualTo(new Rebuild.State.Complete());
      return rebuild.changes(next);
    }
  }

  /** Opens a further sink, as a restart does. */
  Optional<Checkpoint> start(Optional<Checkpoint> stored) {
    sink = target.open(SinkContext.of("test").withTypes(types));
    opened.add(sink);
    return sink.fence(TERM, stored);
  }

  Checkpoint deliver(Change... changes) {
    if (sink == null) {
      start(Optional.empty());
    }
    Parcel batch = sink.newParcel();
    Stream.of(changes).forEach(batch::add);
    return batch.send(source.checkpoint(TERM).with(CopyStates.copied(ORDERS))).await();
  }

  Checkpoint insert(String... documents) {
    return deliver(
        Stream.of(documents)
            .map(it -> source.insert(ORDERS, BsonDocument.parse(it)))
            .toArray(Change[]::new));
  }

  Generation beginSnapshot() {
    source.highWater();
    Generation generation = source.generation();
    deliver(SnapshotMarkers.reset(ORDERS, generation));
    return generation;
  }

  void read(Generation generation, String... documents) {
    deliver(
        Stream.of(documents)
            .map(it -> source.read(ORDERS, BsonDocument.parse(it), generation))
            .toArray(Change[]::new));
  }

  void snapshot(String... documents) {
    Generation generation = beginSnapshot();
    read(generation, documents);
    deliver(SnapshotMarkers.swept(ORDERS, generation));
  }

  /** The fields that Millrace names, with their numbers of documents. */
  Map<String, Long> named() {
    try (TableView view = target.parts().tables().orElseThrow().open("test")) {
      return MissingValues.byField(view.countMissingValues(ORDERS).orElseThrow());
    }
  }

  /** The documents that {@code verify} would report, by their keys. */
  Set<String> differing(Collection<BsonDocument> documents) {
    try (TableView view = target.parts().tables().orElseThrow().open("test")) {
      Map<String, BsonDocument> expected = new HashMap<>();
      for (BsonDocument document : documents) {
        JsonBuffer json = new JsonBuffer();
        view.spell(ORDERS, RawValue.of(document), json);
        expected.put(view.key(RawValue.of(document.get("_id"))), PlainValue.parse(json.toString()));
      }
      view.rows(
          ORDERS,
          List.copyOf(expected.keySet()),
          (key, json, version) -> expected.remove(key, PlainValue.parse(new String(json, UTF_8))));
      return expected.keySet();
    }
  }

  Set<String> differing(String... documents) {
    return differing(Stream.of(documents).map(BsonDocument::parse).toList());
  }
}
