package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableView;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tables that no single statement can read within the server's time limit. */
@NeedsServers
@SystemTest
class PostgresLargeTableTest extends ColumnFixture {
  private static final int ROWS = 700;
  private static final Namespace NEXT = new Namespace("shop", "next");

  private final PostgresSchema schema = new PostgresSchema();
  private final String role = schema.name() + "_writer";

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  /** A count of rows stands in for the time, which would depend on the machine. */
  @BeforeEach
  void createRoleAndLimit() {
    execute(
        "CREATE ROLE %1$s LOGIN PASSWORD 'test'; GRANT ALL ON SCHEMA %2$s TO %1$s"
            .formatted(role, schema.name()));
    execute(
        """
        CREATE FUNCTION in_time(text) RETURNS boolean LANGUAGE plpgsql AS $$
        DECLARE
          seen integer := CASE WHEN current_setting('test.began', true) = statement_timestamp()::text
            THEN current_setting('test.seen')::integer ELSE 0 END;
        BEGIN
          IF seen > 500 THEN RAISE query_canceled; END IF;
          PERFORM set_config('test.began', statement_timestamp()::text, true),
            set_config('test.seen', (seen + 1)::text, true);
          RETURN true;
        END $$;
        CREATE FUNCTION few_rows() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF (SELECT count(*) FROM written) > 200 THEN RAISE query_canceled; END IF;
          RETURN NULL;
        END $$
        """);
  }

  @Test
  void sweepsTableChildTableAndHistory() {
    fill("{child_tables: ['items'], history: true}");
    execute("INSERT INTO orders (id, document, version) VALUES ('theirs', '{}', '')");
    limitReads();
    limitWrites("orders__items", "orders_history");

    snapshot(document(1), document(699));

    assertRows("orders", 2);
    assertRows("orders__items", 2);
    assertRows("orders_history WHERE valid_to IS NULL", 2);
    assertRows("orders_before_millrace", 1);
  }

  @Test
  void marksCountsAndListsRows() {
    fill("{soft_deletes: true}");
    limitReads();

    snapshot(document(1), document(99));

    assertRows("orders WHERE deleted_at IS NOT NULL", ROWS - 2);
    List<String> alive = lines("SELECT id FROM orders WHERE deleted_at IS NULL ORDER BY id");
    try (TableView view =
        target("{soft_deletes: true}").parts().tables().orElseThrow().open("orders")) {
      assertThat(view.count(ORDERS, ROWS)).hasValue(2);
      assertThat(view.count(ORDERS, 1)).hasValue(1);
      assertThat(view.keys(ORDERS, null, 10)).isEqualTo(alive);
      assertThat(view.keys(ORDERS, alive.getFirst(), 10)).containsExactly(alive.getLast());
      assertThat(view.countMissingValues(ORDERS)).contains(Map.of());
    }
  }

  @Test
  void refillsATable() {
    fill("{history: true}");
    insert(NEXT, 100);
    limitWrites("orders", "orders_history", "next", "next_history");

    deliver(source.rename(NEXT, ORDERS));

    assertRows("orders", ROWS - 100);
    assertRows("orders_history WHERE valid_to IS NULL", ROWS - 100);
    assertRows("next", 0);
  }

  @Test
  void emptiesTheTablesOfADroppedCollection() {
    fill("{child_tables: ['items']}");
    limitWrites("orders", "orders__items");

    deliver(source.drop(ORDERS));

    assertRows("orders", 0);
    assertRows("orders__items", 0);
  }

  @Test
  void beginsAHistoryAtAStart() {
    fill("{}");
    limitReads();
    sink.close();

    start("{history: true}");

    assertRows("orders_history", ROWS);
  }

  @Test
  void deletesRowsThatReferToEachOtherAcrossRanges() {
    fill("{}");
    execute(
        "ALTER TABLE orders ADD boss text REFERENCES orders; UPDATE orders SET boss = (SELECT min(id) FROM orders)");

    deliver(source.drop(ORDERS));

    assertRows("orders", 0);
  }

  private PostgresTarget target(String settings) {
    String url = Lab.postgres().uri().replaceFirst("//[^@]*@", "//" + role + ":test@");
    return new PostgresTarget(
        new Secret(url), Optional.empty(), schema.name(), ColumnSetup.settings(settings));
  }

  private void start(String settings) {
    sink = target(settings).open("orders");
    sink.fence(TERM, Optional.empty());
  }

  private void fill(String settings) {
    start(settings);
    insert(ORDERS, 0);
  }

  private void insert(Namespace collection, int from) {
    deliver(
        IntStream.range(from, ROWS)
            .mapToObj(n -> source.insert(collection, BsonDocument.parse(document(n))))
            .toArray(Change[]::new));
  }

  /** Its id has the characters that mean something to the server, the driver or a format. */
  private static String document(int number) {
    return "{_id: \"k" + number + "\\\\'?%s;{d}é\\\\\", n: 1, items: [1]}";
  }

  private void limitReads() {
    execute("CREATE POLICY slow ON orders USING (in_time(id)) WITH CHECK (true)");
    execute("ALTER TABLE orders ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
  }

  private void limitWrites(String... tables) {
    for (String table : tables) {
      Map.of("INSERT", "NEW", "UPDATE", "NEW", "DELETE", "OLD")
          .forEach((operation, rows) ->
              execute(
                  "CREATE TRIGGER slow_%1$s AFTER %1$s ON %2$s REFERENCING %3$s TABLE AS written EXECUTE FUNCTION few_rows()"
                      .formatted(operation, table, rows)));
    }
  }

  private void assertRows(String from, int expected) {
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(sink.parts().deadLetters()).isZero();
    assertThat(lines("SELECT count(*) FROM " + from)).containsExactly(Integer.toString(expected));
  }
}
