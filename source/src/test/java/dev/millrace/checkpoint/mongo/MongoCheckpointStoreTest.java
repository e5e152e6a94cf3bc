package dev.millrace.checkpoint.mongo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.testing.CheckpointCostContractTest;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.OplogBytes;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.types.ObjectId;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class MongoCheckpointStoreTest extends CheckpointCostContractTest {
  private static final String IMPATIENT = "impatient";

  private final Namespace place = new Namespace(Lab.freshName("checkpoints"), "cs_resume_tokens");

  /** More for the URI of stores that are opened from now on. */
  private String options = "";

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return new MongoCheckpointStore(Lab.mongo().uri() + options, place, pipeline);
  }

  private MongoCollection<BsonDocument> collection() {
    return Lab.mongo()
        .client()
        .getDatabase(place.database())
        .getCollection(place.collection(), BsonDocument.class);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    BsonInt32 newer = new BsonInt32(Checkpoint.FORMAT + 1);
    collection()
        .updateOne(
            new BsonDocument("_id", new BsonString(pipeline)),
            new BsonDocument(
                "$set", new BsonDocument("format", newer).append("checkpoint.format", newer)));
  }

  @Override
  protected long bytesWrittenBy(String pipeline, Runnable work) throws Exception {
    return OplogBytes.of(collection(), work);
  }

  @Override
  protected boolean isAnythingThere() {
    return Lab.mongo()
        .client()
        .getDatabase(place.database())
        .listCollectionNames()
        .into(new ArrayList<>())
        .contains(place.collection());
  }

  @Test
  void returnsTheClusterTimeOfItsWrite() {
    CheckpointStore store = open();
    Term term = store.begin(OWNER).term();
    assertThat(store.save(next(term))).isPresent();
  }

  @Test
  void keepsTheTokenOfTheConnectorUntilTheFirstSave() {
    leave("000000000000000000000001", next(Term.NONE).position());
    Begun begun = open().begin(OWNER);
    Checkpoint inherited = begun.checkpoint().orElseThrow();
    assertThat(open().resume(begun.term()).checkpoint()).contains(inherited);
    assertThat(open().read().orElseThrow().checkpoint()).contains(inherited);
  }

  @Test
  void resumesFromTheNewestTokenOfTheConnector() {
    Position older = next(Term.NONE).position();
    Position newer = next(Term.NONE).position();
    leave("ffffffffffffffffffffffff", older);
    leave("000000000000000000000001", newer);
    CheckpointStore store = open();
    assertThat(store.read().orElseThrow().checkpoint().orElseThrow().position()).isEqualTo(newer);
    Begun begun = store.begin(OWNER);
    assertThat(begun.checkpoint().orElseThrow().position()).isEqualTo(newer);

    Checkpoint own = next(begun.term());
    store.save(own);
    assertThat(open().begin(OTHER).checkpoint()).contains(own);
  }

  /** Its own database is dropped, and the drop takes its time. */
  @Test
  void savesAfterADropOfItsOwnDatabase() {
    CheckpointStore store = open();
    Checkpoint checkpoint = next(store.begin(OWNER).term());
    MongoServers servers = Lab.mongo();
    String hang = "dropDatabaseHangAfterAllCollectionsDrop";
    BsonDocument set = BsonDocument.parse("{configureFailPoint: '" + hang + "', mode: 'alwaysOn'}");
    int entered = servers.runOnPrimary(set).getNumber("count").intValue();
    CompletableFuture<Void> drop;
    try {
      drop =
          CompletableFuture.runAsync(() -> servers.client().getDatabase(place.database()).drop());
      servers.runOnPrimary(
          new BsonDocument("waitForFailPoint", new BsonString(hang))
              .append("timesEntered", new BsonInt32(entered + 1))
              .append("maxTimeMS", new BsonInt32(60_000)));
      assertThatThrownBy(() -> store.save(checkpoint))
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
    } finally {
      servers.failPointOff(hang);
    }
    drop.join();
    store.save(checkpoint);
    assertThat(store.read().orElseThrow().checkpoint()).contains(checkpoint);
  }

  /** A server that stood still does what it was asked before, though nobody waits any more. */
  @Test
  void aLateSaveDoesNotReplaceALaterPosition() {
    CheckpointStore store = openImpatient();
    Checkpoint first = next(store.begin(OWNER).term());
    Checkpoint second = next(first.term());
    giveUp("update", () -> store.save(first));
    store.save(second);
    awaitGivenUp("update");
    assertThat(open().read().orElseThrow().checkpoint()).contains(second);
  }

  @Test
  void aLateTermDoesNotFenceTheNextOne() {
    CheckpointStore store = openImpatient();
    giveUp("findAndModify", () -> store.begin(OWNER));
    Checkpoint checkpoint = next(store.begin(OWNER).term());
    awaitGivenUp("findAndModify");
    store.save(checkpoint);
    assertThat(open().read().orElseThrow().checkpoint()).contains(checkpoint);
  }

  private CheckpointStore openImpatient() {
    options = "&socketTimeoutMS=4000&appName=" + IMPATIENT;
    CheckpointStore store = open();
    options = "";
    return store;
  }

  /** Has the server hold a command, and the driver's second try, for longer than is waited. */
  private static void giveUp(String command, ThrowingCallable call) {
    Lab.mongo()
        .failPoint(
            "failCommand",
            BsonDocument.parse("{times: 2}"),
            BsonDocument.parse(
                "{failCommands: ['%s'], appName: '%s', blockConnection: true, blockTimeMS: 14000}"
                    .formatted(command, IMPATIENT)));
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }

  private static void awaitGivenUp(String command) {
    BsonDocument underWay =
        new BsonDocument("currentOp", BsonBoolean.TRUE)
            .append("appName", new BsonString(IMPATIENT))
            .append("command." + command, new BsonDocument("$exists", BsonBoolean.TRUE));
    await().until(() -> Lab.mongo().runOnPrimary(underWay).getArray("inprog").isEmpty());
  }

  private void leave(String id, Position position) {
    collection()
        .insertOne(
            new BsonDocument("_id", new BsonObjectId(new ObjectId(id)))
                .append("value", new BsonString(position.data())));
  }
}
