package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.SinkImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.Schema;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.types.Types;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * This version continues the tables that 2.0.0 has made for the databases {@code tenant_*}. {@code
 * tenant_b} is the oldest. Its field {@code code} has numbers, and that of {@code tenant_a} text.
 */
abstract class TenantCases extends UpgradeFixture {
  static final List<String> TARGETS = List.of("postgres", "sqlite");

  private static final List<String> TENANTS = List.of("tenant_a", "tenant_b", "tenant_new");

  TenantCases(Released shared) {
    released = shared;
  }

  @BeforeAll
  void upgrade() throws Exception {
    use(released, "tenants.yaml");
    database("tenant_leaving").drop();
    collection("tenant_a", "orders").deleteOne(Filters.eq(1));
    collection("tenant_b", "orders").updateOne(Filters.eq(0), Updates.set("rating", 4.5));
    collection("tenant_new", "orders")
        .insertOne(
            Document.parse(
                "{_id: 0, code: 18, room: 5, total: 20, email: 'cy@example.org', items: [{price: 2}]}"));
    startInThisJvm();
    relay.awaitDelivered(now());
    for (String target : List.of("postgres", "sqlite", "iceberg")) {
      awaitConsistent("tenants_" + target);
    }
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void aPipelineContinuesTheTablesOfItsTenants(String target) throws Exception {
    assertResumedWithoutSnapshotOfOldTenants("tenants_" + target);
    assertContinued(target, "tenants");
    assertThat(query(target, "tenants", "SELECT price FROM tenant_new_orders__items"))
        .containsExactly("2");
    assertThat(columns(target, "tenants", "tenant_leaving_orders__items")).isEmpty();
    ask("tenants_" + target, "verify");
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void theSameCopyCommandContinues(String target) throws Exception {
    List<String> words = new ArrayList<>(List.of("copy", released.mongo.uri()));
    words.addAll(
        target.equals("postgres")
            ? List.of(variables.get("POSTGRES"), "--set", "schema=copied")
            : List.of(sqliteFile("copied").toString()));
    words.addAll(List.of("--databases", "tenant_*", "--mask", "email"));

    String summary = millrace(words.toArray(String[]::new));

    assertThat(summary).as("no snapshot").contains("Copied 0 documents and ");
    assertContinued(target, "copied");
  }

  @Test
  void icebergContinuesTheTablesOfItsTenants() throws Exception {
    assertResumedWithoutSnapshotOfOldTenants("tenants_iceberg");
    try (IcebergImage lake = released.lake("tenants_iceberg")) {
      assertHasOnlyThePresentTenants(lake.read());
      Schema columns =
          lake.catalog()
              .loadTable(TableIdentifier.of("tenants_iceberg", "tenant_new_orders"))
              .schema();
      assertThat(columns.findType("code")).isEqualTo(Types.LongType.get());
      assertThat(columns.findType("room")).isEqualTo(Types.StringType.get());
    }
  }

  private void assertResumedWithoutSnapshotOfOldTenants(String name) {
    assertResumed(name);
    assertThat(relay.said())
        .doesNotContain(snapshotLine(name) + "tenant_a", snapshotLine(name) + "tenant_b");
  }

  private void assertContinued(String target, String place) throws Exception {
    assertHasOnlyThePresentTenants(image(target, place));
    assertThat(query(target, place, "SELECT email FROM tenant_new_orders")).containsExactly("***");
    assertThat(columns(target, place, "tenant_leaving_orders")).isEmpty();
    List<String> added = columns(target, place, "tenant_new_orders");
    assertThat(added).as("the type of another tenant's column").contains("room text");
    // In PostgreSQL, the OIDs show which table is the oldest, and a dump does not keep them.
    if (target.equals("sqlite")) {
      assertThat(added).as("the type of the oldest tenant's column").contains("code integer");
    }
    await()
        .untilAsserted(() ->
            assertThat(columns(target, place, "tenant_a_orders"))
                .as("a field that was always null gets the type of another tenant's value")
                .contains("rating " + wholeNumberType(target)));
  }

  private void assertHasOnlyThePresentTenants(SinkImage image) {
    for (String tenant : TENANTS) {
      MongoCollection<BsonDocument> orders =
          collection(tenant, "orders").withDocumentClass(BsonDocument.class);
      List<BsonDocument> masked =
          orders
              .find()
              .map(it -> it.append("email", new BsonString("***")))
              .into(new ArrayList<>());
      Comparison found = Comparison.compare(orders.getNamespace(), masked, image);
      assertThat(found.equal()).as("%s", found).isTrue();
    }
    assertThat(image.size(new MongoNamespace("tenant_leaving.orders"))).isZero();
  }
}
