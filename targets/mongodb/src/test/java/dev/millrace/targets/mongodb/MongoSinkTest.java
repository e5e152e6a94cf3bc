package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.Lab;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.targets.mongodb.definitions.DocumentCopy;
import dev.millrace.testing.DeliveryCost;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.RepeatsInherited;
import dev.millrace.testing.SinkContractTest;
import dev.millrace.testing.SnapshotMarkers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.Test;

/** What every sink keeps to, by collections of another MongoDB. */
@NeedsServers
@GuardsData
@RepeatsInherited(
    except = {
      "fencesAgainWithinATerm",
      "keepsRowsEventsAndMarksInOrder",
      "rejectsAFencedInstanceAtOnceOrFindsItsLateWrites",
      "rejectsWritesOfAFencedInstanceUnlessItCannotFence",
      "reportsAHigherTermAndAcceptsOneAboveIt",
      "reportsAHigherTermThatWroteNothingOrDoesNotKnowIt",
      "resumesFromAPositionThatWasSetInAHigherTerm"
    })
class MongoSinkTest extends SinkContractTest {
  final MongoPlace place = new MongoPlace();

  @Override
  protected void assertKeptBesideRenamed(BsonDocument kept, BsonDocument renamed) {
    assertHolds(ITEMS, renamed);
    String database = place.collection(ITEMS).getNamespace().getDatabaseName();
    assertThat(Lab.mongo().client().getDatabase(database).listCollectionNames())
        .filteredOn(it -> it.startsWith("items_until_"))
        .singleElement()
        .satisfies(it -> assertHolds(new Namespace(ITEMS.database(), it), kept));
  }

  @Override
  protected Sink openSink() {
    return place.config().open(context("test"));
  }

  @Override
  protected Kind kind() {
    return Kind.TABLES;
  }

  @Override
  protected Set<Trait> lacks() {
    return Set.of(Trait.GUARDS_VERSIONS, Trait.KEEPS_MISFITS);
  }

  @Override
  protected void loseAll() {
    place.drop();
  }

  @Override
  protected void whileStalled(ThrowingCallable body) throws Throwable {
    Lab.mongo().pause(0);
    try {
      body.call();
    } finally {
      Lab.mongo().resume(0);
    }
  }

  /** Byte for byte. */
  @Override
  protected BsonDocument asHeld(BsonDocument document) {
    return document;
  }

  @Override
  protected Map<String, BsonDocument> documents(Namespace namespace) {
    Map<String, BsonDocument> documents = new HashMap<>();
    place.collection(namespace).find().forEach(document -> documents.put(key(document), document));
    return documents;
  }

  private static String key(BsonDocument document) {
    return CanonicalKey.of(document.getOrDefault("_id", BsonNull.VALUE));
  }

  @Override
  protected Optional<CommitPoint> committed() {
    return Optional.ofNullable(place.own("commits").find().first())
        .map(point ->
            new CommitPoint(
                point.isNull("clusterTime") ? 0 : point.getTimestamp("clusterTime").getValue(),
                point.getBoolean("consistent").getValue(),
                point.getString("reason").getValue(),
                point.getArray("excluded").stream().map(it -> it.asString().getValue()).toList()));
  }

  @Test
  void replacesAndSweepsDocumentsWhoseIdIsNotUtf8() {
    BsonDocument kept = new BsonDocument("_id", new BsonString(ExactBson.text(new byte[] {-23})));
    BsonDocument gone = new BsonDocument("_id", new BsonString(ExactBson.text(new byte[] {-24})));
    Sink sink = started();
    deliver(sink, FIRST, source.insert(ORDERS, kept), source.insert(ORDERS, gone));
    Generation snapshot = source.generation();
    deliverCopy(sink, CopyState.NEW, SnapshotMarkers.reset(ORDERS, snapshot));
    deliverCopy(sink, CopyState.NEW, source.read(ORDERS, kept.append("n", id(1)), snapshot));
    deliverCopy(sink, CopyState.NEW, SnapshotMarkers.swept(ORDERS, snapshot));

    assertThat(place.collection(ORDERS).find(RawBsonDocument.class).into(new ArrayList<>()))
        .singleElement()
        .satisfies(
            found -> assertThat(ExactBson.document(DocumentCopy.bytesOf(found))).isEqualTo(kept));
  }

  @Test
  void deliversWithLittleMemoryAndFewWrites() throws IOException {
    DeliveryCost cost = DeliveryCost.of(started(), source, FIRST);

    assertThat(cost.bytesPerChange()).isLessThan(4_000);
    assertThat(cost.writesPerBatch()).isLessThan(28);
  }
}
