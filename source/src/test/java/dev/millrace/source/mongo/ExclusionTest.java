package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.source.CopySource;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An excluded collection reaches the target by no way. */
@NeedsServers
@GuardsData
class ExclusionTest {
  private final Reading r =
      new Reading(Lab.mongo(), Lab.freshName("exclude")).excluding("sessions", "tmp_*");

  @AfterEach
  void drop() {
    r.db().drop();
  }

  private void fill(String... collections) {
    Stream.of(collections).forEach(name -> r.in(name).insertOne(doc("{_id: 1}")));
  }

  @Test
  void neitherStreamNorSnapshotHasIt() {
    try (Replica replica = new Replica(r.options(), r.db());
        CopySource copying = r.copying()) {
      fill("sessions", "tmp_1", "orders");
      assertThat(copying.list(copying.now()).collections()).containsOnlyKeys(r.named("orders"));
      assertThat(replica.catchUp())
          .map(Reading::brief)
          .containsExactly("create orders", "insert orders 1");
    }
  }

  @Test
  void renamesAndOutBringNoExcludedNameOrDocument() {
    fill("sessions", "tmp_1", "orders");
    try (Replica replica = new Replica(r.options(), r.db())) {
      r.in("sessions").aggregate(List.of(doc("{$out: 'sessions'}"))).toCollection();
      r.in("orders").renameCollection(new MongoNamespace(r.database, "tmp_old"));
      r.in("tmp_1").renameCollection(new MongoNamespace(r.database, "orders"));
      r.in("orders").aggregate(List.of(doc("{$out: 'report'}"))).toCollection();
      List<Change.Streamed> changes = replica.catchUp();
      assertThat(changes)
          .map(Reading::brief)
          .containsExactly("drop orders", "create orders", "create report");
      assertThat(((Change.Dropped) changes.getFirst()).renamedTo()).isEmpty();
      assertThat(changes.subList(1, 3))
          .map(it -> ((Change.Created) it).contents())
          .containsOnly(Change.Created.Contents.UNREPORTED);
    }
  }

  @Test
  void aDatabaseIsExcludedOnlyWithAllItsCollections() {
    Scope scope = r.deployment().excluding("test_*.*", "shop.fs.*").options().scope();
    assertThat(Stream.of("test_1", "shop").filter(scope::includesDatabase)).containsExactly("shop");
  }

  @Test
  void checkReportsANameThatMatchesNeitherCollectionNorView() {
    fill("Sessions");
    r.db().createView("tmp_view", "Sessions", List.of());
    assertThat(new Preflight(r.options(), Optional.empty()).run())
        .map(Finding::message)
        .filteredOn(it -> it.contains("source.exclude"))
        .containsExactly(
            "sessions in `source.exclude` matches no collection: did you mean Sessions?");
  }
}
