package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Indexes;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** How documents and new collections are written. */
@NeedsServers
@GuardsData
class MongoWritesTest extends MongoFixture {
  /** The server would take the names for operators, and put the present in place of nothing. */
  @Test
  void storesFieldsThatAPlainWriteWouldChange() {
    BsonDocument odd =
        doc(1, "a")
            .append("$price", new BsonInt32(7))
            .append("a.b", new BsonInt32(8))
            .append("at", new BsonTimestamp(0));
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, odd));
    assertThat(documents(ORDERS)).containsExactly(odd);
    BsonDocument odder = odd.clone().append("$more", new BsonTimestamp(0));
    deliver(sink, source.replace(ORDERS, odder));
    assertThat(documents(ORDERS)).containsExactly(odder);
  }

  @Test
  void appliesUpdatesOfFields() {
    Sink sink = started();
    BsonDocument before =
        BsonDocument.parse("{_id: 1, a: {b: 1, c: 2}, list: [1, 2, 3, 4], gone: 5}");
    deliver(sink, source.insert(ORDERS, before));
    BsonDocument told =
        BsonDocument.parse(
            "{updatedFields: {'a.b': 7, 'list.0': 9}, removedFields: ['gone', 'a.c'], truncatedArrays: [{field: 'list', newSize: 2}]}");
    deliver(sink, source.updated(ORDERS, new BsonInt32(1), told));
    assertThat(documents(ORDERS))
        .containsExactly(BsonDocument.parse("{_id: 1, a: {b: 7}, list: [9, 2]}"));

    assertFails(
        "MR-MONGODB-MISSING",
        () -> deliver(sink, source.patch(ORDERS, new BsonInt32(2), doc(2, "b"))));
    BsonDocument dotted =
        BsonDocument.parse("{updatedFields: {'a.b': 7}, disambiguatedPaths: {'a.b': ['a.b']}}");
    assertFails(
        "MR-MONGODB-PATH",
        () -> sink.newParcel().add(source.updated(ORDERS, new BsonInt32(1), dotted)));
  }

  @Test
  void createsCollectionsWithTheIndexesOfTheSource() {
    Namespace indexed = new Namespace(Lab.freshName("indexed"), "orders");
    MongoCollection<Document> there =
        Lab.mongo().client().getDatabase(indexed.database()).getCollection(indexed.collection());
    there.createIndex(Indexes.ascending("email"), new IndexOptions().unique(true));
    there.createIndex(
        Indexes.ascending("at"), new IndexOptions().expireAfter(60L, TimeUnit.SECONDS));
    String kept = Lab.freshName("kept");
    MongoTarget config =
        new MongoTarget(
            MongoPlace.source(),
            MongoPlace.source(),
            Map.of(indexed.database(), kept),
            Lab.freshName("own"),
            true);
    Sink sink = open(config);
    sink.fence(FIRST, Optional.empty());
    deliver(sink, source.insert(indexed, doc(1, "a")), source.insert(indexed, doc(2, "a")));
    List<Document> made =
        Lab.mongo()
            .client()
            .getDatabase(kept)
            .getCollection("orders")
            .listIndexes()
            .into(new ArrayList<>());
    assertThat(made).extracting(it -> it.get("name")).containsExactly("_id_", "email_1", "at_1");
    assertThat(made)
        .noneMatch(it -> it.containsKey("unique") || it.containsKey("expireAfterSeconds"));
  }

  @Test
  void changesNothingIfABatchIsRejected() {
    place
        .collection(ORDERS)
        .createIndex(Indexes.ascending("value"), new IndexOptions().unique(true));
    Sink sink = open(place.config(MisfitPolicy.STOP));
    sink.fence(FIRST, Optional.empty());
    Checkpoint before = deliver(sink, source.insert(ORDERS, doc(1, "a")));
    assertThatThrownBy(() ->
            deliver(
                sink,
                source.insert(ITEMS, doc(1, "b")),
                source.delete(ORDERS, new BsonInt32(1)),
                source.insert(ORDERS, doc(2, "the same")),
                source.insert(ORDERS, doc(3, "the same"))))
        .hasMessageContaining("MR-MONGODB-DUPLICATE")
        .hasMessageNotContaining("the same");
    assertThat(open(place.config()).fence(FIRST, Optional.empty())).contains(before);
    assertThat(documents(ORDERS)).containsExactly(doc(1, "a"));
    assertThat(documents(ITEMS)).isEmpty();
  }
}
