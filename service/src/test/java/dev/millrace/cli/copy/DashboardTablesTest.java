package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** What a dashboard finds in the tables of views that {@code copy} writes again and again. */
@NeedsServers
@SystemTest
class DashboardTablesTest extends CopyFixture {
  private void define(String view, String on, String... stages) {
    source.getCollection(view).drop();
    source.createView(view, on, Stream.of(stages).map(Document::parse).toList());
  }

  @Test
  void aKeyOfAnotherTypeIsAMismatchUntilItsColumnIsRetyped() throws Exception {
    define("report", "users", "{$group: {_id: {$strLenCP: '$name'}}}");
    copied("--views", "report");
    define("report", "users", "{$group: {_id: '$name'}}");

    assertThat(run("copy", "--views", "report").toString()).contains("--retype");
    assertThat(sql("SELECT _mismatches FROM report")).containsOnly("[\"_id\"]");

    String file = folder.resolve("report.yaml").toString();
    run("init", "--views", "report", "-f", file);
    Ran retype =
        Ran.with(
            Map.of(),
            List.of("tables", "upgrade", "-f", file, "--retype", database + ".report._id"));
    assertThat(retype.code()).as(retype.toString()).isZero();
    copied("--views", "report");
    assertThat(sql("SELECT _id FROM report WHERE _mismatches IS NULL"))
        .containsExactlyInAnyOrder("Ada", "Linus");
  }

  @Test
  void aCompoundKeyHasColumnsUnlessItsTableBeganWithoutThem() throws Exception {
    for (String view : List.of("earlier", "report")) {
      define(view, "users", "{$group: {_id: {name: '$name'}}}");
    }
    copied("--views", "earlier,report");
    sql("ALTER TABLE earlier DROP COLUMN _id__name");
    sql("DELETE FROM millrace_columns WHERE table_name = 'earlier' AND column_name = '_id__name'");
    for (String view : List.of("earlier", "report")) {
      define(view, "users", "{$group: {_id: {name: '$name', size: {$strLenCP: '$name'}}}}");
    }

    copied("--views", "earlier,report");

    assertThat(sql("SELECT _id__name || _id__size FROM report WHERE _id IS NOT NULL"))
        .containsExactlyInAnyOrder("Ada3", "Linus5");
    assertThat(sql("SELECT name FROM pragma_table_info('earlier') WHERE name GLOB '_id*'"))
        .containsExactly("_id");
    assertThat(run("verify", "--views", "earlier,report").code()).isZero();
  }

  @Test
  void viewsThatFailOrWereDroppedKeepTheirRowsAndStopNoOther() throws Exception {
    define("counted", "users", "{$count: 'n'}");
    define("dropped", "carts", "{$count: 'n'}");
    define("failing", "orders", "{$group: {_id: null, n: {$sum: {$strLenCP: '$name'}}}}");
    String views = "counted,dropped,failing";
    copied("--views", views);
    source.getCollection("orders").insertOne(new Document("name", 7));
    source.getCollection("dropped").drop();

    for (int users = 3; users <= 4; users++) {
      source.getCollection("users").insertOne(document(users, "Grace"));
      Ran copy = run("copy", "--views", views, "--retry-for", "1ms");

      assertThat(copy.code()).as(copy.toString()).isNotZero();
      assertThat(copy.toString()).contains("MR-VIEW-FAILS", "MR-VIEW-ABSENT");
      assertThat(
              sql(
                  "SELECT n FROM counted UNION ALL SELECT n FROM dropped UNION ALL SELECT n FROM failing"))
          .containsExactly(String.valueOf(users), "2", "8");
    }
    assertThat(failed(ExitCode.FAILED, "--views", views + ",misspelt"))
        .contains("Nothing was copied");
  }

  @Test
  void noCommitShowsTheFormerLeadersBesideThePresentOnes() throws Exception {
    usePostgres();
    define("best", "users", "{$sort: {_id: -1}}", "{$limit: 15}");
    addUsersFrom(100);
    copied("--views", "best");
    sql(
        """
        CREATE TABLE writes (transaction bigint, difference int);
        CREATE FUNCTION note_write() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO writes VALUES (txid_current(), CASE TG_OP WHEN 'INSERT' THEN 1 ELSE -1 END);
          RETURN NULL;
        END $$;
        CREATE TRIGGER noted AFTER INSERT OR DELETE ON best FOR EACH ROW EXECUTE FUNCTION note_write()
        """);
    addUsersFrom(200);

    copied("--views", "best");

    assertThat(sql("SELECT sum(difference) FROM writes GROUP BY transaction")).containsExactly("0");
  }

  private void addUsersFrom(int first) {
    source
        .getCollection("users")
        .insertMany(
            IntStream.range(first, first + 15).mapToObj(it -> document(it, "Ada")).toList());
  }
}
