package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.CopySource.Wanted;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.source.Source;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What leaves a source on a real server, whichever way a document came. */
@NeedsServers
@GuardsData
class PrivateFieldsTest {
  private static final String CANARY = "canary";
  private static final String KEY = "a key of the tests";

  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("private"));

  @BeforeEach
  void create() {
    r.db().runCommand(doc("{create: 'a', changeStreamPreAndPostImages: {enabled: true}}"));
    r.without(fields(KEY));
  }

  @AfterEach
  void drop() {
    r.db().drop();
  }

  private static PrivateFields fields(String key) {
    return new PrivateFields(
        List.of(
            new Field("*", "m", Treatment.MASK),
            new Field("*", "h", Treatment.HASH),
            new Field("*", "in.x", Treatment.EXCLUDE)),
        key);
  }

  private static void assertHidden(Change.Streamed change) {
    assertThat(change.event().raw().toDocument().toJson()).doesNotContain(CANARY);
  }

  @Test
  void streamSnapshotAndLookupDeliverTheSameDocument() {
    r.before(PreImage.WHEN_AVAILABLE);
    try (Source source = r.now();
        CopySource copying = r.copying()) {
      r.in("a")
          .insertOne(doc("{_id: 1, m: 'canary', h: 'canary', in: [{x: 'canary', y: 1}], n: 0}"));
      r.in("a").updateOne(doc("{_id: 1}"), doc("{$set: {'in.0.x': 'canary2', n: 1}}"));
      List<Change.Streamed> changes = take(source, 2);
      changes.forEach(PrivateFieldsTest::assertHidden);
      BsonDocument streamed = ((Change.Upsert) changes.getLast()).document().toDocument();
      assertThat(streamed.getString("m").getValue()).isEqualTo("***");
      assertThat(streamed.getString("h").getValue()).hasSize(64);
      assertThat(streamed.get("in")).isEqualTo(doc("{in: [{y: 1}]}").get("in"));

      long now = copying.now();
      Outcome found =
          copying.find(new Wanted(r.named("a"), List.of(new BsonInt32(1)), now, true, false));
      Outcome read = Copying.of(copying, r.named("a")).read(Copying.ALL, now, 10);
      for (Outcome each : List.of(found, read)) {
        Row row = ((Outcome.Rows) each).rows().iterator().next();
        assertThat(row.document().toDocument()).isEqualTo(streamed);
        assertThat(row.id().toValue()).isEqualTo(new BsonInt32(1));
      }

      r.in("a").deleteOne(doc("{_id: 1}"));
      Change.Streamed delete = take(source, 1).getFirst();
      assertHidden(delete);
      assertThat(delete.event().raw().toDocument().getDocument("fullDocumentBeforeChange"))
          .isEqualTo(streamed);
    }
  }

  @Test
  void deltasHaveChangedFieldsWithoutPrivateValues() {
    r.full(FullDocument.DELTA);
    r.in("a").insertOne(doc("{_id: 1, m: {a: 1}, in: [{x: 1}]}"));
    try (Source source = r.now()) {
      r.in("a")
          .updateOne(
              doc("{_id: 1}"), doc("{$set: {'m.a': 'canary', 'in.0.x': 'canary', h: 'canary'}}"));
      Change.Streamed patch = take(source, 1).getFirst();
      assertThat(patch).isInstanceOf(Change.Patch.class);
      assertHidden(patch);
      BsonDocument updated =
          patch
              .event()
              .raw()
              .toDocument()
              .getDocument("updateDescription")
              .getDocument("updatedFields");
      assertThat(updated.keySet()).containsExactlyInAnyOrder("m", "h");
    }
  }

  @Test
  void aDocumentThatMustBeFetchedIsChangedToo() {
    r.before(PreImage.WHEN_AVAILABLE);
    try (Source source = r.now()) {
      String text = CANARY.repeat(1_400_000);
      r.in("a").insertOne(doc("{_id: 1}").append("m", new BsonString(text)));
      r.in("a")
          .updateOne(
              doc("{_id: 1}"),
              doc("{}").append("$set", doc("{n: 1}").append("m", new BsonString(text + "2"))));
      List<Change.Streamed> changes = take(source, 2);
      changes.forEach(PrivateFieldsTest::assertHidden);
      assertThat(((Change.Upsert) changes.getLast()).document().toDocument())
          .isEqualTo(doc("{_id: 1, m: '***', n: 1}"));
    }
  }

  @Test
  void aFilterTestsTheOriginalValue() {
    r.subset("{$expr: {$eq: ['$m', 'canary']}}", "{}");
    try (Source source = r.now()) {
      r.in("a").insertOne(doc("{_id: 1, m: 'canary'}"));
      r.in("a").insertOne(doc("{_id: 2, m: '***'}"));
      List<Change.Streamed> changes = take(source, 2);
      assertThat(changes.stream().map(Reading::brief)).containsExactly("insert a 1", "delete a 2");
      changes.forEach(PrivateFieldsTest::assertHidden);
    }
  }

  @Test
  void errorsOfAFilterDoNotShowTheValueThatItFailsFor() {
    r.subset("{$expr: {$gt: [{$toInt: '$m'}, 0]}}", "{}");
    r.in("a").insertOne(doc("{_id: 1, m: 'canary'}"));
    try (Source source = r.now();
        CopySource copying = r.copying()) {
      r.in("a").insertOne(doc("{_id: 2, m: 'canary'}"));
      assertThatThrownBy(() -> take(source, 1))
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> {
                StringWriter trace = new StringWriter();
                e.printStackTrace(new PrintWriter(trace));
                assertThat(trace.toString()).contains("ConversionFailure").doesNotContain(CANARY);
              });
      Outcome refused = Copying.of(copying, r.named("a")).read(Copying.ALL, copying.now(), 10);
      assertThat(refused.toString()).contains("ConversionFailure").doesNotContain(CANARY);
    }
  }

  @Test
  void theScopeChangesWithTheFieldsAndWithTheKey() {
    String with = r.options().scopeOf(CopyState.Edits.NONE);
    String otherKey = r.without(fields(KEY + "2")).options().scopeOf(CopyState.Edits.NONE);
    String none = r.without(PrivateFields.NONE).options().scopeOf(CopyState.Edits.NONE);
    assertThat(with).isNotEqualTo(otherKey).endsWith(" " + none).doesNotContain(KEY);
    assertThat(none).doesNotContain(" ");
  }
}
