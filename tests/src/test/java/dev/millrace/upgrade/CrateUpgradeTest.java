package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As {@link UpgradeTest}, for the native CrateDB tables of 1.2.0. */
@NeedsServers
@NeedsCrate
@GuardsData
class CrateUpgradeTest extends UpgradeFixture {
  private static final String SCHEMA = "fixture_b59a5f04";

  private LiveCrate crate;

  @BeforeAll
  void upgrade(@TempDir Path folder) throws Exception {
    crate = new LiveCrate(SCHEMA);
    assumeFalse(
        crate.query("SELECT version()").toString().contains("CrateDB 5."),
        "needs CrateDB 6 or newer at CRATEDB_URL");
    // A test that was killed may have left its tables.
    crate.tables().forEach(it -> crate.query("DROP TABLE " + crate.quoted(it)));
    restore("b59a5f04", folder);
    repeatWrites();
    variables.put("CRATE", LiveCrate.node().toString());
    variables.put("NATIVE", "true");
    millrace("tables", "upgrade", "-p", "converted", "-f", file("crate.yaml"));

    MongoCollection<BsonDocument> payments =
        collection("bank", "payments").withDocumentClass(BsonDocument.class);
    payments.insertOne(payments.find(Filters.eq(0)).first().append("_id", new BsonInt32(7)));
    payments.deleteOne(Filters.eq(1));
    collection("bank", "stores").insertOne(Document.parse("{_id: 1, code: 18, place: [8, 47]}"));
    start("crate.yaml");
    relay.awaitDelivered(now());
  }

  /** A dump would lose the order in which columns were added, which shows who declared them. */
  private void repeatWrites() throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (String body : Files.readAllLines(released.file("crate.jsonl"))) {
        HttpRequest request =
            HttpRequest.newBuilder(LiveCrate.node().resolve("/_sql"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
            .as(body)
            .contains("\"rowcount\"")
            .doesNotContain("\"error");
      }
    }
  }

  @AfterAll
  void dropTables() {
    if (relay != null) {
      relay.close();
    }
    crate.close();
  }

  @Test
  void nativeTablesContinueWithoutASnapshot() {
    assertResumedWithoutSnapshot("native");
    assertThat(millrace("verify", "-p", "native", "-f", file("crate.yaml")))
        .contains("\"documents\":9,");
  }

  @Test
  void aNewRowHasTheSameValuesAsAnOldOne() {
    String columns =
        "data['at'], data['total'], data['payer'], data['count'], data['key'], data['bytes'], data['seen'], data['rule'], data['items'], data['shares']";
    assertThat(row("payments", 7, columns))
        .doesNotContainNull()
        .isEqualTo(row("payments", 0, columns));
  }

  @Test
  void aDeclaredColumnStillConvertsItsValues() {
    assertThat(row("stores", 1, "data['code'], round(latitude(data['place']))"))
        .containsExactly("18", "47");
  }

  @Test
  void aKilledConversionCanBeFinished() {
    assertResumedWithoutSnapshot("converted");
    assertThat(row("loans", 0, "data['due'], data_misfit")).containsExactly("1767225600000", null);
    assertThat(relay.said()).doesNotContain("MR-CRATE-UPGRADE");
  }

  private List<String> row(String table, int id, String columns) {
    crate.query("REFRESH TABLE " + crate.quoted(table));
    return crate
        .query("SELECT %s FROM %s WHERE oid = '%d'".formatted(columns, crate.quoted(table), id))
        .getFirst();
  }
}
