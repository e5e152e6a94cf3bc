package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.json.JsonMode;
import dev.millrace.lab.EdgeValues;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/** Tables with a column for each field of the documents, whatever these have. */
public abstract class FieldColumnCases extends ColumnFixture {
  private static final Namespace CUSTOMERS = new Namespace("shop", "customers");
  private static final String ID = "0123456789abcdef01234567";

  /** SQL for the time a day before now. */
  protected abstract String yesterday();

  private List<String> columns() {
    return columns("orders");
  }

  private void assertSame(String key, BsonDocument document) {
    assertSame(TableOptions.USUAL.with(ColumnOptions.USUAL), key, document);
  }

  @Test
  void answersTheQuestionsThatPeopleAsk() {
    open(ColumnOptions.USUAL);
    deliver(
        source.created(ORDERS),
        source.insert(
            CUSTOMERS, BsonDocument.parse("{_id: {$oid: '%s'}, name: 'Ada'}".formatted(ID))));
    String now = Instant.now().toString();
    deliver(
        order(
            "{_id: 1, customer_id: {$oid: '%s'}, customer: 'Ada', total: 5, created_at: {$date: '%s'}}"
                .formatted(ID, now)),
        order(
            "{_id: 2, customer_id: {$oid: '%s'}, customer: 'Ada', total: {$numberDecimal: '0.50'}, created_at: {$date: '%s'}}"
                .formatted(ID, now)),
        order(
            "{_id: 3, customer: 'Ada', total: 100, created_at: {$date: '2020-01-01T00:00:00Z'}}"));
    assertThat(
            lines(
                "select customer, sum(total) from orders where created_at > %s group by 1"
                    .formatted(yesterday())))
        .first()
        .asString()
        .startsWith("Ada|5.5");
    assertThat(
            lines(
                "select distinct name from orders join customers on orders.customer_id = customers.id"))
        .containsExactly("Ada");
    assertThat(columns())
        .containsExactly(
            "id",
            "_id",
            "customer_id",
            "customer",
            "total",
            "created_at",
            "document",
            "changed_at",
            "_mismatches",
            "version");
    assertThat(lines("select count(*) from orders where changed_at is not null"))
        .containsExactly("3");
  }

  @Test
  void keepsAColumnWhenItsFieldChangesItsType() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 5, note: 'x'}"));
    execute("CREATE VIEW totals AS SELECT sum(total) AS total FROM orders");
    deliver(
        order("{_id: 'b', total: 'many', note: 7}"),
        order("{_id: 'c', total: {n: 1}, note: [1]}"),
        order("{_id: 'd', total: null, added: true}"));
    assertThat(lines("SELECT id, total, note, _mismatches IS NOT NULL FROM orders ORDER BY id"))
        .containsExactly(
            "a|5|x|" + place().truth(false),
            "b|null|7|" + place().truth(true),
            "c|null|null|" + place().truth(true),
            "d|null|null|" + place().truth(false));
    assertThat(sink.parts().columnCounts().orElseThrow().mismatches()).isEqualTo(3);
    assertThat(lines("SELECT total FROM totals")).containsExactly("5");
    assertThat(lines("SELECT document ->> 'total' FROM orders WHERE id = 'b'"))
        .containsExactly("many");
    deliver(order("{_id: 'b', total: 6}"));
    assertThat(lines("SELECT total, note, _mismatches FROM orders WHERE id = 'b'"))
        .containsExactly("6|null|null");
  }

  @Test
  void findsANameForEachField() {
    open(ColumnOptions.USUAL);
    String large = "n".repeat(100);
    BsonDocument document = new BsonDocument("_id", new BsonString("a"));
    List<String> names =
        List.of(
            large + "1",
            large + "2",
            "name",
            "Name",
            "NAME",
            "ctid",
            "xmin",
            "id",
            "document",
            "version",
            "changed_at",
            "deleted_at",
            "_mismatches",
            "",
            " ",
            "a.b",
            "a\"b'c?%s",
            "$x",
            "\\",
            "select",
            "größe",
            "rowid",
            "true",
            "excluded",
            "held",
            "u",
            "f0",
            "\\_id",
            "a\nb",
            "😀".repeat(70),
            "a\\.b");
    names.forEach(name -> document.append(name, new BsonString("value of " + name)));
    deliver(source.insert(ORDERS, document));
    assertThat(new HashSet<>(columns())).hasSize(names.size() + 6);
    assertSame("a", document);
    for (int i = 0; i < names.size(); i++) {
      String column =
          lines("SELECT column_name FROM millrace_columns WHERE position = " + (i + 1)).getFirst();
      assertThat(lines("SELECT %s FROM orders".formatted(place().dialect().quotedColumn(column))))
          .containsExactly("value of " + names.get(i));
    }
    close();
    open(ColumnOptions.USUAL);
    deliver(source.update(ORDERS, document.append("name", new BsonString("b"))));
    assertSame("a", document);
    assertThat(columns()).hasSize(names.size() + 6);
  }

  @Test
  void storesValuesOfEveryTypeInColumns() {
    open(ColumnOptions.USUAL);
    BsonDocument document = new BsonDocument("_id", new BsonString("a"));
    BsonDocument turned = new BsonDocument("_id", new BsonString("b"));
    List<BsonValue> values = EdgeValues.values();
    for (int i = 0; i < values.size(); i++) {
      document.append("f" + i, values.get(i));
      turned.append("f" + i, values.get(values.size() - 1 - i));
    }
    deliver(source.insert(ORDERS, document));
    deliver(source.insert(ORDERS, turned));
    assertSame("a", document);
    assertSame("b", turned);
    assertThat(lines("SELECT count(*) FROM millrace_dead_letters")).containsExactly("0");
  }

  @Test
  void storesAMapWithManyKeys() {
    open(ColumnOptions.USUAL);
    BsonDocument map = new BsonDocument("_id", new BsonString("a"));
    IntStream.range(0, 100_000).forEach(i -> map.append("key" + i, new BsonInt32(i)));
    deliver(source.insert(ORDERS, map));
    deliver(order("{_id: 'b', key7: 7, another: 1}"));
    assertThat(columns()).hasSize(306);
    assertThat(lines("SELECT id, key7, document ->> 'key99999' FROM orders ORDER BY id"))
        .containsExactly("a|7|99999", "b|7|null");
  }

  @Test
  void leavesAColumnThatAPersonDropped() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 5, secret: 'x'}"));
    execute("ALTER TABLE orders DROP COLUMN secret");
    deliver(order("{_id: 'a', total: 6, secret: 'y'}"));
    deliver(order("{_id: 'b', total: 7, secret: 'y', more: 1}"));
    assertThat(columns()).doesNotContain("secret").contains("more");
    assertThat(lines("SELECT id, total FROM orders ORDER BY id")).containsExactly("a|6", "b|7");
  }

  @Test
  void addsColumnsToATableThatAPersonMadeInPlaceOfAnother() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 5}"));
    close();
    execute("DROP TABLE orders");
    execute(
        "CREATE TABLE orders (id TEXT PRIMARY KEY, document %s, version TEXT, note TEXT)"
            .formatted(place().documentType()));
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 6, note: 'x'}"));
    assertThat(lines("SELECT total, note FROM orders")).containsExactly("6|x");
    assertSame("a", BsonDocument.parse("{_id: 'a', total: 6, note: 'x'}"));
  }

  @Test
  void movesColumnsWithTheRowsOfARenamedCollection() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'old', total: 1}"));
    execute("CREATE VIEW totals AS SELECT sum(total) AS total FROM orders");
    Namespace temporary = new Namespace("shop", "tmp");
    deliver(
        source.insert(temporary, BsonDocument.parse("{_id: 'a', total: 'many', more: [1]}")),
        source.insert(temporary, BsonDocument.parse("{_id: 'b', total: 5, at: {$date: 0}}")));
    deliver(source.rename(temporary, ORDERS));
    assertSame("a", BsonDocument.parse("{_id: 'a', total: 'many', more: [1]}"));
    assertThat(lines("SELECT id FROM orders ORDER BY id")).containsExactly("a", "b");
    assertThat(lines("SELECT table_name FROM millrace_columns GROUP BY 1"))
        .containsExactly("orders");
    deliver(source.rename(ORDERS, temporary));
    assertThat(lines("SELECT id FROM tmp ORDER BY id")).containsExactly("a", "b");
  }

  @Test
  void keepsThePipelineAsItBegan() {
    open(ColumnOptions.NONE);
    deliver(order("{_id: 'a', total: 5}"));
    close();
    open(ColumnOptions.USUAL);
    deliver(
        order("{_id: 'b', total: 5}"), source.insert(CUSTOMERS, BsonDocument.parse("{_id: 1}")));
    assertThat(columns()).containsExactly("id", "document", "version");
    assertThat(lines("SELECT document FROM customers")).containsExactly("{\"_id\": 1}");
    close();
    assertThatThrownBy(() ->
            open(
                new ColumnOptions(
                    Optional.of(ColumnOptions.Choice.TYPED), true, ColumnRules.USUAL)))
        .isInstanceOf(MillraceException.class)
        .hasMessageContaining(place().dialect().code("COLUMNS"));
  }

  @Test
  void writesExtendedJsonIfConfigured() {
    open(
        new TableOptions(JsonMode.CANONICAL, TableName.OF_COLLECTION, false, false)
            .with(new ColumnOptions(Optional.empty(), false, ColumnRules.USUAL)));
    deliver(order("{_id: 'a', total: 5}"));
    assertThat(lines("SELECT total FROM orders WHERE CAST(document AS TEXT) LIKE '%$numberInt%'"))
        .containsExactly("5");
  }
}
