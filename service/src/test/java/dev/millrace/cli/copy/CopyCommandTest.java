package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@SystemTest
class CopyCommandTest extends CopyFixture {
  @Test
  void secondRunBringsTheTargetUpToDate() throws SQLException {
    source.createView("names", "users", List.of());
    assertThat(copied())
        .contains("6 documents and 0 changes")
        .contains("Skipped 1 view, which needs --views: names\n");
    change(source);

    assertThat(copied()).contains("0 documents and 3 changes").containsPattern("carts +dropped");

    assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Edsger", "Grace");
    assertThat(sql("SELECT name FROM sqlite_master")).doesNotContain("carts");
    assertVerified();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fillsAnEmptiedTableAgain(boolean postgres) throws SQLException {
    if (postgres) {
      usePostgres();
    }
    copied();
    sql(postgres ? "TRUNCATE users" : "DELETE FROM users");
    source.getCollection("users").insertOne(document(3, "Grace"));

    assertThat(copied()).containsPattern("orders +0 +0");

    assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Ada", "Linus", "Grace");
  }

  @Test
  void excludedCollectionKeepsItsTableAndCatchesUpLater() throws SQLException {
    copied();
    change(source);

    assertThat(copied("--exclude", "users,c*")).containsPattern("users +left out");
    assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Ada", "Linus");
    assertThat(sql("SELECT name FROM carts")).hasSize(2);

    copied();
    assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Edsger", "Grace");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacesForeignRowsOnlyOnRequest(boolean postgres) throws SQLException {
    if (postgres) {
      usePostgres();
    }
    sql("CREATE TABLE users (id TEXT PRIMARY KEY, document TEXT, version TEXT)");
    sql("INSERT INTO users VALUES ('mine', '{}', NULL)");

    assertThat(failed(1)).contains(CopyCodes.OCCUPIED, "table users");
    copied("--collections", "orders");
    assertThat(failed(1)).contains("table users").doesNotContain("table orders");
    assertThat(sql("SELECT id FROM users")).containsExactly("mine");

    copied("--overwrite");
    assertThat(sql("SELECT id FROM users ORDER BY id")).containsExactly("1", "2");
    assertThat(failed(1, "--pipeline", "another")).contains("table orders");
  }

  @Test
  void everyRunNamesTheValuesThatColumnsLack() {
    copied();
    source
        .getCollection("users")
        .updateMany(new Document(), new Document("$set", new Document("name", List.of("A", "B"))));
    // Without a value of the old type, the column would get the new one.
    source.getCollection("users").insertOne(document(3, "Grace"));

    assertThat(List.of(copied(), copied()))
        .allSatisfy(summary ->
            assertThat(summary)
                .contains("complete, but columns lack values", "field name lacks 2 values"));
  }

  @Test
  void refusesWhatCannotArrive() {
    source.createView("names", "users", List.of());
    assertThat(failed(1, "--collections", "names")).contains("is a view");
    assertThat(failed(1, "--collections", "users,oders")).contains("matches oders");
    assertThat(failed(1, "--database", database + "x")).contains("does not exist");
    assertThat(Path.of(target)).doesNotExist();
  }

  @Test
  void failsUntilTheTargetAcceptsEveryDocument() throws SQLException {
    copied();
    sql("CREATE UNIQUE INDEX one_name ON users (name)");
    source.getCollection("users").insertOne(document(3, "Ada"));

    assertThat(failed(1)).contains("users: the target rejected 1 document");
    assertThat(failed(1)).contains(CopyCodes.INCOMPLETE);

    sql("DROP INDEX one_name");
    copied();
    assertThat(sql("SELECT id FROM users")).hasSize(3);
  }

  @Test
  void checkGivesItsAdviceOnceForNamesWithSpaces() {
    for (Object value : List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, "unknown")) {
      source
          .getCollection("trips")
          .insertOne(
              new Document("birth year", value)
                  .append("start station id", value)
                  .append("zip", value));
    }
    usePostgres();

    assertThat(run("check").out()).contains("birth year").containsOnlyOnce("--retype");
  }
}
