package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.sink.Sink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** A snapshot over existing documents deletes those that the source does not have. */
@NeedsServers
@GuardsData
class MongoSweepTest extends MongoFixture {
  /** A first copy into a collection that somebody filled: what the source does not have goes. */
  @Test
  void deletesEarlierDocumentsThatTheSourceDoesNotHave() {
    place
        .collection(ORDERS)
        .insertMany(IntStream.range(0, 2_500).mapToObj(i -> doc(i, "seeded")).toList());
    Sink sink = started();
    assertThat(sink.parts().collections()).contains(ORDERS);
    Generation generation = source.generation();
    deliver(sink, CopyState.NEW, SnapshotMarkers.reset(ORDERS, generation));
    assertThat(documents(ORDERS)).hasSize(2_500);
    deliver(
        sink,
        CopyState.NEW,
        source.read(ORDERS, doc(2_400, "copied"), generation),
        source.read(ORDERS, doc(3_000, "copied"), generation));
    deliver(sink, CopyState.NEW, SnapshotMarkers.swept(ORDERS, generation));
    assertThat(documents(ORDERS)).containsExactly(doc(2_400, "copied"), doc(3_000, "copied"));
    assertThat(place.ownNames()).noneMatch(name -> name.startsWith("touched_"));
  }

  /** Atlas Free and Flex clusters refuse a cursor without a timeout. */
  @Test
  void deletesEarlierDocumentsIfCursorsMustHaveATimeout() {
    place.collection(ORDERS).insertOne(doc(1, "seeded"));
    Sink sink = open(place.config(Lab.mongo().uri() + "&appName=atlas"));
    sink.fence(FIRST, Optional.empty());
    Generation generation = source.generation();
    deliver(sink, CopyState.NEW, SnapshotMarkers.reset(ORDERS, generation));
    deliver(sink, CopyState.NEW, source.read(ORDERS, doc(2, "copied"), generation));
    Lab.mongo()
        .failPoint(
            "failCommand",
            BsonDocument.parse("{times: 1}"),
            BsonDocument.parse(
                "{failCommands: ['find'], namespace: '%s', appName: 'atlas', errorCode: 8000}"
                    .formatted(place.collection(ORDERS).getNamespace())));
    try {
      deliver(sink, CopyState.NEW, SnapshotMarkers.swept(ORDERS, generation));
    } finally {
      Lab.mongo().failPointOff("failCommand");
    }
    assertThat(documents(ORDERS)).containsExactly(doc(2, "copied"));
  }

  @Test
  void keepsCollectionsThatOnlyResembleItsHelperCollections() {
    String unused = "touched_0a1b2c3d-0000-4000-8000-000000000000";
    List<String> others =
        List.of("touched_notes", "touched_", "touched_1-2-3-4-5", unused + "_copy");
    others.forEach(name -> place.own(name).insertOne(doc(1, "a")));
    place.own(unused).insertOne(doc(1, "a"));

    started();

    assertThat(place.ownNames()).containsAll(others).doesNotContain(unused);
  }
}
