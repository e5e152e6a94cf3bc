package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** The program itself, ended by a signal. */
@NeedsServers
@GuardsData
class TapKillTest {
  private static final int DOCUMENTS = 4_000;

  /** Behind the second state, and further from the third than a pipe holds. */
  private static final int READ = 2_500;

  private static final int KILLED = 128 + 9;
  private static final int TERMINATED = 128 + 15;

  private final String database = Lab.freshName("killed");

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(TapStream.Method.class)
  void nextRunRepeatsRecordsThatNoStateFollowed(TapStream.Method method) {
    SingerFolder singer = withEmptyCollection();
    JsonNode catalog = singer.catalog(database, method);
    JsonNode empty = singer.ours(catalog, null).state();
    insertAll();

    Written killed = singer.killed(catalog, empty, READ);
    assertThat(killed.code()).as(killed.err()).isEqualTo(KILLED);
    assertThat(killed.records()).hasSizeBetween(READ, DOCUMENTS - 1);
    assertThat(killed.lines().getLast().path("type").asString()).isEqualTo("RECORD");

    Written rest = singer.ours(catalog, killed.state());
    // INCREMENTAL tells of the last value again.
    assertThat(rest.records()).hasSizeBetween(DOCUMENTS - 2_000, DOCUMENTS - 2_000 + 1);
    TreeSet<String> told = new TreeSet<>(killed.recordsById().keySet());
    told.addAll(rest.recordsById().keySet());
    assertThat(told).hasSize(DOCUMENTS);
  }

  @ParameterizedTest
  @CsvSource({"FULL_TABLE, false", "INCREMENTAL, false", "LOG_BASED, false", "LOG_BASED, true"})
  void reportsNoSuccessAfterSigtermIfRecordsAreMissing(TapStream.Method method, boolean follows) {
    SingerFolder singer = withEmptyCollection();
    JsonNode catalog = singer.catalog(database, method);
    JsonNode empty = singer.ours(catalog, null).state();
    insertAll();

    Written stopped =
        follows
            ? singer.terminated(catalog, empty, 1, "--follow")
            : singer.terminated(catalog, empty, 1);

    assertThat(stopped.code()).as(stopped.err()).isEqualTo(TERMINATED);
    assertThat(stopped.err()).contains("MR-TAP-STOPPED");
    TreeSet<String> told = new TreeSet<>(stopped.recordsById().keySet());
    told.addAll(singer.ours(catalog, stopped.state()).recordsById().keySet());
    assertThat(told).hasSize(DOCUMENTS);
  }

  private SingerFolder withEmptyCollection() {
    Lab.mongo().client().getDatabase(database).createCollection("orders");
    return new SingerFolder(
        folder, Written.MAPPER.createObjectNode().put("connection_string", Lab.mongo().uri()));
  }

  private void insertAll() {
    MongoCollection<BsonDocument> orders =
        Lab.mongo().client().getDatabase(database).getCollection("orders", BsonDocument.class);
    BsonString text = new BsonString("x".repeat(1_000));
    List<BsonDocument> documents = new ArrayList<>();
    for (int i = 0; i < DOCUMENTS; i++) {
      BsonInt32 number = new BsonInt32(i);
      documents.add(new BsonDocument("_id", number).append("updated", number).append("text", text));
    }
    orders.insertMany(documents);
  }
}
