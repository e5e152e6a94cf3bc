package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Changes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches with many collections. */
@NeedsServers
@SystemTest
class MongoRoundTripsTest {
  private static final Term TERM = new Term(1);
  private static final List<Namespace> COLLECTIONS =
      IntStream.range(0, 8).mapToObj(i -> new Namespace("shop", "c" + i)).toList();
  private static final Namespace ODD = COLLECTIONS.get(3);

  private final MongoPlace place = new MongoPlace();
  private final Changes source = new Changes();
  private HeldCommand proxy;
  private Sink sink;

  @BeforeEach
  void connect() throws IOException {
    proxy = new HeldCommand(Lab.mongo().port(0), "none");
    start();
  }

  private void start() {
    sink = place.config(proxy.uri()).open("orders");
    sink.fence(TERM, Optional.empty());
  }

  @AfterEach
  void drop() throws IOException {
    sink.close();
    proxy.close();
    place.drop();
  }

  @Test
  void needsOneCommandForAllCollectionsOrForEachOnOlderServers() {
    deliver(updates(1, "a"));
    List<Change> changes = updates(1, "b");
    changes.addAll(updates(2, "c"));
    proxy.takeNames();

    deliver(changes);

    // The first stores the position.
    List<String> expected = new ArrayList<>(List.of("update"));
    expected.addAll(
        hasBulkWrite() ? List.of("bulkWrite") : Collections.nCopies(COLLECTIONS.size(), "update"));
    expected.add("commitTransaction");
    assertThat(proxy.takeNames()).isEqualTo(expected);
    COLLECTIONS.forEach(it -> assertThat(values(it)).containsExactly("1 b", "2 c"));
  }

  @Test
  void limitsTheCollectionsOfABatchThatWaitsForTheRestOfALookup() {
    Parcel batch = sink.newParcel();
    for (int count = 1; count <= 200; count++) {
      batch.add(source.delete(new Namespace("shop", "c" + count), new BsonInt32(1)));
      assertThat(batch.isFull()).isEqualTo(count >= 100);
      assertThat(batch.isOverfull()).isEqualTo(count == 200);
    }
  }

  @Test
  void findsItsCollectionsTogetherAfterAStart() {
    deliver(updates(1, "a"));
    sink.close();
    start();
    proxy.takeNames();

    deliver(updates(1, "b"));

    assertThat(proxy.takeNames()).filteredOn("listCollections"::equals).hasSize(2);
    COLLECTIONS.forEach(it -> assertThat(values(it)).containsExactly("1 b"));
  }

  @Test
  void rejectsOnlyTheDocumentThatAValidatorRejects() {
    place.rejectBad(ODD);
    deliver(updates(1, "a"));
    List<Change> changes = updates(2, "bad");
    changes.addAll(updates(3, "c"));
    COLLECTIONS.forEach(it -> changes.add(source.delete(it, new BsonInt32(1))));

    deliver(changes);

    assertThat(values(ODD)).containsExactly("3 c");
    assertThat(values(COLLECTIONS.getLast())).containsExactly("2 bad", "3 c");
    assertThat(place.own("dead_letters").countDocuments()).isEqualTo(1);

    deliver(updates(2, "good"));

    assertThat(values(ODD)).containsExactly("2 good", "3 c");
    assertThat(place.own("dead_letters").countDocuments()).isZero();
  }

  @Test
  void letsDocumentsExchangeUniqueValues() {
    place.makeUnique(ODD);
    deliver(Stream.concat(updates(1, "a").stream(), updates(2, "b").stream()).toList());

    deliver(Stream.concat(updates(1, "b").stream(), updates(2, "a").stream()).toList());

    COLLECTIONS.forEach(it -> assertThat(values(it)).containsExactly("1 b", "2 a"));
  }

  @Test
  void sweepsNoDocumentThatWasWrittenWithOtherCollections() {
    deliver(updates(1, "old"));
    Generation snapshot = source.generation();
    deliver(List.of(SnapshotMarkers.reset(ODD, snapshot)));
    deliver(updates(2, "new"));

    deliver(List.of(SnapshotMarkers.swept(ODD, snapshot)));

    assertThat(values(ODD)).containsExactly("2 new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noticesACollectionThatWasDropped(boolean isCreatedAgain) {
    deliver(updates(1, "a"));
    place.collection(ODD).drop();
    if (isCreatedAgain) {
      place.database("shop").createCollection(ODD.collection());
    }

    assertThatThrownBy(() -> deliver(updates(2, "b")))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure().code()).isEqualTo("MR-MONGODB-GONE"));

    assertThat(values(ODD)).isEmpty();
    assertThat(values(COLLECTIONS.getFirst())).containsExactly("1 a");
  }

  private static boolean hasBulkWrite() {
    return admin("buildInfo").getList("versionArray", Integer.class).getFirst() >= 8;
  }

  private static Document admin(String command) {
    return Lab.mongo().client().getDatabase("admin").runCommand(new Document(command, 1));
  }

  private List<String> values(Namespace collection) {
    return MongoPlace.values(place.collection(collection));
  }

  private List<Change> updates(int id, String value) {
    BsonDocument document = BsonDocument.parse("{_id: %d, value: '%s'}".formatted(id, value));
    List<Change> changes = new ArrayList<>();
    COLLECTIONS.forEach(it -> changes.add(source.update(it, document)));
    return changes;
  }

  private void deliver(List<Change> changes) {
    Parcel parcel = sink.newParcel();
    changes.forEach(parcel::add);
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }
}
