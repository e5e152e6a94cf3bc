package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Filters;
import dev.millrace.cli.Ran;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.SQLException;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy with nothing to do reads neither documents nor rows, and still reports all it should. */
@NeedsServers
@SystemTest
class IdleCopyTest extends CopyFixture {
  @Test
  void readsOnlyNewCollectionsOfTheSource() {
    copied();
    source.getCollection("accounts").insertOne(new Document("password", "made-up"));
    source.runCommand(new Document("profile", 2));

    Ran ran = run("copy");

    source.runCommand(new Document("profile", 0));
    assertThat(ran.code()).as(ran.toString()).isZero();
    assertThat(ran.err()).contains("password");
    // The check that the database has data looks at one document, of whichever collection is first.
    assertThat(
            source
                .getCollection("system.profile")
                .distinct("ns", Filters.gt("docsExamined", 0), String.class))
        .contains(database + ".accounts")
        .hasSizeLessThanOrEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsOldMissingValuesWithAndWithoutTheirIndex(boolean isPostgres) throws SQLException {
    if (isPostgres) {
      usePostgres();
    }
    source.getCollection("users").insertOne(new Document("age", 36));
    copied();
    source.getCollection("users").insertOne(new Document("age", "unknown"));
    run("copy");

    assertThat(run("copy").toString()).contains("field age lacks 1 value");
    sql("DROP INDEX millrace_mismatches_users");
    assertThat(run("copy").toString()).contains("field age lacks 1 value");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void namesADroppedColumnUntilItsFieldIsExcluded(boolean isPostgres) throws SQLException {
    if (isPostgres) {
      usePostgres();
    }
    copied();
    sql("ALTER TABLE users DROP COLUMN name");

    assertThat(copied())
        .contains("table users lacks column name", "--set 'collections.orders=")
        .doesNotContain("up to date", "table orders");
    assertThat(failed(2, "--set", "collections.users={exclude: [name}"))
        .contains("--set collections", "matching brackets")
        .doesNotContain("at line");
    assertThat(copied("--set", "collections.users={exclude: [name]}")).contains("up to date");
  }

  @Test
  void namesADroppedColumnOfAChildTable() throws SQLException {
    source.getCollection("orders").insertOne(Document.parse("{items: [{sku: 'a', count: 1}]}"));
    String setting = "collections.orders={child_tables: [items]}";
    copied("--set", setting);
    sql("ALTER TABLE orders__items DROP COLUMN sku");

    assertThat(copied("--set", setting)).contains("lacks column sku").doesNotContain("up to date");
  }
}
