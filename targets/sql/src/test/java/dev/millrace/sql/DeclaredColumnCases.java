package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A column that a user has declared gets its field, unless it has the user's own values. */
public abstract class DeclaredColumnCases extends ColumnFixture {
  private static final Namespace TEMPORARY = new Namespace("shop", "tmp.agg_out.1");
  private static final String PAID = "{_id: 1, state: 'paid', amount: 12.5}";

  private void begin(String settings, String columns) {
    declare(columns);
    open(settings(settings));
  }

  private List<String> mismatches() {
    return lines("SELECT id FROM orders WHERE _mismatches IS NOT NULL ORDER BY id");
  }

  @Test
  void fillsDeclaredColumnsAndAddsTheOthers() {
    begin("{}", "state TEXT DEFAULT 'draft', amount NUMERIC(12, 1), notes TEXT");
    String[] orders = {PAID, "{_id: 2, state: 'open', amount: '7.5', tax: 1}"};
    snapshot(orders);

    assertThat(lines("SELECT state, amount, notes, tax FROM orders ORDER BY id"))
        .containsExactly("paid|12.5|null|null", "open|7.5|null|1");
    assertThat(columns("orders")).doesNotContain("state_", "amount_");
    assertThat(((SqlSink) sink).columnWarnings()).isEmpty();
    assertAllSame(settings("{}"), orders);
  }

  @Test
  void showsAChangedValueToVerify() {
    begin("{}", "state VARCHAR(20), amount NUMERIC(12, 2)");
    snapshot(PAID);
    execute("UPDATE orders SET amount = 12.51");

    assertThatThrownBy(() -> assertAllSame(settings("{}"), PAID))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void showsAValueWithoutAFieldToVerify() {
    begin("{}", "amount NUMERIC");
    snapshot(PAID, "{_id: 2}");
    execute("UPDATE orders SET amount = 1 WHERE id = '2'");

    assertThatThrownBy(() -> assertAllSame(settings("{}"), "{_id: 2}"))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void appliesRenameAndSnakeCase() {
    begin("{snake_case: true, rename: {custNo: 'customer'}}", "created_at DATE, customer INTEGER");
    snapshot("{_id: 1, createdAt: {$date: '2026-05-01T08:30:00Z'}, custNo: 7}");

    assertThat(lines("SELECT created_at, customer FROM orders")).containsExactly("2026-05-01|7");
  }

  @Test
  void givesAMissingFieldTheDefaultAndANullNone() {
    begin("{}", "state TEXT DEFAULT 'draft', amount INTEGER NOT NULL DEFAULT 0");
    snapshot("{_id: 1}", "{_id: 2, other: 1}");
    deliver(order("{_id: 3, state: 'paid', amount: 3}"), order("{_id: 4, state: null}"));
    deliver(order("{_id: 5, state: 'paid'}"));
    deliver(order("{_id: 5}"));

    assertThat(lines("SELECT state, amount FROM orders ORDER BY id"))
        .containsExactly("draft|0", "draft|0", "paid|3", "null|0", "draft|0");
    assertThat(sink.parts().suspended()).isEmpty();
    assertAllSame(settings("{}"), "{_id: 1}", "{_id: 4, state: null}", "{_id: 5}");
  }

  @Test
  void leavesAColumnThatHasGotValuesOrWhoseFieldIsExcluded() {
    begin("{exclude: ['state']}", "state TEXT, notes TEXT, amount INTEGER");
    snapshot("{_id: 1, state: 'paid', amount: 1}");
    execute("UPDATE orders SET notes = 'mine'");
    deliver(order("{_id: 1, state: 'paid', amount: 1, notes: 'theirs'}"));

    assertThat(lines("SELECT state, notes, notes_ FROM orders"))
        .containsExactly("null|mine|theirs");
    assertThat(warnings("COLUMN-UNUSED")).contains("notes_").doesNotContain("--join");
  }

  @Test
  void leavesAColumnWhoseLastRowAloneDiffersFromItsField() {
    begin("{exclude: ['state']}", "state TEXT");
    String[] orders =
        IntStream.range(100, 350)
            .mapToObj("{_id: %d, state: 'paid'}"::formatted)
            .toArray(String[]::new);
    snapshot(orders);
    execute("UPDATE orders SET state = CASE WHEN id = '349' THEN 'mine' ELSE 'paid' END");
    restart(settings("{}"));
    snapshot(orders);

    assertThat(lines("SELECT state, state_ FROM orders WHERE id = '349'"))
        .containsExactly("mine|paid");
    assertThat(warnings("COLUMN-UNUSED")).contains("column state", "values of its own");
  }

  @Test
  void returnsAColumnToTheUserOnceItsFieldIsExcluded() {
    begin("{}", "state TEXT DEFAULT 'draft', amount NUMERIC");
    snapshot(PAID);
    TableOptions excluding = settings("{exclude: ['state']}");
    restart(excluding);
    execute("UPDATE orders SET state = 'mine'");
    deliver(order("{_id: 1, state: 'open', amount: 1}"));

    assertThat(lines("SELECT state, amount FROM orders")).containsExactly("mine|1");
    assertThat(warnings("COLUMN-STALE")).contains("keep their values");
    assertAllSame(excluding, "{_id: 1, state: 'open', amount: 1}");
  }

  @Test
  void emptiesAnExcludedColumnWhoseFieldIsPrivate() {
    begin("{}", "state TEXT");
    snapshot(PAID);
    restart(settings("{exclude: ['state']}").with(ColumnSetup.hiding("state")));
    snapshot("{_id: 1, state: 'hash'}");

    assertThat(lines("SELECT state FROM orders")).containsExactly("null");
  }

  @Test
  void emptiesAPrivateColumnWithAComputedDefault() {
    begin("{}", "n INTEGER, at TIMESTAMP DEFAULT CURRENT_TIMESTAMP");
    snapshot("{_id: 1, n: 1, at: '2020-05-01'}");
    restart(settings("{}").with(ColumnSetup.hiding("at")));
    snapshot("{_id: 1, n: 1}");

    assertThat(lines("SELECT at FROM orders")).containsExactly("null");
  }

  @Test
  void keepsTheUsersValuesWhenRowsExchangeUniqueOnes() {
    begin(
        "{}",
        "place INTEGER NOT NULL UNIQUE CHECK (place < 3), mine TEXT, done INTEGER DEFAULT 0, at TIMESTAMP DEFAULT CURRENT_TIMESTAMP");
    snapshot("{_id: 1, place: 1, at: '2020-05-01'}", "{_id: 2, place: 2}");
    execute("UPDATE orders SET mine = 'it''s ' || id || '?', done = nullif(place, 2)");
    execute("UPDATE orders SET at = '2021-01-01 00:00:00' WHERE id = '2'");
    deliver(order("{_id: 1, place: 2, at: '2022-05-01'}"), order("{_id: 2, place: 1}"));

    assertThat(
            lines(
                "SELECT place, mine, done, substr(CAST(at AS TEXT), 1, 4) FROM orders ORDER BY id"))
        .containsExactly("2|it's 1?|1|2022", "1|it's 2?|null|2021");
  }

  @Test
  void givesAComputedDefaultToAFieldThatWasAlwaysPrivate() {
    declare("at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP");
    open(settings("{}").with(ColumnSetup.hiding("at")));
    snapshot("{_id: 1, at: '2020-05-01'}", "{_id: 2}");

    assertThat(lines("SELECT count(at) FROM orders")).containsExactly("2");
  }

  @Test
  void verifiesADeclaredObjectWhoseFieldsHaveLeftTheDocument() {
    String settings = "{flatten: 1, document: 'rest'}";
    String order = "{_id: 1, address: {city: 'Bern'}}";
    begin(settings, "address JSON DEFAULT '{}'");
    snapshot(order);

    assertAllSame(settings(settings), order);
  }

  @Test
  void leavesAComputedDefaultToTheDatabase() {
    begin("{}", "n INTEGER, at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP");
    String given = "{_id: 1, n: 1, at: '2020-05-01'}";
    snapshot(given, "{_id: 2, n: 1}", "{_id: 3, at: 'never'}");
    execute("UPDATE orders SET at = '2021-01-01 00:00:00' WHERE id = '2'");
    deliver(order("{_id: 2, n: 'x'}"));

    assertThat(lines("SELECT id, substr(CAST(at AS TEXT), 1, 10) FROM orders ORDER BY id"))
        .containsExactly("1|2020-05-01", "2|2021-01-01");
    assertThat(lines("SELECT id FROM millrace_dead_letters")).containsExactly("3");
    assertThat(warnings("MISMATCH")).contains("column n");
    assertAllSame(settings("{}"), given, "{_id: 2, n: 'x'}");
  }

  @Test
  void warnsThatDeletedAtIsNotTheFieldsColumn() {
    begin("{}", "n INTEGER, deleted_at TIMESTAMP");
    snapshot("{_id: 1, deleted_at: {$date: '2026-05-01T08:30:00Z'}}");

    assertThat(warnings("COLUMN-UNUSED")).contains("deleted_at_", "rename");
  }

  @Test
  void writesANumberAsTextWithoutAnExponent() {
    begin("{}", "v TEXT");
    snapshot("{_id: 1, v: 12000000.5}");

    assertThat(lines("SELECT v FROM orders")).containsExactly("12000000.5");
  }

  @Test
  void leavesAGeneratedColumn() {
    begin("{}", "state TEXT, amount INTEGER GENERATED ALWAYS AS (length(state)) STORED");
    snapshot(PAID);

    assertThat(lines("SELECT amount, amount_ FROM orders")).containsExactly("4|12.5");
  }

  @Test
  void leavesTheColumnsOfATableWithAnotherProgramsRows() {
    declare("amount NUMERIC");
    execute("INSERT INTO orders (id, document) VALUES ('old', '{}')");
    open(settings("{}"));
    snapshot(PAID);

    assertThat(lines("SELECT amount, amount_ FROM orders")).containsExactly("null|12.5");
  }

  @Test
  void fillsAColumnThatALaterMigrationAdds() {
    begin("{}", "state TEXT");
    snapshot(PAID);
    execute("ALTER TABLE orders ADD COLUMN due DATE");
    deliver(order("{_id: 2, due: '2026-05-01'}"));

    assertThat(lines("SELECT due FROM orders WHERE id = '2'")).containsExactly("2026-05-01");
  }

  @Test
  void fillsATableThatHasReplacedMillraces() {
    open(settings("{}"));
    snapshot(PAID);
    close();
    execute("DROP TABLE orders");
    begin("{}", "amount NUMERIC, due DATE");
    snapshot("{_id: 1, state: 'paid', amount: '12.5', due: '2026-05-01'}");

    assertThat(lines("SELECT state, amount, due FROM orders"))
        .containsExactly("paid|12.5|2026-05-01");
  }

  @Test
  void fillsTheIdAndAFlattenedObject() {
    begin("{flatten: 1}", "_id TEXT, address %s".formatted(place().documentType()));
    snapshot("{_id: {$oid: '507f1f77bcf86cd799439011'}, address: {city: 'Lyon'}}");

    assertThat(lines("SELECT _id, address ->> 'city', address__city FROM orders"))
        .containsExactly("507f1f77bcf86cd799439011|Lyon|Lyon");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void costsAValueThatDoesNotFitOnlyItsField() {
    begin("{}", "state TEXT DEFAULT 'draft', amount INTEGER DEFAULT 0, due DATE");
    String[] orders = {
      "{_id: 1, state: 'a', amount: 'secret'}",
      "{_id: 2, state: 'b', amount: 2.5}",
      "{_id: 3, state: 'c', due: '01/02/2026'}",
      "{_id: 4}"
    };
    snapshot(orders);

    assertThat(lines("SELECT state, amount, due FROM orders ORDER BY id"))
        .containsExactly("a|null|null", "b|null|null", "c|0|null", "draft|0|null");
    assertThat(mismatches()).containsExactly("1", "2", "3");
    assertThat(warnings("MISMATCH"))
        .contains("column amount", "column due", "cannot convert")
        .doesNotContain("secret", "--retype");
    assertThat(MissingValues.byField(sink.parts().missingValues().get(ORDERS)))
        .isEqualTo(Map.of("amount", 2L, "due", 1L));
    assertAllSame(settings("{}"), orders);
  }

  @Test
  void rejectsADocumentWhoseValueARequiredColumnCannotHold() {
    begin("{}", "amount INTEGER NOT NULL");
    snapshot("{_id: 1, amount: 'free'}", "{_id: 2, amount: 2}");

    assertThat(lines("SELECT id FROM orders")).containsExactly("2");
    assertThat(lines("SELECT id, reason FROM millrace_dead_letters"))
        .singleElement()
        .asString()
        .startsWith("1|")
        .contains("Column amount would be NULL")
        .doesNotContain("free");
  }

  @Test
  void keepsAConvertedValueInTheRestOfTheDocument() {
    begin("{document: 'rest'}", "amount NUMERIC(12, 1)");
    String order = "{_id: 1, state: 'paid', amount: '12.5'}";
    snapshot(order);
    restart(settings("{document: 'rest'}"));
    deliver(order(order));

    assertThat(lines("SELECT amount, document ->> 'amount', document ->> 'state' FROM orders"))
        .containsExactly("12.5|12.5|null");
    assertThat(sink.parts().suspended()).isEmpty();
    assertAllSame(settings("{document: 'rest'}"), order);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{document: 'rest'}", "{history: true}"})
  void keepsTheTableAndConvertsTheRowsOfARefill(String settings) {
    begin(settings, "state TEXT DEFAULT 'draft', amount INTEGER, due DATE");
    snapshot("{_id: 9, state: 'old', amount: 9}");
    String[] orders = {
      "{_id: 1, amount: 1, state: 'paid', due: {$date: '2026-05-01T08:30:00Z'}}",
      "{_id: 2, amount: '2', state: null}",
      "{_id: 3, amount: 'x'}"
    };
    for (String json : orders) {
      deliver(source.insert(TEMPORARY, BsonDocument.parse(json)));
    }
    deliver(source.rename(TEMPORARY, ORDERS));

    assertThat(lines("SELECT state, amount, due FROM orders ORDER BY id"))
        .containsExactly("paid|1|2026-05-01", "null|2|null", "draft|null|null");
    assertThat(sink.parts().suspended()).isEmpty();
    assertAllSame(settings(settings), orders);
  }

  @Test
  void keepsTheTableOfADroppedOrRenamedCollection() {
    begin("{}", "state TEXT, amount NUMERIC");
    snapshot(PAID);
    deliver(source.rename(ORDERS, new Namespace("shop", "old")));
    deliver(order(PAID));
    deliver(source.drop(ORDERS));
    deliver(order("{_id: 2, amount: '3'}"));

    assertThat(lines("SELECT id, amount FROM orders")).containsExactly("2|3");
    assertThat(lines("SELECT state, amount FROM old")).containsExactly("paid|12.5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{document: 'rest'}"})
  void findsItsDeclaredColumnsAfterItsRecordsWereLost(String settings) {
    begin(settings, "state TEXT DEFAULT 'draft', amount INTEGER, notes TEXT");
    snapshot("{_id: 1, state: 'paid', amount: '1'}", "{_id: 2}");
    close();
    execute("UPDATE orders SET notes = 'mine'");
    execute("DELETE FROM millrace_columns");
    open(settings(settings));
    snapshot("{_id: 1, state: 'open', amount: 2, notes: 'theirs'}");

    assertThat(lines("SELECT state, amount, notes, notes_ FROM orders WHERE id = '1'"))
        .containsExactly("open|2|mine|theirs");
  }

  @Test
  void saysThatItReplacesATableWithoutDeclaredColumns() {
    execute(
        "CREATE TABLE orders (id INTEGER PRIMARY KEY, document %s, version TEXT)"
            .formatted(place().documentType()));
    open(settings("{}"));
    deliver(order("{_id: 'a', n: 1}"));

    assertThat(lines("SELECT id, n FROM orders")).containsExactly("a|1");
    assertThat(warnings("TABLE-REPLACED")).contains("orders");
  }

  private void writeBesideAnUnusedColumn(String settings) {
    open(settings(settings));
    snapshot("{_id: 1, n: 1}");
    execute("ALTER TABLE orders ADD COLUMN amount NUMERIC DEFAULT 0");
    deliver(order("{_id: 1, n: 1, amount: 12.5}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{document: 'rest'}", "{history: true}"})
  void namesAnUnusedColumnAtEachStartAndJoinsItOnRequest(String settings) {
    writeBesideAnUnusedColumn(settings);
    restart(settings(settings));
    assertThat(warnings("COLUMN-UNUSED"))
        .contains("`millrace tables upgrade --join orders.amount`");
    close();
    upgradeAll(settings(settings));
    assertThat(lines("SELECT amount, amount_ FROM orders")).containsExactly("0|12.5");

    upgradeAll(settings(settings), "orders.amount");
    upgradeAll(settings(settings), "orders.amount");
    open(settings(settings));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    snapshot("{_id: 1, n: 1, amount: 12.5}");

    assertThat(lines("SELECT n, amount FROM orders")).containsExactly("1|12.5");
    assertThat(columns("orders")).doesNotContain("amount_");
    assertThat(warnings("COLUMN-UNUSED")).isEmpty();
    assertAllSame(settings(settings), "{_id: 1, n: 1, amount: 12.5}");
  }

  @Test
  void namesTheRowsThatTheSnapshotAfterAJoinCannotFill() {
    String settings = "{soft_deletes: true}";
    writeBesideAnUnusedColumn(settings);
    assertThat(unfilledAfterJoin(settings)).isEmpty();

    open(settings(settings));
    deliver(source.delete(ORDERS, new BsonInt32(1)));
    assertThat(unfilledAfterJoin(settings)).containsExactly("soft-deleted rows of table orders");

    open(settings(settings));
    deliver(source.malformed(ORDERS));
    assertThat(unfilledAfterJoin(settings))
        .containsExactly(
            "soft-deleted rows of table orders", "rows of table orders that have dead letters");
  }

  private List<String> unfilledAfterJoin(String settings) {
    close();
    try (TableUpgrade upgrade = place().upgrade(settings(settings), "orders")) {
      assertThat(upgrade.join(List.of("orders.amount"))).isTrue();
      return upgrade.unfilledRows();
    }
  }

  @Test
  void joinsNoColumnThatHasValuesOrDoesNotExist() {
    writeBesideAnUnusedColumn("{}");
    close();
    execute("UPDATE orders SET amount = 5");

    assertThatThrownBy(() -> upgradeAll(settings("{}"), "orders.amount"))
        .hasMessageContaining("values of its own");
    assertThatThrownBy(() -> upgradeAll(settings("{}"), "orders.amonut"))
        .hasMessageContaining("orders.amonut");
    assertThat(lines("SELECT amount, amount_ FROM orders")).containsExactly("5|12.5");
  }

  private Change arriving(String json) {
    return source.insert(TEMPORARY, BsonDocument.parse(json));
  }

  private void fillWithOwners(boolean isDeclared) {
    if (isDeclared) {
      declare("email TEXT");
    }
    open(settings("{}"));
    snapshot("{_id: 1, email: 'a'}", "{_id: 2, email: 'b'}", "{_id: 3, email: 'c'}");
    execute("ALTER TABLE orders ADD COLUMN owner TEXT");
    execute("UPDATE orders SET owner = 'of ' || id");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void outKeepsOwnValuesAlthoughUniqueValuesMove(boolean isDeclared) {
    fillWithOwners(isDeclared);
    execute("CREATE UNIQUE INDEX one_email ON orders (email)");
    deliver(
        arriving("{_id: 1, email: 'b'}"),
        arriving("{_id: 2, email: 'a'}"),
        arriving("{_id: 4, email: 'c'}"),
        source.rename(TEMPORARY, ORDERS));

    assertThat(lines("SELECT id, email, owner FROM orders ORDER BY id"))
        .containsExactly("1|b|of 1", "2|a|of 2", "4|c|null");
    assertThat(lines("SELECT id FROM millrace_dead_letters")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void outKeepsOwnValuesIfASnapshotBringsItsRows(boolean hasArrivedPartly) {
    fillWithOwners(false);
    if (hasArrivedPartly) {
      deliver(arriving("{_id: 1, email: 'x'}"));
    }
    Change rename = source.rename(TEMPORARY, ORDERS);
    Generation snapshot = source.generation();
    deliver(
        rename,
        SnapshotMarkers.reset(ORDERS, snapshot),
        order("{_id: 1, email: 'x'}"),
        order("{_id: 2}"),
        SnapshotMarkers.swept(ORDERS, snapshot));

    assertThat(lines("SELECT id, email, owner FROM orders ORDER BY id"))
        .containsExactly("1|x|of 1", "2|null|of 2");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 250})
  void outMovesManyUniqueValues(int notes) {
    begin("{}", "place INTEGER UNIQUE, note TEXT");
    snapshot(
        IntStream.range(0, 250)
            .mapToObj("{_id: %1$d, place: %1$d}"::formatted)
            .toArray(String[]::new));
    execute("UPDATE orders SET note = id WHERE place < " + notes);
    deliver(
        IntStream.range(0, 250)
            .mapToObj(id -> arriving("{_id: %d, place: %d}".formatted(id, 249 - id)))
            .toArray(Change[]::new));
    deliver(source.rename(TEMPORARY, ORDERS));

    assertThat(lines("SELECT count(*) FROM orders WHERE CAST(id AS INTEGER) + place = 249"))
        .containsExactly("250");
    assertThat(lines("SELECT id FROM orders WHERE note = id")).hasSize(notes);
  }
}
