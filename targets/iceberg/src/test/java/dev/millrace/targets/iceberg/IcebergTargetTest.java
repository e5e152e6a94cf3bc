package dev.millrace.targets.iceberg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.config.ConfigResult;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.Lab;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.RawValue;
import dev.millrace.table.MissingPart;
import dev.millrace.table.TableView;
import dev.millrace.targets.Trial;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.settings.TableLayout;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.testing.LoggedWarnings;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.transforms.UnknownTransform;
import org.apache.iceberg.types.Types;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings, logins, {@code check}, {@code verify} and dead letters. */
@SystemTest
class IcebergTargetTest extends LakeFixture {
  private List<Finding> check(IcebergTarget target) {
    return target.check(
        new Trial(
            "shop",
            Optional.empty(),
            List.of(source.read(ORDERS, BsonDocument.parse("{_id: 1, x: 0.5}"), Generation.NONE))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "format_version: 3 | sink.warehouse",
        "warehouse: s3://b/p | a catalog for the warehouse",
        "warehouse: gs://b | a catalog for the warehouse",
        "warehouse: hdfs://b | another kind of storage",
        "warehouse: 123456789012, catalog: {type: glue} | glue.id",
        "catalog: {type: glue, uri: \"https://h\"} | type: rest",
        "namespace: a.b, catalog: {type: glue} | as AWS Glue requires",
        "namespace: a-b, catalog: {type: rest, uri: \"https://h\", rest.signing-name: s3tables} | as S3 Tables requires",
        "namespace: a.b, catalog: {type: rest, uri: \"https://h/unity-catalog/iceberg-rest\"} | without its catalog",
        "catalog: {type: rest} | sink.catalog.uri",
        "catalog: {type: rest, uri: \"https://u:s3cr3t@h\"} | without a login",
        "warehouse: w, commit_interval: 2h | at most 1h",
        "warehouse: w, collections: {a: {history: true}} | history",
        "warehouse: w, layout: {a: {partition_by: [week(at)]}} | bucket(16, id)",
        "warehouse: w, layout: {a: {numbers: {n: float}}} | long, double"
      })
  void refusesWrongSettingsInWords(String settings, String words) {
    assertThat(TestLake.configure(folder, settings))
        .isNotInstanceOf(ConfigResult.Valid.class)
        .asString()
        .contains(words)
        .doesNotContain("s3cr3t");
  }

  @Test
  void acceptsOnlyLayoutsThatIcebergAccepts() {
    RandomGenerator random = new SplittableRandom(1);
    List<String> parts =
        List.of("", " ", "0", "1", "38", "39", "99999999999", "id", "ü", "-1", ")");
    Set<Object> accepted = new HashSet<>();
    for (int i = 0; i < 5_000; i++) {
      String text =
          List.of("Bucket", "truncate", "DECIMAL", "day").get(i % 4)
              + random
                  .ints(random.nextInt(3), 0, parts.size())
                  .mapToObj(parts::get)
                  .collect(Collectors.joining(", ", "(", ")"));
      TableLayout.partition(text)
          .ifPresent(it -> accepted.add(Transforms.fromString(it.transform())));
      TableLayout.numberType(text).ifPresent(it -> accepted.add(Types.fromPrimitiveString(it)));
    }
    assertThat(accepted).hasSize(12).doesNotHaveAnyElementsOfTypes(UnknownTransform.class);
  }

  @Test
  void checkCoversTheNamesInALayout() {
    IcebergTarget target =
        lake.target("layout: {orders: {partition_by: [X, id, _id], numbers: {y: long}}}");
    assertThat(check(target))
        .filteredOn(it -> it.code().equals("MR-ICEBERG-PARTITION"))
        .singleElement()
        .matches(it -> it.message().endsWith("no column X: did you mean x?"));
    assertThat(target.namedFields())
        .map(it -> it.setting() + it.path())
        .containsExactly("sink.layout.orders.numbers[y]");
  }

  @Test
  void checkShowsTheColumnsAndLeavesNothing() {
    assertThat(check(new TestLake(folder).target("")))
        .allMatch(it -> it.level() == Finding.Level.OK);
    assertThat(folder.resolve("lake")).doesNotExist();
    assertThat(check(lake.target("")))
        .contains(Finding.ok("table orders will get columns: id (string), _id (long), x (double)"));
    assertThat(lake.lake().hasNamespace()).isFalse();
  }

  @Test
  void checkReportsAForeignTable() {
    start("");
    lake.lake().catalog().createTable(lake.lake().identifier("orders"), RowFormat.OWN_COLUMNS);
    assertThat(check(lake.target(""))).extracting(Finding::code).contains("MR-ICEBERG-TABLE");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "token: s3cr3t | Bearer s3cr3t",
        "credential: \"ada:s3cr3t\" | Bearer client-credentials-token:sub=ada"
      })
  void logsInAndShowsNoSecret(String login, String header) {
    IcebergTarget target =
        new TestLake(
                folder,
                "warehouse: '%s', catalog: {type: rest, uri: '%s', %s}"
                    .formatted(folder, rest.uri(), login))
            .target("");
    rest.onRequest(it ->
        it.getRequestURI().endsWith("/oauth/tokens") || header.equals(it.getHeader("Authorization"))
            ? Fate.SERVED
            : Fate.FORBIDDEN);
    assertThat(check(target)).allMatch(it -> it.level() == Finding.Level.OK);
    rest.onRequest(
        it -> it.getRequestURI().endsWith("/oauth/tokens") ? Fate.SERVED : Fate.FORBIDDEN);
    assertThat(check(target) + " " + target).contains("MR-ICEBERG-ACCESS").doesNotContain("s3cr3t");
  }

  @Test
  @NeedsServers
  void keepsItsCatalogInPostgres() {
    String database = Lab.freshName("catalog");
    Lab.postgres().createDatabase(database);
    lake =
        new TestLake(
            folder,
            "warehouse: '%s', catalog: {uri: '%s'}"
                .formatted(folder.resolve("lake"), Lab.postgres().url(database)));
    start("");
    commit(orders(2, "a"));
    commit(delete(0), source.rename(ORDERS, ITEMS));
    assertThat(lake.values("items")).containsExactly("1 a");
  }

  @Test
  void findsEveryValueAndIdEqualToItsRow() {
    start("");
    Map<String, RawValue> documents = new HashMap<>();
    List<BsonValue> values = EdgeValues.values();
    for (BsonValue id : EdgeValues.ids()) {
      BsonDocument document = new BsonDocument("_id", id);
      // Every third document has its values in columns of other types.
      int shift = documents.size() % 3 == 0 ? documents.size() : 0;
      IntStream.range(0, values.size())
          .forEach(i -> document.append("f" + i, values.get((i + shift) % values.size())));
      documents.put(CanonicalKey.of(id), RawValue.of(document));
      write(source.insert(ORDERS, document));
    }
    commit();
    try (TableView view = lake.target("").parts().tables().orElseThrow().open("shop")) {
      assertThat(view.knownEqual(ORDERS, documents)).isEqualTo(documents.keySet());
      assertThat(view.keys(ORDERS, null, 10_000))
          .containsExactlyInAnyOrderElementsOf(documents.keySet());
    }
  }

  @Test
  void aDroppedColumnIsMissingUntilTheNextSnapshot() {
    start("");
    BsonDocument order = BsonDocument.parse("{_id: 0, value: 'a'}");
    commit(source.insert(ORDERS, order));
    lake.table("orders").updateSchema().deleteColumn("value").commit();
    try (TableView view = lake.target("").parts().tables().orElseThrow().open("shop")) {
      assertThat(view.knownEqual(ORDERS, Map.of("0", RawValue.of(order)))).isEmpty();
      assertThat(view.missingParts(ORDERS, RawValue.of(order)))
          .extracting(MissingPart::name)
          .containsExactly("column value");
      assertThat(view.droppedColumns(Set.of(ORDERS)))
          .isEqualTo(Map.of(ORDERS, view.missingParts(ORDERS, RawValue.of(order))));

      Generation snapshot = source.generation();
      commit(SnapshotMarkers.reset(ORDERS, snapshot), source.read(ORDERS, order, snapshot));

      assertThat(view.knownEqual(ORDERS, Map.of("0", RawValue.of(order)))).containsExactly("0");
      assertThat(lake.rows("orders").getFirst().getField("value")).isEqualTo("a");
    }
  }

  @Test
  void showsAChangedColumnADuplicateAndAMissingFile() {
    start("");
    commit(orders(3, "a"));
    Map<String, RawValue> documents =
        Stream.of("0", "1", "2")
            .collect(
                Collectors.toMap(
                    id -> id,
                    id -> RawValue.of(BsonDocument.parse("{_id: %s, value: 'a'}".formatted(id)))));
    Table table = lake.table("orders");
    List<Record> rows = lake.rows("orders");
    DataFile edited =
        TestLake.foreignFile(
            table,
            List.of(rows.get(0), rows.get(1).copy("value", "edited"), rows.get(2), rows.get(2)));
    try (TableView view = lake.target("").parts().tables().orElseThrow().open("shop")) {
      assertThat(view.knownEqual(ORDERS, documents)).hasSize(3);
      table.newOverwrite().overwriteByRowFilter(Expressions.alwaysTrue()).addFile(edited).commit();
      assertThat(view.knownEqual(ORDERS, documents)).containsExactly("0");
      Map<String, byte[]> shown = new HashMap<>();
      view.rows(ORDERS, List.of("1", "2"), (key, json, version) -> shown.put(key, json));
      assertThat(shown.get("1")).asString(UTF_8).contains("\"value\": \"edited\"");
      assertThat(shown).containsEntry("2", null);
    }
    table.io().deleteFile(edited.location());
    try (TableView view = lake.target("").parts().tables().orElseThrow().open("shop")) {
      assertThatThrownBy(() -> view.knownEqual(ORDERS, documents))
          .hasMessageContaining(edited.location());
    }
  }

  @Test
  void movesDiscardsAndResolvesDeadLetters() {
    start("");
    commit(source.malformed(ITEMS), source.rename(ITEMS, ORDERS), source.malformed(ITEMS));
    try (DeadLetterStore letters =
        lake.target("").parts().deadLetters().orElseThrow().open("shop")) {
      assertThat(letters.countByCollection()).isEqualTo(Map.of(ITEMS, 1L, ORDERS, 1L));
      assertThat(letters.discard(letters.newest(1))).isOne();
      commit();
      assertThat(letters.countByCollection()).containsOnlyKeys(ORDERS);
      commit(put("{_id: 'malformed'}"));
      assertThat(letters.count(DeadLetterFilter.ALL)).isZero();
    }
  }

  @Test
  void logsADocumentOnceHoweverOftenItIsRejected() {
    start("");
    try (LoggedWarnings log = new LoggedWarnings()) {
      commit(source.malformed(ORDERS));
      commit(source.malformed(ORDERS));
      sink.close();

      assertThat(log.text()).containsOnlyOnce("Number: ");
    }
  }
}
