package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import com.mongodb.client.model.changestream.OperationType;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.MongoFault;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever becomes of any command of a parcel on its way, each of its changes is applied once: a
 * change stream of the target is the witness, for documents that are written twice look the same.
 */
@NeedsServers
@GuardsData
class FaultyParcelsTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Term TERM = new Term(1);
  private static final String END = "the end";

  private final MongoPlace place = new MongoPlace();
  private final Changes source = new Changes();
  private long revision;

  @ParameterizedTest
  @ValueSource(strings = {"find", "delete", "insert", "update", "commitTransaction"})
  void appliesEveryChangeOnce(String command) {
    for (MongoFault fault :
        List.of(MongoFault.NOT_READ, MongoFault.ELECTION, MongoFault.UNCONFIRMED)) {
      if (fault != MongoFault.UNCONFIRMED || command.equals("commitTransaction")) {
        appliesEveryChangeOnce(command, fault);
      }
    }
  }

  private void appliesEveryChangeOnce(String command, MongoFault fault) {
    place.drop();
    Sink sink = open();
    Checkpoint before = deliver(sink, insert(1, "a"), insert(2, "a"));
    try (MongoChangeStreamCursor<ChangeStreamDocument<BsonDocument>> witness = witness()) {
      List<Change> changes =
          List.of(
              source.read(ORDERS, doc(3, "copied"), Generation.NONE),
              source.update(ORDERS, doc(1, "b")),
              source.delete(ORDERS, new BsonInt32(2)),
              new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
      Checkpoint through = checkpoint();
      deliverUnder(fault, command, sink, before, changes, through);
      assertThat(seen(witness))
          .as("%s during %s", fault, command)
          .containsExactlyInAnyOrder("insert 3", "replace 1", "delete 2");
    }
  }

  @ParameterizedTest
  @CsvSource({"drop", "renameCollection", "create", "listCollections"})
  void dropsAndRenamesCollectionsOnce(String command) {
    for (MongoFault fault : List.of(MongoFault.NOT_READ, MongoFault.ELECTION)) {
      place.drop();
      Sink sink = open();
      Checkpoint before = deliver(sink, insert(1, "a"), insert(2, "a"));
      List<Change> changes =
          List.of(
              source.update(ORDERS, doc(1, "b")),
              source.rename(ORDERS, ITEMS),
              source.insert(ORDERS, doc(5, "new")),
              source.drop(ORDERS),
              source.insert(ORDERS, doc(6, "newer")));
      deliverUnder(fault, command, sink, before, changes, checkpoint());
      assertThat(documents(ITEMS)).containsExactly(doc(1, "b"), doc(2, "a"));
      assertThat(documents(ORDERS)).containsExactly(doc(6, "newer"));
    }
  }

  /** As the engine does: what failed is asked for, and what is not there is delivered again. */
  private void deliverUnder(
      MongoFault fault,
      String command,
      Sink sink,
      Checkpoint before,
      List<Change> changes,
      Checkpoint through) {
    Optional<Checkpoint> delivered =
        fault.during(Lab.mongo(), command, () -> deliver(sink, changes, through));
    sink.close();
    try (Sink next = open()) {
      Checkpoint found = next.fence(TERM, Optional.of(before)).orElseThrow();
      delivered.ifPresent(it -> assertThat(found).isEqualTo(it));
      if (!found.marked("").equals(through)) {
        List<Change> rest = new ArrayList<>(changes);
        rest.removeIf(change ->
            change instanceof Change.Streamed event
                && event.event().position().compareTo(found.position()) <= 0);
        deliver(next, rest, through);
      }
    }
  }

  private Sink open() {
    Sink sink = place.config().open("orders");
    sink.fence(TERM, Optional.empty());
    return sink;
  }

  private Checkpoint deliver(Sink sink, Change... changes) {
    return deliver(sink, List.of(changes), checkpoint());
  }

  private static Checkpoint deliver(Sink sink, List<Change> changes, Checkpoint through) {
    Parcel parcel = sink.newParcel();
    changes.forEach(parcel::add);
    return parcel.send(through).await();
  }

  private Checkpoint checkpoint() {
    return source
        .checkpoint(TERM)
        .with(new CopyState(true, ++revision, true, Map.of(), 0, 0, false, CopyState.Edits.NONE));
  }

  private MongoChangeStreamCursor<ChangeStreamDocument<BsonDocument>> witness() {
    return place.database("shop").watch(BsonDocument.class).cursor();
  }

  private List<String> seen(MongoChangeStreamCursor<ChangeStreamDocument<BsonDocument>> witness) {
    place.collection(ORDERS).insertOne(new BsonDocument("_id", new BsonString(END)));
    List<String> seen = new ArrayList<>();
    while (true) {
      ChangeStreamDocument<BsonDocument> event = witness.next();
      BsonDocument key = event.getDocumentKey();
      if (key == null) {
        continue;
      }
      if (key.get("_id") instanceof BsonString) {
        return seen;
      }
      OperationType type = event.getOperationType();
      seen.add("%s %d".formatted(type.getValue(), key.getInt32("_id").getValue()));
    }
  }

  private List<BsonDocument> documents(Namespace namespace) {
    return place
        .collection(namespace)
        .find()
        .sort(new BsonDocument("_id", new BsonInt32(1)))
        .into(new ArrayList<>());
  }

  private Change insert(int id, String value) {
    return source.insert(ORDERS, doc(id, value));
  }

  private static BsonDocument doc(int id, String value) {
    return new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString(value));
  }
}
