package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.TimeSeriesOptions;
import dev.millrace.tap.read.Tables;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** A time series can be too large for any answer that needs all of it. */
class TapTimeSeriesTest extends TapFixture {
  @Override
  TapStream.Fields fields() {
    return fields(true);
  }

  @Test
  void noRequestSortsASeriesOrCountsItWithoutATimeLimit() {
    MongoDatabase source = mongo().client().getDatabase(database);
    source.createCollection(
        "readings", new CreateCollectionOptions().timeSeriesOptions(new TimeSeriesOptions("at")));
    insert("readings", "{_id: 2, at: {$date: 1}}", "{_id: 1, at: {$date: 2}}");

    source.runCommand(BsonDocument.parse("{profile: 2}"));
    try (Tables tables = TapFactory.tables(config())) {
      Tables.Found found = tables.collections(database).getFirst();
      assertThat(found.documents()).isIn(2L, -1L);
      List<String> fields = new ArrayList<>();
      tables.sample(found.namespace(), document -> fields.addAll(document.keySet()));
      assertThat(fields).contains("at");
    }
    Told told = run(null, stream("readings", TapStream.Method.LOG_BASED));
    source.runCommand(BsonDocument.parse("{profile: 0}"));

    assertThat(told.ids("readings")).containsExactlyInAnyOrder("1", "2");
    List<BsonDocument> requests =
        source
            .getCollection("system.profile", BsonDocument.class)
            .find(Filters.regex("ns", "readings"))
            .into(new ArrayList<>());
    assertThat(requests).noneMatch(it -> it.containsKey("hasSortStage"));
    assertThat(requests)
        .map(it -> it.getDocument("command"))
        .filteredOn(it -> it.containsKey("count"))
        .isNotEmpty()
        .allMatch(it -> it.containsKey("maxTimeMS"));
  }
}
