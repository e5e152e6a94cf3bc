package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.CanonicalKey;
import dev.millrace.json.KeyReader;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.ExactBson;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Documents whose ids differ only in bytes that are not UTF-8. */
@NeedsServers
@GuardsData
class Latin1IdsTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("latin"));
  private final List<String> keys = new ArrayList<>();

  @BeforeEach
  void insert() {
    for (String word : List.of("cafà", "cafè", "café", "cafü")) {
      BsonString text = new BsonString(ExactBson.text(word.getBytes(ISO_8859_1)));
      for (BsonValue id : List.of(text, new BsonDocument(text.getValue(), text))) {
        r.in("a").insertOne(ExactBson.encode(new BsonDocument("_id", id)));
        keys.add(CanonicalKey.of(id));
      }
    }
  }

  @Test
  void anUpdateHasItsDocument() {
    assertUpdatesArriveAs(Change.Upsert.class);
  }

  @Test
  void anUpdateOutOfTheFilterDeletesItsOwnRow() {
    r.subset("{n: null}", "{}");
    assertUpdatesArriveAs(Change.Delete.class);
  }

  private void assertUpdatesArriveAs(Class<? extends Change.OnDocument> kind) {
    try (Source source = r.now()) {
      r.in("a").updateMany(doc("{}"), doc("{$set: {n: 1}}"));
      assertThat(take(source, keys.size()))
          .hasOnlyElementsOfType(kind)
          .map(change -> CanonicalKey.of(kind.cast(change).id()))
          .containsExactlyInAnyOrderElementsOf(keys);
    }
  }

  @Test
  void rangesAndChunksHaveEachDocumentOnce() {
    try (CopySource source = r.copying()) {
      assertThat(Copying.of(source, r.named("a")).ranges(4, 1).stream().flatMap(List::stream))
          .containsExactlyInAnyOrderElementsOf(keys);
    }
  }

  @Test
  void theKeyOfARowFindsItsDocument() {
    try (CopySource source = r.copying()) {
      List<BsonValue> ids = keys.stream().map(KeyReader::read).toList();
      assertThat(
              Copying.keys(
                  source.find(
                      new CopySource.Wanted(r.named("a"), ids, source.now(), false, false))))
          .containsExactlyInAnyOrderElementsOf(keys);
    }
  }
}
