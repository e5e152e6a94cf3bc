package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.protocol.QueryExpression;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter selects what {@code find} returns on the same server. */
@NeedsServers
@GuardsData
class QueryFilterTest {
  private static final long SEED = Long.getLong("filter.seed", 1);
  private static final int QUERIES = Integer.getInteger("filter.queries", 400);
  private static final int DOCUMENTS = 120;

  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("query"));
  private final RandomQueries random = new RandomQueries(SEED);
  private final List<BsonDocument> documents =
      IntStream.range(0, DOCUMENTS)
          .mapToObj(id -> doc(random.document(3)).append("_id", new BsonInt32(id)))
          .toList();

  @AfterEach
  void drop() {
    r.db().drop();
  }

  private List<Integer> find(String collection, BsonDocument query) {
    return r.in(collection)
        .find(query)
        .sort(doc("{_id: 1}"))
        .map(it -> it.getInt32("_id").getValue())
        .into(new ArrayList<>());
  }

  @Test
  void theExpressionOfARandomQueryIsTrueForWhatItFinds() {
    r.in("a").insertMany(documents);
    QueryExpression expressions =
        new QueryExpression(
            ServerFacts.probe(r.client()).nullMatchesUndefined(),
            ServerFacts.probe(r.client()).nullMatchesInArrays(r.db()));
    List<String> differences = new ArrayList<>();
    int selective = 0;
    for (int i = 0; i < QUERIES; i++) {
      String query = random.query(2);
      List<Integer> found = find("a", doc(query));
      selective += found.isEmpty() || found.size() == DOCUMENTS ? 0 : 1;
      // After $redact, the engine that runs change streams evaluates the expression.
      List<BsonDocument> stages =
          List.of(
              doc("{$redact: '$$KEEP'}"),
              new BsonDocument(
                  "$project",
                  new BsonDocument(
                      "matches", new BsonDocument("$toBool", expressions.of(doc(query))))));
      for (BsonDocument result : r.in("a").aggregate(stages).into(new ArrayList<>())) {
        int id = result.getInt32("_id").getValue();
        if (result.getBoolean("matches").getValue() != found.contains(id)) {
          differences.add(
              "%s is %s for %s".formatted(query, found.contains(id), documents.get(id)));
        }
      }
    }
    assertThat(differences.stream().sorted(Comparator.comparingInt(String::length)).limit(10))
        .as("seed %d", SEED)
        .isEmpty();
    assertThat(selective).isGreaterThan(QUERIES / 3);
  }

  /** No package of 9.0 is at hand, so the expected ids follow its compatibility notes. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'a.b': null}              | 1 2 3 4 6 8
          {'a.b': {$eq: null}}       | 1 2 3 4 6 8
          {'a.b': {$gte: null}}      | 1 2 3 4 6 8
          {'a.b': {$in: [null, 3]}}  | 1 2 3 4 5 6 8
          {'a.b': {$ne: null}}       | 5 7
          {'a.b': {$nin: [null]}}    | 5 7
          {'a.b.c': {$ne: null}}     | 7
          {'a.b': 3}                 | 4 5
          {'a.b': {$exists: true}}   | 4 5 7
          {a: null}                  | 8
          """)
  void comparesAPathThroughArraysWithNullAsMongoDb9Does(String query, String ids) {
    String examples =
        """
        {$documents: [{_id: 1, a: [1]}, {_id: 2, a: []}, {_id: 3, a: [[{b: 3}]]},
          {_id: 4, a: [[{b: 2}], {b: 3}]}, {_id: 5, a: [{b: 3}]}, {_id: 6, a: 1},
          {_id: 7, a: {b: [{c: 1}]}}, {_id: 8}]}
        """;
    BsonDocument match = new BsonDocument("$expr", new QueryExpression(false, true).of(doc(query)));
    List<String> found =
        r.db()
            .aggregate(List.of(doc(examples), new BsonDocument("$match", match)))
            .map(it -> String.valueOf(it.get("_id")))
            .into(new ArrayList<>());
    assertThat(String.join(" ", found)).isEqualTo(ids);
  }

  @Test
  void asksAServerOfVersion9HowItComparesWithNull() {
    ServerFacts real = ServerFacts.probe(r.client());
    ServerFacts nine =
        new ServerFacts(
            "9.0.2", false, real.setName(), real.deployment(), real.sessionTimeout(), real.now());
    r.in("a").insertOne(doc("{_id: 1, a: [1]}"));
    assertThat(nine.nullMatchesInArrays(r.db()))
        .isEqualTo(!find("a", doc("{'a.b': null}")).isEmpty());
  }

  @Test
  void refusesToGuessHowMongoDb9ComparesAnIndexedPathWithNull() {
    assertThatThrownBy(() -> new QueryExpression(false, true).of(doc("{'a.0': null}")))
        .hasMessageContainingAll("a.0", "9.0", "$exists");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", clusteredIndex: {key: {_id: 1}, unique: true}"})
  void insertsLookupsAndSnapshotsSelectWhatFindReturns(String options) {
    List<String> queries =
        Stream.concat(
                Stream.of(
                    "{_id: {$gte: 30, $lt: 90}}",
                    "{_id: 7}",
                    "{$or: [{_id: {$in: [1, 99]}}, {a: null}], $expr: {$ne: ['$b', 1]}}"),
                Stream.generate(() -> random.query(2)).limit(5))
            .toList();
    for (int i = 0; i < queries.size(); i++) {
      r.db().runCommand(doc("{create: 'c%d'%s}".formatted(i, options)));
      r.subsetOf("c" + i, queries.get(i), "{}");
    }
    try (Replica replica = new Replica(r.options(), r.db());
        CopySource copying = r.copying()) {
      for (int i = 0; i < queries.size(); i++) {
        String name = "c" + i;
        r.in(name).insertMany(documents);
        List<Integer> found = find(name, doc(queries.get(i)));
        assertThat(upserted(replica)).as(queries.get(i)).isEqualTo(found);
        r.in(name).updateMany(doc("{_id: {$lt: 50}}"), doc("{$set: {touched: true}}"));
        assertThat(upserted(replica))
            .as(queries.get(i))
            .isEqualTo(found.stream().filter(id -> id < 50).toList());
        assertThat(Copying.of(copying, r.named(name)).all(Copying.ALL, copying.now(), 25))
            .as(queries.get(i))
            .map(Integer::valueOf)
            .isEqualTo(found);
      }
    }
  }

  private static List<Integer> upserted(Replica replica) {
    return replica.catchUp().stream()
        .filter(Change.Upsert.class::isInstance)
        .map(it -> ((Change.Upsert) it).id().toValue().asInt32().getValue())
        .toList();
  }

  @Test
  void refusesToCompareTextUnderACollation() {
    r.subsetOf("a", "{status: 'paid'}", "{}");
    try (Replica replica = new Replica(r.options(), r.db())) {
      r.db().runCommand(doc("{create: 'b', collation: {locale: 'en', strength: 2}}"));
      assertThat(replica.catchUp()).hasSize(1);
      r.in("b").renameCollection(new MongoNamespace(r.database, "a"));
      assertThatThrownBy(replica::catchUp)
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> assertThat(e.failure().code()).isEqualTo("MR-FILTER-COLLATION"));
    }
    assertThat(collationFindings()).containsExactly(Finding.Level.FAULT);
    r.subset("{$expr: {$eq: ['$status', 'paid']}}", "{}");
    assertThat(collationFindings()).containsExactly(Finding.Level.WARNING);
    r.subset("{status: /^paid$/i, n: {$gt: 1, $type: 'int'}}", "{}");
    assertThat(collationFindings()).isEmpty();
  }

  private Stream<Finding.Level> collationFindings() {
    return new Preflight(r.options(), Optional.empty())
        .run().stream().filter(it -> it.code().equals("MR-FILTER-COLLATION")).map(Finding::level);
  }
}
