package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.SnapshotMarkers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An instance takes over while the former one still has work under way. */
@NeedsServers
@GuardsData
class MongoTakeoverTest extends MongoFixture {
  /** As one that was killed in the middle leaves it: it would hold the state for a minute. */
  @Test
  void abortsTheTransactionOfAKilledProcess() {
    Sink old = started();
    Checkpoint last = deliver(old, source.insert(ORDERS, doc(1, "a")));
    try (MongoClient killed = MongoClients.create(Lab.mongo().uri());
        ClientSession session = killed.startSession()) {
      session.startTransaction();
      BsonDocument itsId = session.getServerSession().getIdentifier();
      place
          .own("state")
          .updateOne(
              new BsonDocument(),
              new BsonDocument("$set", new BsonDocument("session", itsId.get("id"))));
      killed
          .getDatabase(place.own("state").getNamespace().getDatabaseName())
          .getCollection("state", BsonDocument.class)
          .updateOne(
              session,
              new BsonDocument(),
              new BsonDocument("$inc", new BsonDocument("term", new BsonInt64(7))));
      try (CheckpointStore store =
          place.config().parts().positions().orElseThrow().open("orders")) {
        Term next = store.begin(new Owner("next", "")).term();
        assertThat(next).isEqualTo(FIRST.next());
        assertThat(open(place.config()).fence(next, Optional.empty())).contains(last);
      }
    }
  }

  /** Whoever sweeps is overtaken by who takes the pipeline, at any moment. */
  @Test
  void deletesOldDocumentsOnceIfAnotherInstanceTakesOver() throws Exception {
    int rounds = Repeats.of(3, 8);
    for (int round = 0; round < rounds; round++) {
      place.drop();
      List<BsonDocument> seeded = new ArrayList<>();
      for (int i = 0; i < 4_000; i++) {
        seeded.add(doc(i, "seeded"));
      }
      place.collection(ORDERS).insertMany(seeded);
      Sink old = started();
      Generation generation = source.generation();
      deliver(old, CopyState.NEW, SnapshotMarkers.reset(ORDERS, generation));
      // None of the first pages, so that whoever was overtaken there deletes nothing.
      Change[] copied = new Change[2_500];
      for (int i = 0; i < copied.length; i++) {
        copied[i] = source.read(ORDERS, doc(i, "copied"), generation);
      }
      deliver(old, CopyState.NEW, copied);
      CompletableFuture<Checkpoint> sweeping =
          CompletableFuture.supplyAsync(
              () -> deliver(old, CopyState.NEW, SnapshotMarkers.swept(ORDERS, generation)));
      TimeUnit.MILLISECONDS.sleep(round * 32L / rounds);
      try (Sink next = place.config().open("orders")) {
        fence(next);
        sweeping.exceptionally(overtaken -> null).join();
        Checkpoint through = source.checkpoint(new Term(2)).with(CopyState.NEW);
        Parcel parcel = next.newParcel();
        parcel.add(SnapshotMarkers.swept(ORDERS, generation));
        parcel.send(through).await();
      }
      assertThat(documents(ORDERS)).as("round %d", round).hasSize(copied.length);
    }
  }

  /** As the engine does: what passes is tried again. */
  private static void fence(Sink sink) {
    while (true) {
      try {
        sink.fence(new Term(2), Optional.empty());
        return;
      } catch (MillraceException e) {
        assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
      }
    }
  }

  /**
   * From an instance that stood still, long after another one has gone on: before it looked what is
   * there, or behind that.
   */
  @ParameterizedTest
  @CsvSource({"listCollections, 2", "drop, 0"})
  void dropsNothingIfADropArrivesLate(String command, int before) throws IOException {
    try (HeldCommand held = new HeldCommand(Lab.mongo().port(0), command)) {
      Sink old = open(place.config(held.uri()));
      old.fence(FIRST, Optional.empty());
      deliver(old, source.insert(ORDERS, doc(1, "a")));
      held.holdAfter(before);
      CompletableFuture<Checkpoint> late =
          CompletableFuture.supplyAsync(() -> deliver(old, source.drop(ORDERS)));
      await().until(held::hasArrived);

      Sink next = open(place.config());
      fence(next);
      Parcel parcel = next.newParcel();
      parcel.add(source.insert(ORDERS, doc(2, "made anew")));
      parcel.send(source.checkpoint(new Term(2))).await();

      held.release();
      late.join();
    }
    assertThat(documents(ORDERS)).containsExactly(doc(2, "made anew"));
  }
}
