package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.settings.Secret;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of tables that the database does not allow when their batch arrives. */
@NeedsServers
@SystemTest
class PostgresPostponedTest extends ColumnFixture {
  private static final Namespace OTHER = new Namespace("shop", "other");
  private static final String VALUES =
      """
      n: {$numberDecimal: '1234567890123456789.50'}, nan: {$numberDouble: 'NaN'}, big: 1e300, yes: true,
      at: {$date: 86400001}, old: {$date: -99999999999999}, ref: {$oid: '0123456789abcdef01234567'},
      u: {$uuid: '00112233-4455-6677-8899-aabbccddeeff'}, bin: {$binary: {base64: 'AAEC', subType: '00'}},
      text: 'é"\\\\', o: {a: [1.5, null], b: {c: 'x\\u0000'}}, "a'b?%s": 1,
      seen: {$timestamp: {t: 4000000000, i: 1}}, like: {$regularExpression: {pattern: 'a', options: 'i'}},
      f: {$code: 'x', $scope: {x: 1}}, to: {$dbPointer: {'$ref': 'c', '$id': {'$oid': '0123456789abcdef01234567'}}},
      alike: {t: 1, i: 2}
      """;

  private final PostgresSchema schema = new PostgresSchema();
  private Connection reader;

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  private void read(String tables) throws SQLException {
    reader = schema.connect();
    reader.setAutoCommit(false);
    Queries.execute(reader, "LOCK TABLE " + tables + " IN ACCESS SHARE MODE");
  }

  @AfterEach
  void endReading() throws SQLException {
    if (reader != null && !reader.isClosed()) {
      reader.rollback();
      reader.close();
    }
  }

  /** Sends empty batches on request, as the engine does. */
  private void idleUntil(BooleanSupplier condition) {
    await()
        .until(() -> {
          if (sink.needsParcel()) {
            deliver();
          }
          return condition.getAsBoolean();
        });
  }

  private String notices() {
    return sink.parts().postponing().orElseThrow().postponedChanges().stream()
        .map(Finding::message)
        .collect(Collectors.joining("\n"));
  }

  private void complete() throws SQLException {
    endReading();
    idleUntil(() -> sink.parts().postponing().orElseThrow().postponedChanges().isEmpty());
    assertThat(
            lines("SELECT id FROM millrace_unfilled UNION SELECT change FROM millrace_postponed"))
        .isEmpty();
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fillsColumnsAfterARestartAsIfTheyHadBeenThere(boolean isPlain) throws SQLException {
    TableOptions options =
        TableOptions.USUAL.with(
            new ColumnOptions(
                Optional.empty(),
                isPlain,
                settings("{flatten: 1, child_tables: ['items']}").columns().rules()));
    open(options);
    deliver(order("{_id: 'a', total: 5, items: [{sku: 1}]}"));
    read("orders, orders__items");
    String fitting =
        "{_id: 'b', "
            + VALUES
            + ", items: [{sku: 2}, {"
            + VALUES
            + "}, {$timestamp: {t: 1, i: 2}}]}";
    String alike =
        "{_id: 'c', at: '1970-01-02T00:00:00.001Z', nan: 'NaN', bin: 'AAEC', text: 1e-5, items: [{at: '1970-01-02T00:00:00.001Z'}]}";

    deliver(order(fitting), source.update(OTHER, BsonDocument.parse("{_id: 'x'}")));
    deliver(order(alike));

    assertThat(lines("SELECT id FROM orders UNION SELECT id FROM other ORDER BY 1"))
        .containsExactly("a", "b", "c", "x");
    assertThat(warnings("POSTPONED")).contains("table orders lacks", "table orders__items lacks");
    List<String> versions = lines("SELECT version, changed_at FROM orders ORDER BY id");
    endReading();
    restart(options);
    complete();
    assertThat(lines("SELECT n, at, _mismatches FROM orders WHERE id > 'a' ORDER BY id"))
        .containsExactly(
            "1234567890123456789.50|1970-01-02 00:00:00.001+00|null",
            "null|1970-01-02 00:00:00.001+00|{nan,bin}");
    assertThat(columns("orders__items")).contains("at");
    assertSame(options, "b", BsonDocument.parse(fitting));
    assertSame(options, "c", BsonDocument.parse(alike));
    assertThat(lines("SELECT version, changed_at FROM orders ORDER BY id")).isEqualTo(versions);
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "orders_history"})
  void fillsEachStateOfAHistory(String locked) throws SQLException {
    open(settings("{history: true}"));
    deliver(order("{_id: 'a', n: 0}"));
    read(locked);

    deliver(order("{_id: 'a', n: 1, coupon: 'A'}"), order("{_id: 'b', n: 2, coupon: 'B'}"));
    deliver(
        order("{_id: 'a', n: 3, coupon: 'C', more: 1}"),
        source.delete(ORDERS, new BsonString("b")));
    complete();
    deliver(order("{_id: 'a', n: 4, coupon: 'D'}"));

    assertThat(lines("SELECT coupon, more FROM orders_history ORDER BY n"))
        .containsExactly("null|null", "A|null", "B|null", "C|1", "D|null");
  }

  @Test
  void showsAWaitingColumnAsLagAndFillsItInATableThatHadNone() throws SQLException {
    open(settings("{}"));
    deliver(SnapshotMarkers.reset(ORDERS, source.generation()));
    read("orders");
    String order = "{_id: {$uuid: '00112233-4455-6677-8899-aabbccddeeff'}, 'ann@example': 1}";
    deliver(order(order));

    idleUntil(() -> notices().contains("lacks new columns (_id, *)"));
    try (TableView view = schema.view(settings("{}"), "orders")) {
      assertThat(view.isBehind(ORDERS)).isTrue();
      assertThat(view.missingParts(ORDERS, RawValue.of(BsonDocument.parse(order))).toString())
          .contains("tries again by itself");
      complete();
      assertThat(view.isBehind(ORDERS)).isFalse();
    }
    assertThat(lines("SELECT _id FROM orders"))
        .containsExactly("00112233-4455-6677-8899-aabbccddeeff");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void columnFollowsARename(boolean isStillRead) throws SQLException {
    open(settings("{}"));
    deliver(order("{_id: 'a', n: 0}"));
    read("orders");
    deliver(order("{_id: 'a', coupon: 'A'}"));
    if (!isStillRead) {
      endReading();
    }

    deliver(source.rename(ORDERS, OTHER));

    assertThat(lines("SELECT id FROM other")).containsExactly("a");
    complete();
    assertThat(lines("SELECT coupon FROM other")).containsExactly("A");
    assertThat(schema.tables()).doesNotContain("orders");
  }

  @Test
  void refillsATableThatIsBeingRead() throws SQLException {
    open(settings("{history: true}"));
    deliver(order("{_id: 'a', n: 0}"));
    read("orders, orders_history");

    deliver(
        IntStream.range(0, 600)
            .mapToObj(
                i -> source.update(OTHER, BsonDocument.parse("{_id: 'b%d', sum: 2}".formatted(i))))
            .toArray(Change[]::new));
    deliver(source.rename(OTHER, ORDERS));

    assertThat(lines("SELECT count(*) FROM orders")).containsExactly("600");
    complete();
    assertThat(lines("SELECT sum(sum) FROM orders UNION ALL SELECT sum(sum) FROM orders_history"))
        .containsExactly("1200", "1200");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dropsTablesLaterUnlessTheirCollectionIsBack(boolean isBack) throws SQLException {
    open(settings("{child_tables: ['items']}"));
    deliver(order("{_id: 'a', items: [1]}"));
    read("orders, orders__items");

    deliver(source.drop(ORDERS));

    assertThat(lines("SELECT id FROM orders UNION SELECT parent_id FROM orders__items")).isEmpty();
    idleUntil(() -> notices().contains("is empty but still exists"));
    if (isBack) {
      deliver(order("{_id: 'b'}"));
    }
    complete();
    assertThat(schema.tables()).filteredOn(it -> it.startsWith("orders")).hasSize(isBack ? 2 : 0);
  }

  @Test
  void fillsAColumnThatTheOwnerAddsAndPassesOverARejectedRow() throws SQLException {
    open(settings("{}"));
    deliver(order("{_id: 'a', n: 0}"));
    sink.close();
    execute(
        "CREATE ROLE %1$s LOGIN; GRANT USAGE ON SCHEMA %1$s TO %1$s; GRANT ALL ON ALL TABLES IN SCHEMA %1$s TO %1$s"
            .formatted(schema.name()));
    sink =
        new PostgresTarget(
                new Secret(Lab.postgres().uri().replace("postgres@", schema.name() + "@")),
                Optional.empty(),
                schema.name(),
                settings("{}"))
            .open("orders");
    sink.fence(TERM, Optional.empty());

    deliver(order("{_id: 'a', coupon: 'A'}"), order("{_id: 'b', coupon: 'B'}"));

    idleUntil(() -> notices().contains("must be owner"));
    try (TableView view = schema.view(settings("{}"), "orders")) {
      assertThat(view.isBehind(ORDERS)).isFalse();
    }
    execute(
        notices().substring(notices().indexOf("ALTER TABLE"))
            + " CONSTRAINT no_a CHECK (coupon <> 'A')");
    idleUntil(() -> notices().contains("no_a") && lines("SELECT coupon FROM orders").contains("B"));
    execute("ALTER TABLE orders DROP CONSTRAINT no_a");
    complete();
    assertThat(lines("SELECT coupon FROM orders ORDER BY id")).containsExactly("A", "B");
  }

  @Test
  void copiesNoValueOfADeletedRowThatHasBecomePrivate() throws SQLException {
    TableOptions options = settings("{soft_deletes: true}");
    open(options);
    deliver(order("{_id: 'a', n: 0}"));
    read("orders");
    deliver(order("{_id: 'a', email: 'clear', coupon: 'A'}"));
    deliver(source.delete(ORDERS, new BsonString("a")));
    endReading();

    restart(options.with(ColumnSetup.hiding("email")));
    complete();

    assertThat(lines("SELECT email, coupon FROM orders")).containsExactly("null|A");
  }

  @Test
  void suspendsOnlyTheTableThatCannotGetItsColumnForSoftDeletes() throws SQLException {
    open(settings("{history: true}"));
    deliver(order("{_id: 'a'}"));
    read(String.join(", ", schema.tables()));

    restart(settings("{history: true, soft_deletes: true}"));
    deliver(order("{_id: 'b'}"), source.update(OTHER, BsonDocument.parse("{_id: 'x'}")));

    assertThat(sink.parts().suspended().get(ORDERS))
        .asString()
        .contains("another session uses the table");
    assertThat(lines("SELECT id FROM other")).containsExactly("x");
  }

  @Test
  void upgradeGivesUpOnATableThatIsBeingRead() throws SQLException {
    open(settings("{}"));
    deliver(order("{_id: 'a', n: 1}"));
    sink.close();

    read("orders");

    assertThatThrownBy(() -> upgradeAll(settings("{types: {n: 'text'}}")))
        .hasMessageContaining("keeps its type, because another session uses the table");
    assertThat(lines("SELECT format FROM millrace_state"))
        .as("no request is left")
        .containsExactly("2");
    endReading();
    upgradeAll(settings("{types: {n: 'text'}}"));

    assertThat(lines("SELECT pg_typeof(n) FROM orders")).containsExactly("text");
  }

  @Test
  void reportsATriggerThatSkipsTheValuesOfALateColumn() throws SQLException {
    open(settings("{}"));
    deliver(order("{_id: 1, total: 5}"));
    read("orders");
    deliver(order("{_id: 2, total: 5, late: 7}"));
    execute(
        """
        CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
        CREATE TRIGGER skip BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION skip()
        """);
    endReading();

    idleUntil(() -> notices().contains("skips the UPDATE"));

    execute("DROP TRIGGER skip ON orders");
    complete();
    assertThat(lines("SELECT late FROM orders WHERE id = '2'")).containsExactly("7");
  }

  @Test
  void movesValuesFromTheRestToLateColumns() throws SQLException {
    TableOptions options = settings("{document: 'rest', child_tables: ['cart.items']}");
    open(options);
    deliver(order("{_id: 'a', cart: {items: [{sku: 1}]}}"));
    read("orders, orders__cart__items");
    String order = "{_id: 'b', cart: {items: [{sku: 2, size: 3}]}, " + VALUES + "}";
    deliver(order(order), order("{_id: 'c', yes: false}"));
    assertThat(lines("SELECT document ->> 'yes' FROM orders WHERE id = 'c'"))
        .containsExactly("false");
    complete();
    assertThat(lines("SELECT document FROM orders WHERE NOT yes")).containsExactly("{}");
    assertSame(options, "b", BsonDocument.parse(order));
  }

  @Test
  void noticesThatAnIdleTableHasRoundedTheOnlyCopyOfAValue() {
    open(settings("{document: 'rest'}"));
    deliver(order("{_id: 'a', total: 5.5}"));
    execute("ALTER TABLE orders ALTER total TYPE numeric(9, 0)");
    await()
        .until(() -> {
          deliver();
          return sink.parts().suspended().containsKey(ORDERS);
        });
    snapshot("{_id: 'a', total: 5.5}");
    assertThat(lines("SELECT total, document ->> 'total' FROM orders")).containsExactly("6|5.5");
  }
}
