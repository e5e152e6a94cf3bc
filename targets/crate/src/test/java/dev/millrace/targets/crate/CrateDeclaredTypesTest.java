package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.millrace.sink.Sink;
import dev.millrace.targets.crate.writing.CrateStorage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values arrive in the columns that a user or the Python relay has chosen. */
class CrateDeclaredTypesTest extends ColumnsFixture {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void convertsEachValueThatTheTypeCanHold(boolean isNative) {
    List<List<String>> cases =
        """
        TEXT | ObjectId('65a000000000000000000001') | 65a000000000000000000001
        CHARACTER(24) | ObjectId('65a000000000000000000001') | 65a000000000000000000001
        TEXT | NumberDecimal('9.10') | 9.10
        TEXT | {$date: 0} | 1970-01-01T00:00:00.000Z
        TEXT | 10115 | 10115
        BIGINT | {$date: 1234} | 1234
        BIGINT | {$timestamp: {t: 2, i: 1}} | 2000
        INTEGER | '017' | 17
        DOUBLE | NumberDecimal('0.3333333333333333333333') | 0.3333333333333333
        BOOLEAN | 'True' | true
        TIMESTAMPTZ | '1970-01-01 01:01+01' | 60000
        ARRAY(TEXT) | 'one' | ["one"]
        GEO_POINT | {type: 'Point', coordinates: [45, 0]} | [45.0,0.0]
        GEO_POINT | {lat: 0, lng: NumberDecimal('45')} | [45.0,0.0]
        GEO_POINT | {_latitude: 0, _longitude: 45} | [45.0,0.0]
        ARRAY(GEO_POINT) | [45, 0] | [[45.0,0.0]]
        GEO_POINT | 'POINT (45 0)' | [45.0,0.0]
        ARRAY(GEO_POINT) | [{type: 'Point', coordinates: [45, 0]}, [0, 45]] | [[45.0,0.0],[0.0,45.0]]
        GEO_SHAPE | [45, 0] | {"coordinates":[45.0,0.0],"type":"Point"}
        GEO_SHAPE | 'POINT (45 0)' | {"coordinates":[45.0,0.0],"type":"Point"}
        FLOAT_VECTOR(2) | [0.123456789012, 1] | [0.12345679,1.0]
        IP | '10.0.0.1' | 10.0.0.1
        OBJECT(IGNORED) AS (at TIMESTAMPTZ) | {at: {$date: 3}} | {"at":3}
        """
            .lines()
            .map(it -> List.of(it.split(" \\| ")))
            .toList();
    create(
        IntStream.range(0, cases.size())
            .mapToObj(i -> "f" + i + " " + cases.get(i).get(0))
            .collect(Collectors.joining(", ")),
        "");
    writeTogether(
        fenced(config(isNative)),
        IntStream.range(0, cases.size())
            .mapToObj(i -> json("{_id: %d, f%d: %s}".formatted(i, i, cases.get(i).get(1)))));
    for (int i = 0; i < cases.size(); i++) {
      assertThat(select("data['f%d']".formatted(i)))
          .as("%s", cases.get(i))
          .contains(cases.get(i).get(2));
    }
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRejectedValueCostsOnlyItsOwnField(boolean isNative) {
    create(
        "name TEXT NOT NULL, n BIGINT, host OBJECT AS (ip IP, gateway IP), area GEO_SHAPE, home GEO_SHAPE, code VARCHAR(2)",
        ", CHECK (data['n'] > 0)");
    String document =
        """
        {_id: 1, name: 'a', n: -1, host: {ip: 'none', gateway: '10.0.0.1'}, code: 'DEU', home: [1, 2], added: 'b',
         area: {type: 'Polygon', coordinates: [[[0, 0], [1, 1], [1, 0], [0, 1], [0, 0]]]}}
        """;
    write(fenced(config(isNative)), document, document.replace("_id: 1", "_id: 2"));
    assertThat(select("concat(data['name'], data['added'], data['host']['gateway'])"))
        .containsExactly("ab10.0.0.1", "ab10.0.0.1");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsOnly("area", "code", "host.ip", "n");
  }

  @Test
  void aReplacedTableKeepsOnlyTheTypesThatHoldTheValuesOfTheSource() {
    crate.run(
        "CREATE TABLE %s (oid TEXT, data OBJECT(DYNAMIC) AS (small SMALLINT))"
            .formatted(crate.quoted("orders")));
    crate.run(
        "INSERT INTO %s VALUES ('1', {price = 20, rare = 1, zip = 10115, at = 1000, tag = true, qty = 1, items = [{net = 1}]})"
            .formatted(crate.quoted("orders")));
    String usual =
        "{_id: 1, price: 19.75, rare: 2, zip: 10115.0, at: {$date: 5}, tag: 'new', qty: 'n/a', small: 70000, items: [{net: 0.5}]}";
    List<String> sample = List.of(usual, usual, "{_id: 3, price: 'free', zip: 'unknown', qty: 5}");

    write(knowing(false, sample, Set.of("rare", "at")), usual, "{_id: 2, rare: 0.5}");

    assertThat(types())
        .containsAllEntriesOf(
            Map.of(
                "price",
                "double precision",
                "rare",
                "double precision",
                "items.net",
                "double precision",
                "small",
                "double precision",
                "tag",
                "text",
                "zip",
                "bigint",
                "qty",
                "bigint",
                "at",
                "bigint"));
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("qty");
  }

  @Test
  void aReplacedTableKeepsItsEmptyArraysWhenTheFirstDateArrives() {
    assumeThat(crate.version().isBefore(5, 10)).as("older servers store none").isFalse();
    crate.run("CREATE TABLE %s (oid TEXT, data OBJECT(DYNAMIC))".formatted(crate.quoted("orders")));
    crate.run("INSERT INTO %s VALUES ('1', {n = 1, days = []})".formatted(crate.quoted("orders")));

    write(fenced(config()), "{_id: 1, days: []}", "{_id: 2, days: [{$date: 7}]}");

    assertThat(select("data['days']")).containsExactly("[]", "[7]");
    assertThat(select("data_misfit")).startsWith("null");
  }

  @Test
  void aReplacedTableKeepsItsTypesAndIndexesAcrossARestart() {
    crate.run(
        "CREATE TABLE %s (oid TEXT, data OBJECT(DYNAMIC) AS (name TEXT INDEX USING FULLTEXT))"
            .formatted(crate.quoted("orders")));
    crate.run(
        "INSERT INTO %s VALUES ('1', {at = 1000, total = '9.10', items = [{n = 1}], gone = NULL, fee = NULL, only_ = {tags = []}})"
            .formatted(crate.quoted("orders")));
    Map<String, String> old = types();
    try (CrateStorage killed = config(false).openStorage("orders")) {
      killed.userTables().orElseThrow().makeRoom("orders");
    }

    Sink sink = started();
    write(
        sink,
        "{_id: 1, name: 'red hat', at: {$date: 1234}, total: NumberDecimal('9.10'), items: [{n: 2}], sent: {$date: 5}}");

    assertThat(types()).containsAllEntriesOf(old).containsEntry("sent", "timestamp");
    assertThat(
            crate.query(
                "SELECT data['at'], data['total'], data_misfit FROM %s WHERE oid = '1'"
                    .formatted(table(ORDERS))))
        .containsExactly(Arrays.asList("1234", "9.10", null));
    write(sink, "{_id: 2, fee: 1}", "{_id: 2, fee: 1.5, gone: {$date: 7}, only_: {tags: ['a']}}");
    assertThat(select("data['gone']")).containsExactly("null", "7");
    assertThat(
            crate.query(
                "SELECT oid FROM %s WHERE MATCH(data['name'], 'hat')".formatted(table(ORDERS))))
        .hasSize(1);
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void twoTypesInANewArrayCostOnlyTheirField(boolean isNative) {
    write(
        fenced(config(isNative)),
        "{_id: 1, name: 'a', fees: [{kind: 'b', amount: 1}, {kind: 'c', amount: {percent: 2}}]}");
    assertThat(select("data['name'] || data['fees']['kind'][2]")).containsExactly("ac");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("fees.amount");
  }

  @Test
  void takesNoSecondsInADoubleForMilliseconds() {
    create("at TIMESTAMPTZ", "");
    write(started(), "{_id: 1, at: 1720739862000.0}", "{_id: 2, at: 1720739862.0}");
    assertThat(select("data['at']")).containsExactly("1720739862000", "null");
  }
}
