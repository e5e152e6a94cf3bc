package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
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
    restore("b59a5f04", folder, "crate.yaml");
    crate = RestoredCrate.load(released.file("crate.jsonl"), SCHEMA);
    variables.put("CRATE", LiveCrate.node().toString());
    variables.put("NATIVE", "true");
    millrace("tables", "upgrade", "-p", "converted", "-f", file("crate.yaml"));

    MongoCollection<BsonDocument> payments =
        collection("bank", "payments").withDocumentClass(BsonDocument.class);
    payments.insertOne(payments.find(Filters.eq(0)).first().append("_id", new BsonInt32(7)));
    payments.deleteOne(Filters.eq(1));
    collection("bank", "stores").insertOne(Document.parse("{_id: 1, code: 18, place: [8, 47]}"));
    start();
    relay.awaitDelivered(now());
  }

  @AfterAll
  void dropTables() {
    if (relay != null) {
      relay.close();
    }
    if (crate != null) {
      crate.close();
    }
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
