package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Updates;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands tell a user who is about to query the tables. */
@NeedsServers
@SystemTest
class NamesInOutputTest extends CopyFixture {
  private void insert(String collection, String json) {
    source.getCollection(collection).insertOne(Document.parse(json));
  }

  private void assertEachCommandPrints(List<String> lines, String... options) {
    assertThat(run("check", options).out()).as("check before the copy").contains(lines);
    assertThat(copied(options)).contains(lines).doesNotContain("field name", "collection users");
    assertThat(run("status", options).out()).contains(lines);
    assertThat(run("check", options).out()).contains(lines);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqlite", "postgres", "iceberg"})
  void listsTablesAndColumnsWithOtherNames(String type) {
    if (type.equals("postgres")) {
      usePostgres();
    } else if (type.equals("iceberg")) {
      target = "iceberg:" + folder.resolve("lake");
    }
    insert("products", "{id: 'p1', version: 2}");
    insert("lines", "{id: 'l1'}");
    insert("millrace_notes", "{text: 'a'}");

    assertEachCommandPrints(
        List.of(
            "field id is in column id_ of tables lines, products",
            "field version is in column version_ of table products",
            "collection %s.millrace_notes is in table ".formatted(database)));
  }

  @Test
  @NeedsCrate
  void listsTheNamesThatCrateDbCannotHave() throws Exception {
    target = System.getenv("CRATEDB_URL").replaceFirst("^http:", "crate:");
    insert("fs.files", "{meta: {'a.b': 1, 'c%': 2}}");
    String[] schema = {"--set", "schema=" + database};
    String table = "collection %s.fs.files is in table fs_files".formatted(database);

    assertThat(run("check", schema).out()).contains(table);
    assertThat(copied(schema))
        .contains(table, "field meta.a.b is in column data['meta']['a%2Eb'] of table fs_files")
        .doesNotContain("c%");
    for (String each :
        List.of(
            "fs_files",
            "users",
            "orders",
            "carts",
            "millrace_collections",
            "millrace_commits",
            "millrace_state",
            "millrace_suspended",
            "millrace_dead_letters")) {
      try (HttpClient http = HttpClient.newHttpClient()) {
        String drop =
            new Document("stmt", "DROP TABLE IF EXISTS \"%s\".%s".formatted(database, each))
                .toJson();
        http.send(
            HttpRequest.newBuilder(URI.create(System.getenv("CRATEDB_URL")).resolve("/_sql"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(drop))
                .build(),
            HttpResponse.BodyHandlers.discarding());
      }
    }
  }

  @Test
  void namesTheColumnOfAFieldThatWasRenamedInCase() throws SQLException {
    insert("visits", "{userID: 1}");
    assertThat(copied()).doesNotContain("Names that differ");
    source.getCollection("visits").updateMany(new Document(), Updates.rename("userID", "userId"));

    assertThat(copied()).contains("field userId is in column userId_ of table visits");
    assertThat(sql("SELECT userId_ FROM visits")).containsExactly("1");
  }

  @Test
  void omitsTheNamesThatTheSettingsAskFor() {
    insert("visits", "{createdAt: 1, address: {zipCode: 2}}");

    assertThat(
            copied(
                "--set", "snake_case=true", "--set", "flatten=1", "--set", "table=m_{collection}"))
        .doesNotContain("Names that differ");
  }

  @Test
  void statusShowsNoCountForACollectionThatNeededNoSnapshot() {
    copied();
    insert("later", "{n: 1}");
    copied();

    assertThat(run("status").out())
        .containsPattern("later +done +-")
        .containsPattern("users +done +2");
  }

  @Test
  void advisesANewTypeOnlyForValuesOfAnotherType() {
    insert("prices", "{_id: 1, net: 1.5}");
    insert("prices", "{_id: 2, net: NaN}");
    assertThat(copied()).contains("field net lacks 1 value", "NaN").doesNotContain("--retype");
    assertThat(run("verify").err()).contains("field net lacks 1 value").doesNotContain("--retype");

    insert("prices", "{_id: 3, net: true}");
    assertThat(copied()).contains("field net lacks 2 values", "--retype");
    assertThat(run("verify").err()).contains("field net lacks 2 values", "--retype");
  }

  @Test
  void advisesNoNewTypeForTextWithNul() {
    insert("notes", "{_id: 1, body: 'a'}");
    insert("notes", "{_id: 2, body: 'a\\u0000b'}");
    assertThat(copied()).contains("NUL character").doesNotContain("--retype");
    assertThat(copied()).contains("lacks 1 value", "millrace verify").doesNotContain("--retype");
    assertThat(run("verify").err()).contains("NUL character").doesNotContain("--retype");
  }

  @Test
  void givesOneAdviceForManyFieldsAndEndsWithTheResult() {
    insert("people", "{_id: 1, age: 1, zip: 1, 'shoe size': 1}");
    insert("people", "{_id: 2, age: 2, zip: 2, 'shoe size': 2}");
    insert("people", "{_id: 3, age: [], zip: [], 'shoe size': []}");
    String copied = copied();
    assertThat(List.of(copied, run("verify").err()))
        .allSatisfy(it ->
            assertThat(it).containsOnlyOnce("--retype").contains("  age", "  zip", "shoe size"));
    assertThat(copied.lines().toList().getLast()).startsWith("Copied ");
  }
}
