package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SuspendedCollectionContractTest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Collections that reject every write, beside others that do not. */
@NeedsServers
@GuardsData
class MongoSuspendedCollectionsTest extends SuspendedCollectionContractTest {
  private static MongoServers servers;

  private final String shop = Lab.freshName("shop");
  private final String archive = Lab.freshName("archive");
  private final String own = Lab.freshName("own");
  private final String user = Lab.freshName("user");

  @BeforeAll
  static void startServers() {
    servers = MongoServers.builder().auth().start();
  }

  @AfterAll
  static void stopServers() {
    servers.close();
  }

  MongoSuspendedCollectionsTest() {
    servers.runOnPrimary(
        Document.parse(
            "{createUser: '%s', pwd: 'pw', roles: [{role: 'readWrite', db: '%s'}, {role: 'readWrite', db: '%s'}]}"
                .formatted(user, own, archive)));
    repairOrders();
  }

  @Override
  protected Sink open() {
    return new MongoTarget(
            new Secret(servers.uri(user, "pw", "")),
            MongoPlace.source(),
            Map.of("shop", shop, "archive", archive),
            own,
            false)
        .open("orders");
  }

  /** The user may then write to the other database only. */
  @Override
  protected void breakOrders() {
    setRole("revokeRolesFromUser");
  }

  @Override
  protected void repairOrders() {
    setRole("grantRolesToUser");
  }

  private void setRole(String command) {
    servers.runOnPrimary(
        Document.parse(
            "{%s: '%s', roles: [{role: 'readWrite', db: '%s'}]}".formatted(command, user, shop)));
  }

  @Override
  protected String reason() {
    return "db.getSiblingDB(\"admin\").grantRolesToUser(\"%s\", [{role: \"readWrite\", db: \"%s\"}])"
        .formatted(user, shop);
  }

  @Override
  protected String takeNameOfSales() {
    database(SALES).createView("sales", "orders", List.of());
    return "is a view";
  }

  @Override
  protected void freeNameOfSales() {
    database(SALES).getCollection("sales").drop();
  }

  @Override
  protected String code() {
    return "MR-MONGODB-SUSPENDED";
  }

  @Override
  protected List<String> documents(Namespace namespace) {
    return MongoPlace.values(
        database(namespace).getCollection(namespace.collection(), BsonDocument.class));
  }

  private MongoDatabase database(Namespace namespace) {
    return servers.client().getDatabase(namespace.database().equals("shop") ? shop : archive);
  }

  @Test
  void publishesNoCommitPointWhileACollectionIsSuspended() {
    deliver(new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    deliver(
        source.update(ORDERS, doc(1, "b")),
        new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(committed())
        .containsEntry("consistent", false)
        .containsEntry("reason", "a collection was suspended");
  }

  /** The next commit may be far: a rename could bring outdated documents to another name first. */
  @Test
  void withdrawsTheCommitPointWithTheFirstChangeThatIsLeftOut() {
    publish();
    deliver(source.insert(ITEMS, doc(2, "b")));
    assertThat(committed()).containsEntry("consistent", true);
    deliver(source.update(ORDERS, doc(1, "b")));
    assertThat(committed())
        .containsEntry("consistent", false)
        .containsEntry("reason", "a collection was suspended");
  }

  /** A drop is no part of the transaction, and fails after it. */
  @Test
  void withdrawsTheCommitPointIfACollectionCannotBeDropped() {
    publish();
    deliver(source.drop(ORDERS));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(committed()).containsEntry("consistent", false);
  }

  @Test
  void withdrawsTheCommitPointWithTheChangeThatMakesASnapshotNecessary() {
    repairOrders();
    publish();
    deliver(sink, COPIED.again(Set.of(ITEMS)), source.rename(SALES, ITEMS));
    assertThat(committed())
        .containsEntry("consistent", false)
        .containsEntry("reason", "a snapshot is not complete");
    publish();
  }

  private void publish() {
    deliver(new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(committed()).containsEntry("consistent", true);
  }

  private Document committed() {
    return servers.client().getDatabase(own).getCollection("commits").find().first();
  }

  /** Its documents are still there, to be removed by the next snapshot. */
  @Test
  void suspendsACollectionThatItCannotDrop() {
    deliver(source.drop(ORDERS), source.insert(ITEMS, doc(2, "b")));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(documents(ITEMS)).hasSize(2);
    reopen();
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }

  @Test
  void retriesAWriteToARejectingCollectionIfSnapshotsAreOff() {
    assertThatThrownBy(() -> deliver(sink, CopyState.NONE, source.update(ORDERS, doc(1, "b"))))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Transient.class));
  }
}
