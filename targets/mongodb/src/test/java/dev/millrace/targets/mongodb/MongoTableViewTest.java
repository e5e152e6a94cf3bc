package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.table.TableView;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@GuardsData
class MongoTableViewTest {
  private final MongoDatabase database = Lab.mongo().client().getDatabase(Lab.freshName("view"));
  private final Namespace name = new Namespace(database.getName(), "items");
  private final Secret uri = new Secret(Lab.mongo().uri());
  private final TableView view =
      new MongoTarget(uri, uri, Map.of(), database.getName(), false)
          .parts()
          .tables()
          .orElseThrow()
          .open("shop");

  @AfterEach
  void end() {
    view.close();
    database.drop();
  }

  private void fill(String options, Stream<String> ids) {
    database.runCommand(BsonDocument.parse("{create: 'items', %s}".formatted(options)));
    database
        .getCollection("items", BsonDocument.class)
        .insertMany(ids.map(id -> BsonDocument.parse("{_id: %s}".formatted(id))).toList());
  }

  private List<String> keys(int most) {
    List<String> all = new ArrayList<>();
    List<String> page;
    do {
      page = view.keys(name, all.isEmpty() ? null : all.getLast(), most);
      all.addAll(page);
    } while (page.size() == most);
    return all;
  }

  private long examinedBy(Runnable reads) {
    database.runCommand(new Document("profile", 2));
    reads.run();
    database.runCommand(new Document("profile", 0));
    List<Document> entries =
        database
            .getCollection("system.profile")
            .find(Filters.exists("docsExamined"))
            .into(new ArrayList<>());
    assertThat(entries).isNotEmpty();
    return entries.stream().mapToLong(it -> it.get("docsExamined", Number.class).longValue()).sum();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "collation: {locale: 'en', strength: 2}",
        "clusteredIndex: {key: {_id: 1}, unique: true}"
      })
  void listsIdsOfAllTypesOnceWhereverAPageEnds(String options) {
    fill(
        options,
        Stream.of(
            "{$minKey: 1}",
            "null",
            "1",
            "2.5",
            "'a'",
            "'B'",
            "'c'",
            "{a: 1}",
            "true",
            "{$maxKey: 1}"));
    List<String> all = keys(100);
    assertThat(all).hasSize(10);
    for (int most = 1; most <= all.size(); most++) {
      assertThat(keys(most)).as("pages of " + most).isEqualTo(all);
    }
    assertThat(view.existing(name, all)).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void listsKeysWithoutFetchingDocuments() {
    fill("", IntStream.range(0, 500).mapToObj(String::valueOf));
    assertThat(examinedBy(() -> assertThat(keys(100)).hasSize(500))).isZero();
  }

  @Test
  void findsDistantIdsOfAClusteredCollectionWithoutAScan() {
    fill(
        "clusteredIndex: {key: {_id: 1}, unique: true}",
        IntStream.range(0, 500).mapToObj(String::valueOf));
    assertThat(examinedBy(() -> assertThat(view.existing(name, List.of("1", "498"))).hasSize(2)))
        .isLessThan(50);
  }
}
