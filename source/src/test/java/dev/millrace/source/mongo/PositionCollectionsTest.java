package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Positions of other processes are no data, and a user's own collection of that name is. */
@NeedsServers
@GuardsData
class PositionCollectionsTest {
  private static final String TOKEN = "826B018A88000000012B0229296E04";

  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("positions"));

  @Test
  void leavesOutPositionsUnderAnyName() {
    try (Source source = r.now()) {
      storePosition("cs_resume_tokens");
      storePosition("elsewhere");
      r.in("tokens").insertOne(doc("{value: '" + TOKEN + "'}"));
      r.in("orders").insertOne(doc("{_id: 1}"));

      assertThat(take(source, 2)).extracting(Change::namespace).containsOnly(r.named("orders"));

      storePosition("elsewhere");
      r.in("orders").insertOne(doc("{_id: 2}"));
      assertThat(take(source, 1)).extracting(Change::namespace).containsOnly(r.named("orders"));
    }
    try (CopySource copying = r.copying()) {
      assertThat(copying.list(copying.now()).collections()).containsOnlyKeys(r.named("orders"));
      assertThat(copying.follows(r.named("elsewhere"))).isFalse();
    }
  }

  @Test
  void deliversAUsersOwnCollectionOfThatName() {
    try (Source source = r.now()) {
      r.in("cs_resume_tokens").insertOne(doc("{_id: 'mine', value: 1}"));
      assertThat(take(source, 1)).extracting(Change::namespace).containsOnly(name());
    }
    try (CopySource copying = r.copying()) {
      assertThat(copying.list(copying.now()).collections()).containsOnlyKeys(name());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsPositionsAmongManyCollections(boolean refusesAggregations) {
    List<Namespace> data = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      r.in("c" + i).insertOne(doc(i % 2 == 0 ? "{_id: 1}" : "{format: 2, value: 'text'}"));
      data.add(r.named("c" + i));
    }
    r.db().createCollection("empty");
    data.add(r.named("empty"));
    storePosition("elsewhere");
    r.in("tokens").insertOne(doc("{value: '" + TOKEN + "'}"));
    r.in("roster").insertOne(doc("{_id: {cluster: 'a'}, format: 1}"));
    if (refusesAggregations) {
      r.servers.failPoint(
          "failCommand",
          new BsonString("alwaysOn"),
          doc("{failCommands: ['aggregate'], errorCode: 13, appName: 'millrace'}"));
    }

    try (CopySource copying = r.copying()) {
      assertThat(copying.list(copying.now()).collections()).containsOnlyKeys(data);
      assertThat(copying.follows(r.named("tokens"))).isFalse();
    } finally {
      r.servers.failPointOff("failCommand");
    }
  }

  @Test
  void rulesOutOrdinaryCollectionsTogether() {
    List<Namespace> names = IntStream.range(0, 12).mapToObj(i -> r.named("c" + i)).toList();
    names.forEach(name -> r.in(name.collection()).insertOne(doc("{_id: 1}")));
    r.in("c7").replaceOne(doc("{_id: 1}"), doc("{format: 2}"));
    Scope scope = new Scope(r.database, List.of(), Set.of());

    assertThat(
            new PositionCollections(DocumentReads.ofPrimary(r.client()), scope, true)
                .candidates(names))
        .containsExactly(r.named("c7"));
  }

  private Namespace name() {
    return r.named("cs_resume_tokens");
  }

  private void storePosition(String collection) {
    try (MongoCheckpointStore store =
        new MongoCheckpointStore(r.servers.uri(), r.named(collection), "another")) {
      store.begin(new Owner("i", ""));
    }
  }
}
