package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.ChangeStreamIterable;
import dev.millrace.lab.Lab;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.NameFilter;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a real server lets through. */
@NeedsServers
@GuardsData
class NameFilterTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("names"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  @ParameterizedTest
  @CsvSource({
    "a a.b, '', a a.b",
    "a*, '', a a.b axb",
    "a* b, a.b, a axb b",
    "*, a* , b",
    "*, a b, a.b axb",
    "b, *, ''"
  })
  void letsTheScopeThroughAndRenames(String patterns, String removed, String expected) {
    BsonTimestamp start = write();
    String database = r.db().getName();

    for (String uri : List.of("mongodb://localhost", "mongodb+srv://x.example.mongodb.net")) {
      Scope one =
          new Scope(database, names("", patterns), Set.of(), Set.copyOf(names("", removed)));
      Scope all =
          new Scope(
              null,
              names(database + ".", patterns),
              Set.of(),
              Set.copyOf(names(database + ".", removed)));
      assertThat(beforeRename(r.db().watch(stages(one, uri)), start))
          .isEqualTo(names("", expected));
      assertThat(beforeRename(r.client().watch(stages(all, uri)), start))
          .isEqualTo(names("", expected));
    }
  }

  @Test
  void starInTheDatabaseReachesIntoTheCollectionAsInTheScope() {
    BsonTimestamp start = write();
    Scope scope = new Scope(null, List.of(r.db().getName() + "*.b"), Set.of());

    assertThat(scope.includes(r.named("a.b"))).isTrue();
    assertThat(beforeRename(r.client().watch(stages(scope, "mongodb://localhost")), start))
        .containsExactly("a.b", "b");
  }

  /** Inserts into some collections, then renames another one; returns a time before that. */
  private BsonTimestamp write() {
    BsonTimestamp start =
        r.db()
            .runCommand(Reading.doc("{create: 'old'}"), BsonDocument.class)
            .getTimestamp("operationTime");
    for (String name : List.of("a", "a.b", "axb", "b")) {
      r.in(name).insertOne(new BsonDocument());
    }
    r.in("old").renameCollection(new MongoNamespace(r.db().getName(), "new"));
    return start;
  }

  private static List<String> names(String prefix, String words) {
    return Stream.of(words.split(" ")).filter(it -> !it.isEmpty()).map(prefix::concat).toList();
  }

  private static List<BsonDocument> stages(Scope scope, String uri) {
    return List.of(new BsonDocument("$match", NameFilter.of(scope, uri)));
  }

  private static List<String> beforeRename(ChangeStreamIterable<?> stream, BsonTimestamp start) {
    List<String> collections = new ArrayList<>();
    try (var events =
        stream.startAtOperationTime(start).withDocumentClass(BsonDocument.class).cursor()) {
      for (BsonDocument event = events.next(); !event.containsKey("to"); event = events.next()) {
        collections.add(event.getDocument("ns").getString("coll").getValue());
      }
    }
    return collections;
  }
}
