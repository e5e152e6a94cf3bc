package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import dev.millrace.targets.iceberg.HttpStub.Request;
import dev.millrace.targets.iceberg.settings.CatalogVendor;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules that vendors document, or that their users have reported. */
@SystemTest
class HostedCatalogsTest extends HostedCatalogFixture {
  private static final String SIGV4 =
      "rest.auth.type: sigv4, rest.signing-region: us-east-1, rest.access-key-id: test-id, rest.secret-access-key: test-secret, rest.signing-name: ";

  private static boolean lacksLocation(Request request) {
    return request.is(CREATE) && Document.parse(request.body()).get("location") == null;
  }

  @ParameterizedTest
  @ValueSource(strings = {SIGV4 + "glue", "name: behind_a_gateway"})
  void glueGetsLocationsAndNoPurge(String properties) {
    connect(properties);
    Path database = folder.resolve("database");
    ((SupportsNamespaces) lake.lake().catalog())
        .createNamespace(
            lake.lake().identifier("orders").namespace(),
            new HashMap<>(Map.of("location", "file://" + database + "/")));
    refuse(HostedCatalogsTest::lacksLocation, 400, "Location information cannot be null");
    refuse(it -> it.is("DELETE .*purgeRequested=true"), 400, "no purge");
    start("");
    commit(orders(2, "a"));
    assertThat(lake.values("orders")).containsExactly("0 a", "1 a");
    assertThat(database).isDirectoryContaining("glob:**/orders-*");

    commit(source.drop(ORDERS));
    maintainAfter(Duration.ofHours(3));
    assertThat(lake.tableNames()).isEmpty();
    assertThat(database).isDirectoryNotContaining("glob:**/orders-*");
  }

  @Test
  void glueWithoutALocationSaysWhatToSet() {
    connect(SIGV4 + "glue");
    assertThatThrownBy(() -> start("")).hasMessageContainingAll("MR-ICEBERG-STORAGE", "type: glue");
    assertThat(problems("")).extracting(Finding::code).containsExactly("MR-ICEBERG-STORAGE");
    assertThat(catalog.seen("POST.*")).isEmpty();
  }

  @Test
  void s3TablesGetsNamesThatAthenaReads() {
    connect(SIGV4 + "s3tables");
    refuse(it -> it.is(CREATE) && !lacksLocation(it), 400, "the service chooses");
    start("");
    commit(
        put("{_id: 1, createdAt: 'a', CreatedAt: 'b'}"),
        put(new Namespace("shop", "_User"), 1, "a"),
        put(new Namespace("shop", "Aufträge"), 1, "a"));

    assertThat(lake.tableNames()).containsExactly("auftrage", "orders", "user");
    assertThat(lake.column("orders", "createdat")).containsExactly("a");
    assertThat(lake.column("orders", "createdat_")).containsExactly("b");
    assertThat(problems("erase_within: 720h"))
        .extracting(Finding::code)
        .containsExactly("MR-ICEBERG-READERS", "MR-ICEBERG-ERASE");
  }

  @Test
  void s3TablesGetsAValidNameForEachCollection() {
    RandomGenerator random = new SplittableRandom(1);
    List<String> parts =
        List.of("_", "a", "A", "ä", "ß", "İ", "订", "😀", "-", "7", "millrace_", "x".repeat(40));
    IcebergNames names = new IcebergNames(CatalogVendor.S3_TABLES);
    TableName template = lake.target("").tables().name();
    Set<String> taken = new HashSet<>();
    Stream.generate(() ->
            random
                .ints(random.nextInt(1, 5), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining()))
        .distinct()
        .limit(2_000)
        .forEach(
            it -> taken.add(names.table(template, new Namespace("_shop", it), taken::contains)));

    assertThat(taken).hasSize(2_000).allMatch(it -> it.matches("(?!_)[a-z0-9_]{1,255}(?<!_)"));
  }

  @Test
  void unityGetsPlainTablesAndOneSnapshotAtATime() {
    connect("");
    refuse(
        it -> it.is(CREATE) && it.body().matches(".*(identifier-field-ids|\"write\\.).*"),
        400,
        "not allowed");
    refuse(
        it -> it.body().matches(".*add-snapshot.*add-snapshot.*"),
        409,
        "Adding multiple snapshots in a single update is not supported.");
    start("");
    commit(put("{_id: 1, value: 1}"), put("{_id: 2, value: 2}"));
    // Widening the column then also moves this sort order, in the commit's second part.
    lake.table("orders").replaceSortOrder().asc("value").commit();
    commit(put("{_id: 2, value: 2.5}"));
    commit(put("{_id: 3, value: 3}"));

    assertThat(lake.values("orders")).containsExactly("1 1.0", "2 2.5", "3 3.0");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void polarisGetsAnotherFolderForTheNameOfARenamedTable() {
    connect("");
    start("");
    commit(put(ORDERS, 1, "a"));
    commit(source.rename(ORDERS, ITEMS));
    refuse(HostedCatalogsTest::lacksLocation, 403, "conflicts with existing table at location");
    commit(put(ORDERS, 2, "b"));

    assertThat(lake.values("orders")).containsExactly("2 b");
    assertThat(lake.table("orders").location()).isNotEqualTo(lake.table("items").location());
  }

  @Test
  void polarisGetsTheParentOfANamespaceFirst() {
    connect("namespace: raw.shop", "");
    refuse(
        it ->
            it.is("POST .*/namespaces")
                && catalog.seen("POST .*/namespaces").stream()
                    .noneMatch(earlier -> earlier.body().contains("[\"raw\"]")),
        404,
        "no parent");
    start("");
    commit(put(ORDERS, 1, "a"));
    assertThat(lake.values("orders")).containsExactly("1 a");
  }

  @Test
  void aCollectionMayHaveTheNameOfAMetadataTable() {
    connect("");
    start("");
    commit(put(new Namespace("shop", "files"), 1, "a"));
    assertThat(lake.values("files")).containsExactly("1 a");
    assertThat(catalog.seen(".*//.*")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET .*/tables\\?.* | FAULT | list the tables",
        ".*add-schema.* | FAULT | add a column",
        ".*added-delete-files.* | FAULT | format_version: 3",
        ".*\"format-version\":\"2\".* | FAULT | format version 2",
        ".*add-spec.*bucket.* | FAULT | partition by bucket",
        ".*remove-snapshots.* | WARNING | maintenance: false",
        ".*/rename.* | WARNING | copy the rows"
      })
  void checkNamesWhatTheCatalogRefuses(String request, Finding.Level level, String words) {
    connect("");
    refuse(it -> (it.method() + " " + it.uri() + it.body()).matches(request), 406, "not here");

    assertThat(problems("layout: {orders: {partition_by: [day(at), 'bucket(4, id)']}}"))
        .singleElement()
        .returns(level, Finding::level)
        .asString()
        .contains(words, "not here");
    try (TestLake direct = new TestLake(folder, rest)) {
      assertThat(direct.lake().hasNamespace() ? direct.tableNames() : List.of()).isEmpty();
    }
  }

  @Test
  void theConfigurationsOfThePageAreValid() throws IOException {
    String page = Files.readString(Path.of("README.md"));
    List<IcebergTarget> targets =
        Pattern.compile("(?s)### (?:AWS|Amazon|Databricks|Apache) .*?```yaml\n(.*?)```")
            .matcher(page)
            .results()
            .map(it ->
                Unchecked.get(() -> Files.writeString(folder.resolve("page.yaml"), it.group(1))))
            .map(it ->
                (ConfigResult.Valid)
                    new ConfigReader(
                            Map.of(
                                "MONGO_URI",
                                "mongodb://127.0.0.1/shop",
                                "CLIENT_ID",
                                "a",
                                "CLIENT_SECRET",
                                "b"))
                        .file(it))
            .map(it -> (IcebergTarget) it.config().pipelines().getFirst().target())
            .toList();

    assertThat(targets)
        .allMatch(it -> it.catalog().vendor().readerWithout(it.lake().formatVersion()).isEmpty())
        .extracting(it -> it.catalog().vendor())
        .containsExactly(CatalogVendor.values());
  }
}
