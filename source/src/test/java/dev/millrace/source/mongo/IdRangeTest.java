package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.options.IdRange;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pipelines that share a collection by the {@code _id} of its documents. */
@NeedsServers
@GuardsData
class IdRangeTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("range"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  private MongoSourceOpener opener(IdRange range) {
    MongoSourceOptions all = r.options();
    return new MongoSourceOpener(all.with(all.scope(), range));
  }

  /** The snapshot and the stream of a range have the same documents, whatever their types. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void eachDocumentIsInOneRange(int seed) {
    Random random = new Random(seed);
    MongoCollection<BsonDocument> mixed = r.in("mixed");
    Copying.insert(mixed, Copying.mixedIds(200, seed));
    List<BsonValue> ids = new ArrayList<>();
    mixed.find().sort(doc("{_id: 1}")).forEach(document -> ids.add(document.get("_id")));
    TreeSet<Integer> places = new TreeSet<>();
    for (int i = 0; i < 4; i++) {
      places.add(random.nextInt(ids.size()));
    }
    List<IdRange> ranges = IdRange.between(places.stream().map(ids::get).toList());
    List<Source> sources = new ArrayList<>();
    ranges.forEach(range ->
        sources.add(
            opener(range).open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)));
    mixed.updateMany(new BsonDocument(), doc("{$set: {changed: 1}}"));
    mixed.drop();
    Copying.insert(mixed, ids);

    int begin = 0;
    List<Integer> ends = new ArrayList<>(places);
    ends.add(ids.size());
    for (int i = 0; i < ranges.size(); i++) {
      List<String> expected =
          ids.subList(begin, ends.get(i)).stream().map(CanonicalKey::of).toList();
      begin = ends.get(i);
      List<String> changed = new ArrayList<>();
      List<String> others = new ArrayList<>();
      try (Source source = sources.get(i)) {
        for (Change.Streamed change : Reading.take(source, 2 * expected.size() + 2)) {
          if (change instanceof Change.OnDocument it) {
            changed.add(CanonicalKey.of(it.id()));
          } else {
            others.add(change.event().operation().wireName());
          }
        }
      }
      assertThat(others).containsExactly("drop", "create");
      assertThat(changed.subList(0, expected.size()))
          .as("%s", ranges.get(i))
          .containsExactlyInAnyOrderElementsOf(expected);
      assertThat(changed.subList(expected.size(), changed.size()))
          .containsExactlyInAnyOrderElementsOf(expected);
      try (CopySource source = opener(ranges.get(i)).copying(CopyState.Edits.NONE)) {
        assertThat(
                Copying.of(source, r.named("mixed")).ranges(3, 20).stream().flatMap(List::stream))
            .as("%s", ranges.get(i))
            .containsExactlyElementsOf(expected);
      }
    }
  }

  @Test
  void aRangeIsNotAmongWhatHasAllCollectionsCopiedAgain() {
    String whole = r.options().scopeOf(CopyState.Edits.NONE);
    List<IdRange> ranges = IdRange.between(List.of(new BsonInt32(5), new BsonString("a b/c")));
    assertThat(ranges).hasSize(3);
    for (IdRange range : ranges) {
      MongoSourceOptions options = r.options().with(r.options().scope(), range);
      assertThat(options.scopeOf(CopyState.Edits.NONE)).startsWith(whole + "/").doesNotContain(" ");
    }
    assertThat(IdRange.between(List.of())).containsExactly(IdRange.ALL);
  }
}
