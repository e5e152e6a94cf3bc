package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values whose types reject them with the SQLSTATE of a syntax error, as for a wrong statement. */
@NeedsServers
@SystemTest
class RejectedValuesTest extends ColumnFixture {
  private static final String DEAD_LETTERS = "SELECT id FROM millrace_dead_letters ORDER BY id";

  private final PostgresSchema place = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return place;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          tsquery   | 'a'     | 'secret secret'
          jsonpath  | '$.a'   | 'secret secret'
          tsquery[] | ['a']   | ['a', 'secret secret']
          search    | 'a'     | 'secret secret'
          """)
  void costsOnlyItsDocument(String type, String good, String bad) {
    execute("CREATE DOMAIN search AS tsquery NOT NULL");
    declare("v " + type);
    open(settings("{}"));
    String order = "{_id: %d, v: %s}";

    deliver(order(order.formatted(1, bad)));
    deliver(
        IntStream.range(2, 10)
            .mapToObj(id -> order(order.formatted(id, id % 2 == 0 ? good : bad)))
            .toArray(Change[]::new));

    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT id FROM orders ORDER BY id")).containsExactly("2", "4", "6", "8");
    assertThat(lines(DEAD_LETTERS)).containsExactly("1", "3", "5", "7", "9");
    assertThat(lines("SELECT DISTINCT reason FROM millrace_dead_letters"))
        .singleElement()
        .asString()
        .contains("column v", "syntax error")
        .doesNotContain("secret");
  }

  @Test
  void costsOnlyItsDocumentInAChildTable() {
    open(settings("{child_tables: ['items'], types: {'items.q': 'tsquery'}}"));

    deliver(order("{_id: 1, items: [{q: 'a'}, {q: 'a b'}]}"), order("{_id: 2, items: [{q: 'a'}]}"));

    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT parent_id FROM orders__items")).containsExactly("2");
    assertThat(lines(DEAD_LETTERS)).containsExactly("1");
  }

  @Test
  void costsOnlyItsDocumentInTheResultOfAnAggregation() {
    Namespace temporary = new Namespace("shop", "tmp.agg_out.1");
    declare("v tsquery");
    open(settings("{}"));
    deliver(
        source.insert(temporary, BsonDocument.parse("{_id: 1, v: 'a b'}")),
        source.insert(temporary, BsonDocument.parse("{_id: 2, v: 'a'}")));

    deliver(source.rename(temporary, ORDERS));

    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT id FROM orders")).containsExactly("2");
    assertThat(lines(DEAD_LETTERS)).containsExactly("1");
  }

  @Test
  void keepsNoOtherRowFromALateColumn() throws SQLException {
    open(settings("{}"));
    deliver(order("{_id: 0}"));
    try (Connection reader = place.connect()) {
      reader.setAutoCommit(false);
      Queries.execute(reader, "LOCK TABLE orders IN ACCESS SHARE MODE");
      deliver(order("{_id: 1, v: 'secret secret'}"), order("{_id: 2, v: 'a'}"));
      close();
    }
    execute("ALTER TABLE orders ADD v tsquery");

    open(settings("{}"));
    Awaitility.await()
        .untilAsserted(() -> {
          deliver();
          assertThat(lines("SELECT id FROM orders WHERE v IS NOT NULL")).contains("2");
          assertThat(sink.parts().postponing().orElseThrow().postponedChanges().toString())
              .contains("rejects the value")
              .doesNotContain("secret");
        });
  }

  @Test
  void doesNotHideThatTheTableRejectsAllRows() {
    declare("v tsquery");
    open(settings("{}"));
    deliver(order("{_id: 1, v: 'a'}"));
    execute(
        """
        CREATE FUNCTION broken() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE syntax_error; END';
        CREATE TRIGGER broken BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION broken()
        """);

    deliver(order("{_id: 2, v: 'a b'}"), order("{_id: 3, v: 'a'}"));

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(lines(DEAD_LETTERS)).isEmpty();
  }
}
