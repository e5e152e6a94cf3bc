package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** Columns that a person chose for single collections. */
public abstract class ColumnRuleCases extends ColumnFixture {
  private static final String ORDER =
      "{_id: 'a', customerId: 7, address: {city: 'Bern', geo: {lat: 1, lon: 2}}, zip: 8000, notes: 'x', items: [1]}";

  private TableOptions options = TableOptions.USUAL;

  private void open(FieldRules rules) {
    options =
        TableOptions.USUAL.with(
            ColumnOptions.USUAL.with(
                new ColumnRules(FieldRules.USUAL, Map.of("ord*", rules, "*", FieldRules.USUAL))));
    open(options);
  }

  private static FieldRules flat(int levels) {
    return new FieldRules(
        levels, true, List.of(), List.of(), Map.of(), Map.of(), List.of(), List.of(), false);
  }

  private List<String> fields() {
    List<String> columns = columns("orders");
    return columns.subList(1, columns.indexOf("document"));
  }

  @Test
  void givesTheFieldsOfObjectsColumns() {
    open(flat(1));
    deliver(order(ORDER));
    assertThat(fields())
        .containsExactly(
            "_id", "customer_id", "address__city", "address__geo", "zip", "notes", "items");
    assertThat(lines("SELECT address__city, address__geo ->> 'lat' FROM orders"))
        .containsExactly("Bern|1");
    assertSame(options, "a", BsonDocument.parse(ORDER));
    close();
    open(flat(5));
    deliver(SnapshotMarkers.reset(ORDERS, source.generation()));
    deliver(order("{_id: 'b', address: {geo: {lat: 5}}}"), order("{_id: 'c', address: 'none'}"));
    assertThat(lines("SELECT id, address__geo__lat, address FROM orders ORDER BY id"))
        .containsExactly("a|null|null", "b|5|null", "c|null|none");
  }

  @Test
  void takesNamesTypesAndFieldsFromTheConfiguration() {
    open(
        new FieldRules(
            0,
            false,
            List.of(),
            List.of("notes", "items"),
            Map.of("customerId", "client", "address.city", "city"),
            Map.of("zip", ColumnType.TEXT, "address.geo.lat", ColumnType.TEXT),
            List.of(),
            List.of(),
            false));
    deliver(order(ORDER));
    assertThat(fields())
        .containsExactly("_id", "client", "city", "address__geo__lat", "address", "zip");
    assertThat(lines("SELECT client, city, address__geo__lat, zip || '!' FROM orders"))
        .containsExactly("7|Bern|1|8000!");
    deliver(order("{_id: 'b', zip: 'CH-8000'}"));
    assertThat(lines("SELECT zip, _mismatches FROM orders WHERE id = 'b'"))
        .containsExactly("CH-8000|null");
    assertSame(options, "a", BsonDocument.parse(ORDER));
  }

  @Test
  void hasColumnsForTheFieldsOfAnId() {
    open(
        new FieldRules(
            0,
            false,
            List.of("total"),
            List.of(),
            Map.of(),
            Map.of(),
            List.of("tenant", "number"),
            List.of(),
            false));
    deliver(order("{_id: {tenant: 'x', number: 5}, total: 1, other: 2}"));
    deliver(order("{_id: {tenant: 'x', number: 6}, total: 3}"));
    assertThat(fields()).containsExactly("tenant", "number", "total");
    assertThat(lines("SELECT total FROM orders WHERE tenant = 'x' AND number = 6"))
        .containsExactly("3");
  }

  @Test
  void takesTypesThatTheSourceDeclares() {
    open(
        TableOptions.USUAL.with(
            ColumnOptions.USUAL.with(
                (DeclaredTypes)
                    collection -> Map.of("zip", ColumnType.TEXT, "a.b", ColumnType.TEXT))));
    deliver(order("{_id: 'a', zip: 8000, 'a.b': 5, total: 1}"));
    deliver(order("{_id: 'b', zip: 'CH', 'a.b': 'x', total: 'y'}"));
    assertThat(lines("SELECT zip, \"a.b\", total FROM orders ORDER BY id"))
        .containsExactly("8000|5|1", "CH|x|null");
  }

  @Test
  void leavesOtherCollectionsAlone() {
    open(flat(3));
    Namespace other = new Namespace("shop", "customers");
    deliver(source.insert(other, BsonDocument.parse("{_id: 'a', homeAddress: {city: 'Bern'}}")));
    assertThat(columns("customers")).contains("homeAddress");
  }
}
