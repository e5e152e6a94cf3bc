package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.targets.Trial;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/** The targets and names that the sink and {@code millrace check} refuse. */
@NeedsServers
@SystemTest
class MongoRefusalsTest extends MongoFixture {
  private List<Finding> check(MongoTarget config, Change.Read... documents) {
    return MongoTargetCheck.run(config, new Trial("orders", Optional.empty(), List.of(documents)));
  }

  @Test
  void refusesAStandaloneServer() {
    try (MongoServers alone = MongoServers.builder().kind(MongoServers.Kind.STANDALONE).start()) {
      MongoTarget config = place.config(alone.uri());
      assertFails("MR-MONGODB-STANDALONE", () -> open(config).fence(FIRST, Optional.empty()));
      assertThat(check(config).getFirst().code()).isEqualTo("MR-MONGODB-STANDALONE");
    }
  }

  @Test
  void checksWhetherDocumentsCanBeWrittenAndChangesNothing() {
    Namespace sales = new Namespace("shop", "sales");
    place.rejectBad(ITEMS);
    place.database("shop").createView("sales", "items", List.of());
    List<Finding> findings =
        check(
            place.config(),
            source.read(ORDERS, doc(1, "a"), Generation.NONE),
            source.read(ITEMS, doc(1, "bad"), Generation.NONE),
            source.read(sales, doc(1, "a"), Generation.NONE));
    assertThat(findings)
        .extracting(Finding::code)
        .containsExactly("", "MR-MONGODB-VALIDATOR", "MR-CHECK-WRITE");
    assertThat(place.database("shop").listCollectionNames())
        .containsExactlyInAnyOrder("items", "sales", "system.views");
    assertThat(place.ownNames()).isEmpty();
  }

  @Test
  void refusesANewerFormat() {
    started();
    BsonDocument newer = new BsonDocument("format", new BsonInt32(Checkpoint.FORMAT + 1));
    place.own("state").updateOne(new BsonDocument(), new BsonDocument("$set", newer));
    assertFails("MR-STATE-NEWER", this::started);
  }

  @Test
  void refusesToWriteACollectionToItself() {
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(), MongoPlace.source(), Map.of(), Lab.freshName("own"), false);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    Parcel parcel = sink.newParcel();
    Namespace itself = new Namespace(Lab.freshName("itself"), "orders");
    parcel.add(source.insert(itself, doc(1, "a")));
    String deployment = ServerFacts.ask(Lab.mongo().client()).deployment();
    Checkpoint through =
        Checkpoint.initial(source.checkpoint(FIRST).position(), FIRST, deployment, "");
    assertFails("MR-MONGODB-ITSELF", () -> parcel.send(through).await());
    assertThat(check(config).getFirst().code()).isEqualTo("MR-MONGODB-ITSELF");
  }

  @Test
  void refusesToWriteTwoCollectionsToOneTarget() {
    String both = Lab.freshName("both");
    Namespace other = new Namespace("archive", "orders");
    Sink sink =
        open(
            new MongoTarget(
                MongoPlace.source(),
                MongoPlace.source(),
                Map.of("shop", both, "archive", both),
                Lab.freshName("own"),
                false));
    sink.fence(FIRST, Optional.empty());
    deliver(sink, source.insert(ORDERS, doc(1, "a")));
    assertFails("MR-MONGODB-MIXED", () -> deliver(sink, source.insert(other, doc(1, "b"))));
  }
}
