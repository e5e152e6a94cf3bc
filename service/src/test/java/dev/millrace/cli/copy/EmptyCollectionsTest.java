package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.SystemTest;
import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class EmptyCollectionsTest extends CopyFixture {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void createsATableThatGetsItsColumnsWithTheFirstDocuments(boolean isPostgres)
      throws SQLException {
    if (isPostgres) {
      usePostgres();
    }
    source.createCollection("refunds");
    copied();
    sql("CREATE VIEW refunded AS SELECT id FROM refunds");
    assertThat(sql("SELECT id FROM refunded")).isEmpty();

    source.getCollection("refunds").insertOne(document(9, "Ada"));
    source.getCollection("refunds").insertOne(document(10, "Linus"));
    copied();

    assertThat(sql("SELECT name FROM refunds ORDER BY _id")).containsExactly("Ada", "Linus");
  }
}
