package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.source.CopySource;
import dev.millrace.source.FullDocument;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.lookup.DocumentLookup;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
@GuardsData
class EventRulesTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("rules"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  @Test
  void deliversTheEventsAndDocumentsThatAreWanted() {
    r.rules(new EventRules(doc("{'fullDocument.n': 1}"), doc("{n: 1}"), true));
    try (Source source = r.now();
        CopySource copying = r.copying()) {
      r.in("a").insertOne(doc("{_id: 1, n: 1}"));
      r.in("a").insertOne(doc("{_id: 2, n: 2}"));
      r.in("a").insertOne(doc("{_id: 3, n: 1}"));
      Copying copied = Copying.of(copying, r.named("a"));
      assertThat(copied.all(Copying.ALL, copying.now(), 10)).hasSize(2);
      r.in("a").deleteOne(doc("{_id: 1}"));
      r.in("a").drop();

      assertThat(take(source, 4))
          .extracting(Reading::brief)
          .containsExactly("create a", "insert a 1", "insert a 3", "drop a");
    }
  }

  @Test
  void keepsAnUpdateWhoseDocumentIsGone() {
    r.rules(new EventRules(new BsonDocument(), new BsonDocument(), true)).full(FullDocument.LOOKUP);
    try (Source source = r.now()) {
      r.in("a").insertOne(doc("{_id: 1}"));
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
      r.in("a").deleteOne(doc("{_id: 1}"));

      Change.Streamed update = take(source, 4).get(2);
      assertThat(update).isInstanceOf(Change.Patch.class);
      assertThat(update.event().raw().toDocument()).containsKey("updateDescription");
    }
  }

  @Test
  void makesAnotherFingerprint() {
    String all = r.options().fingerprint();
    r.rules(new EventRules(new BsonDocument(), new BsonDocument(), true));
    assertThat(r.options().fingerprint()).isEqualTo(all);
    r.rules(new EventRules(doc("{'fullDocument.n': 1}"), new BsonDocument(), true));
    assertThat(r.options().fingerprint()).isNotEqualTo(all);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'ns.coll': {$in: ['fullDocument']}}|true",
        "{$and: [{$or: [{operationType: 'update'}]}]}|true",
        "{$and: [{'ns.coll': 'a'}, {$nor: [{'fullDocument.n': 1}]}]}|false",
        "{$expr: '$$ROOT'}|false"
      })
  void looksUpInBatchesUnlessTheServerTestsDocuments(String events, boolean inBatches) {
    r.rules(new EventRules(doc(events), doc("{}"), true)).full(FullDocument.LOOKUP);
    assertThat(DocumentLookup.canReplaceServerLookup(Lab.mongo().client(), r.options()))
        .isEqualTo(inBatches);
  }
}
