package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableOptions;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Text in number and time columns. */
public abstract class TextValueCases extends ColumnFixture {
  private static final List<String> TABLES = List.of("orders", "orders__items", "orders_history");
  private static final String FIRST = "{_id: 1, n: 0.5, at: {$date: 0}, items: [{n: 0.5}]}";
  private static final String TEXTS =
      "{_id: 2, n: '10.50', at: '2026-05-01T10:30:00.123456+02:00', items: [{n: '10.50'}]}";

  @ParameterizedTest
  @ValueSource(strings = {"", "document: 'rest'", "history: true"})
  void readsNumbersAndTimesAndKeepsTheirText(String setting) {
    TableOptions options = settings("{child_tables: ['items'], %s}".formatted(setting));
    String others = "{_id: 3, n: '1e3', at: '2026-05'}";
    open(options);
    deliver(order(FIRST));
    deliver(order(TEXTS));

    for (String table : setting.contains("history") ? TABLES : TABLES.subList(0, 2)) {
      assertThat(lines("SELECT count(*) FROM %s WHERE n = 10.5".formatted(table)))
          .containsExactly("1");
      assertThat(lines("SELECT n FROM %s WHERE _mismatches IS NOT NULL".formatted(table)))
          .isEmpty();
    }
    assertThat(lines("SELECT document FROM orders WHERE at > '2026-05-01 08:30:00+00'"))
        .singleElement()
        .asString()
        .contains("\"10.50\"", "\"2026-05-01T10:30:00.123456+02:00\"");
    assertThat(warnings("MISMATCH")).isEmpty();

    deliver(order(others));
    assertThat(lines("SELECT id FROM orders WHERE _mismatches IS NOT NULL")).containsExactly("3");
    assertThat(warnings("MISMATCH")).contains("column n", "column at");
    assertAllSame(options, FIRST, TEXTS, others);
  }

  @Test
  void warnsOfNoTextThatANewColumnReads() {
    open(settings("{}"));
    deliver(order("{_id: 1, n: 1}"), order("{_id: 2, n: 2}"), order("{_id: 3, n: '3'}"));

    assertThat(lines("SELECT id FROM orders WHERE n = 3")).containsExactly("3");
    assertThat(warnings("MISMATCH")).isEmpty();
  }

  @Test
  void readsNoIdFromText() {
    open(settings("{}"));
    deliver(order("{_id: 7}"));
    deliver(order("{_id: '7'}"));

    assertThat(lines("SELECT id FROM orders WHERE _id = 7")).containsExactly("7");
  }

  @Test
  void readsAFieldOfTextOnlyIfASettingAsksForIt() {
    open(settings("{types: {b: 'number'}}"));
    deliver(order("{_id: 1, a: '10.50', b: '10.50', c: '2026-05-01'}"));

    assertThat(lines("SELECT id FROM orders WHERE a = '10.50' AND b = 10.5 AND c = '2026-05-01'"))
        .containsExactly("1");
    assertThat(lines("SELECT a || c FROM orders")).containsExactly("10.502026-05-01");
  }

  @ParameterizedTest
  @CsvSource({
    "8000, SW1A 1AA, 6, 0",
    "8000, 01234, 6, 0",
    "8000, SW1A 1AA, 5, 5",
    "8000, n/a, 30, 30",
    "8000.0, 12 EUR, 30, 30"
  })
  void makesTextOfWholeNumbersAmongManyCodes(String number, String text, int texts, int missing) {
    open(settings("{}"));
    deliver(
        IntStream.range(0, 100)
            .mapToObj(i ->
                order("{_id: %d, zip: %s}".formatted(i, i < texts ? "'" + text + "'" : number)))
            .toArray(Change[]::new));

    assertThat(lines("SELECT id FROM orders WHERE zip IS NULL")).hasSize(missing);
  }

  @Test
  void copiesTheOriginalTextToATextColumn() {
    Namespace other = new Namespace("shop", "other");
    TableOptions options = settings("{on_drop: 'keep'}");
    open(options);
    deliver(order("{_id: 9, n: 'a', at: 'b'}"));
    deliver(source.update(other, BsonDocument.parse(FIRST)));
    deliver(source.update(other, BsonDocument.parse(TEXTS)));

    deliver(source.rename(other, ORDERS));

    assertAllSame(options, FIRST, TEXTS);
  }
}
