package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.SQLException;
import org.bson.Document;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy ends only when the columns have followed their fields, or it names the command. */
@NeedsServers
@SystemTest
class RetypingCopyTest extends CopyFixture {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsARetypeOnceAndANeededCommandEachTime(boolean isPostgres) throws SQLException {
    if (isPostgres) {
      usePostgres();
    }
    setInAllUsers(new Document("zip", 8000).append("rank", "9"));
    copied();
    sql("CREATE INDEX by_rank ON users (rank)");
    setInAllUsers(new Document("zip", "CH-8000").append("rank", 10));

    assertThat(copied())
        .contains(
            "column zip of table users has changed its type",
            "--retype " + database + ".users.rank",
            "Some columns need another type")
        .doesNotContain("users.zip");
    assertThat(sql("SELECT zip FROM users")).containsExactly("CH-8000", "CH-8000");

    assertThat(copied()).contains("users.rank").doesNotContain("zip");
  }

  private void setInAllUsers(Document fields) {
    source.getCollection("users").updateMany(new Document(), new Document("$set", fields));
  }
}
