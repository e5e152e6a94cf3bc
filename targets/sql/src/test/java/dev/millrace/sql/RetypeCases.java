package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TypeChanges;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A column follows its field to another type, by itself or by a command. */
public abstract class RetypeCases extends RetypeFixture {
  private static final String FORMAT = "SELECT format FROM millrace_state";

  /** Returns a value of the type, which differs for most numbers. */
  private static String value(ColumnType type, int n) {
    return switch (type) {
      case NUMBER -> n % 2 == 0 ? n + ".5" : Integer.toString(n);
      case TEXT -> "'CH-%s'".formatted(n);
      case OBJECT_ID -> "{$oid: 'abcdef%018d'}".formatted(n);
      case BOOLEAN -> Boolean.toString(n % 2 == 0);
      case TIMESTAMP -> "{$date: %s}".formatted(1_000_003L * n);
      case UUID -> "{$uuid: '00000000-0000-4000-8000-%012d'}".formatted(n);
      case BINARY -> "{$binary: {base64: 'AQ%02d', subType: '00'}}".formatted(n % 100);
      case JSON -> "{name: 'Bern', n: [%s]}".formatted(n);
    };
  }

  private void writeAll(ColumnType type, int from, int to) {
    write(
        IntStream.range(from, to)
            .mapToObj(n ->
                "{_id: %s, g: 1, f: %s, items: [{f: %2$s}, {}]}"
                    .formatted(n, n % 7 == 3 ? "null" : value(type, n)))
            .toArray(String[]::new));
  }

  private static boolean isText(ColumnType type) {
    return type == ColumnType.TEXT || type == ColumnType.OBJECT_ID;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "NUMBER|",
        "TEXT|document: 'rest'",
        "OBJECT_ID|history: true",
        "BOOLEAN|json: 'relaxed'",
        "TIMESTAMP|document: 'rest'",
        "UUID|",
        "BINARY|history: true"
      })
  void followsAFinishedMigrationToEachTypeAndBack(ColumnType first, String setting) {
    start("{child_tables: ['items'], %s}".formatted(Objects.toString(setting, "")));
    writeAll(first, 0, 5);
    for (ColumnType other : ColumnType.values()) {
      if (other.compareTo(first) > 0 && !(isText(first) && isText(other))) {
        for (ColumnType next : List.of(other, first)) {
          writeAll(next, 0, 5);
          settle();

          assertThat(List.of(type(), type("orders__items"))).containsOnly(next.word());
          assertThat(missingValuesOfEqualRows()).isEmpty();
          assertThat(sink.parts().missingValues()).isEmpty();
        }
      }
    }
  }

  @Test
  void waitsForTheLastOldValueAlsoIfItIsDeletedAfterARestart() {
    start("{}");
    writeValues("'9.50'", "'120'", "'15'");
    write("{_id: 0, f: 9.5}", "{_id: 1, f: 120}");
    settle();
    assertThat(type()).isEqualTo("text");
    assertThat(notices()).singleElement().isInstanceOf(TypeNotice.Needed.class);
    assertThat(notices().getFirst().finding().message()).contains("--retype shop.orders.f");
    List<String> times = lines("SELECT changed_at, version FROM orders WHERE id < '2' ORDER BY id");

    start("{}");
    delete(2);
    workUntil(() -> type().equals("number") && postponed().isEmpty());

    assertThat(lines("SELECT id FROM orders ORDER BY f")).containsExactly("0", "1");
    assertThat(lines("SELECT changed_at, version FROM orders ORDER BY id")).isEqualTo(times);
    assertThat(notices()).singleElement().isInstanceOf(TypeNotice.Changed.class);
    assertThat(notices().getFirst().finding().message())
        .contains("from text to number", "full load");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'n/a'|''|'-'",
        "'free'|'free'|'free'",
        "'10.50'|'3'|'n/a'",
        "null|null|null",
        "true|'x1'|'x2'",
        "'x1'|'x2'|3"
      })
  void keepsANumberColumnWithoutEvidence(String values) {
    start("{}");
    writeValues("1.5", "2.5", "3.5");

    writeValues(values.split("\\|"));
    settle();

    assertThat(type()).isEqualTo("number");
    var _ = missingValuesOfEqualRows();
  }

  @Test
  void asksMongoDbNothingIfTheRowsRuleOutEveryOtherType() {
    start("{}");
    writeValues("1.5", "2.5");

    writeValues("'1.50'", "'n/a'");
    settle();

    assertThat(type()).isEqualTo("number");
    assertThat(searches).hasValue(0);
  }

  @Test
  void keepsPricesNumbersAfterAnImportAsTextWithAStray() {
    start("{}");
    writeAll(ColumnType.NUMBER, 0, 30);

    writeValues(
        IntStream.range(0, 30)
            .mapToObj(n -> n == 5 ? "'12,50'" : "'%s.25'".formatted(n))
            .toArray(String[]::new));
    settle();

    assertThat(type()).isEqualTo("number");
    assertThat(missingValuesOfEqualRows()).containsExactly("f");
  }

  @Test
  void ignoresPlaceholdersThatTheColumnLacksAnyway() {
    start("{}");
    writeValues("1", "2", "3");

    writeValues("{$date: 0}", "'N/A'", "{$date: 5}");
    settle();

    assertThat(type()).isEqualTo("timestamp");
    assertThat(missingValuesOfEqualRows()).containsExactly("f");
  }

  @Test
  void needsMongoDbToConfirmTheType() {
    start("{}");
    writeValues("'2026-05-01T08:30:00.000Z'", "'2026-05-02T08:30:00.000Z'");
    write("{_id: 0, f: {$date: 0}}");
    settle();
    assertThat(type()).isEqualTo("text");

    write("{_id: 1, f: {$date: 1}}");
    settle();

    assertThat(type()).isEqualTo("timestamp");
  }

  @Test
  void takesNoEvidenceFromWhatIsLeftInADrainedCollection() {
    start("{}");
    writeAll(ColumnType.TEXT, 0, 10);
    IntStream.range(0, 10).forEach(this::delete);
    writeValues("4711");

    start("{}");
    settle();
    assertThat(type()).isEqualTo("text");

    writeValues("1", "2", "3", "4", "5");
    settle();
    assertThat(type()).isEqualTo("number");
  }

  @Test
  void namesAJsonColumnOfNumbersThatAViewUses() {
    start("{}");
    writeValues("{amount: 120}", "{amount: 9.5}");
    execute("CREATE VIEW report AS SELECT f FROM orders");

    writeValues("120", "9.5");
    settle();

    assertThat(notices()).singleElement().isInstanceOf(TypeNotice.Needed.class);
  }

  @Test
  void forgetsAStrayThatWasCorrectedUntilTheNextOne() {
    String noted = "SELECT count(type_note) FROM millrace_columns";
    start("{}");
    writeValues("'41'", "'42'");
    write("{_id: 1, f: 42}");
    settle();
    assertThat(lines(noted)).containsExactly("1");

    write("{_id: 1, f: '42'}");
    settle();
    assertThat(lines(noted)).containsExactly("0");

    writeValues("41", "42");
    workUntil(() -> type().equals("number"));
  }

  @Test
  void readsTheTextNaNAsNoNumber() {
    start("{}");
    writeValues("'1'", "'NaN'");

    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      upgrade.typeChanges().orElseThrow().acceptLosses();
      carryOut(upgrade.typeChanges().orElseThrow());
    }

    assertThat(lines("SELECT sum(f) FROM orders")).containsExactly("1");
    assertThat(missingValuesOfEqualRows()).containsExactly("f");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "'1'"})
  void countsNoMissingValuesInATextColumnThatWasChosenForMixedOnes(String first) {
    start("{}");
    writeValues(first, first);
    writeValues("'1'", "2");

    try (TableUpgrade upgrade = command("f", ColumnType.TEXT)) {
      upgrade.typeChanges().orElseThrow().acceptMixedValues(ORDERS, "f");
      carryOut(upgrade.typeChanges().orElseThrow());
    }
    settle();

    assertThat(missingValuesOfEqualRows()).isEmpty();
    assertThat(notices()).noneMatch(TypeNotice.Needed.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(strings = {"'%s'|%s|number", "'1970-01-01T00:00:0%s.000Z'|{$date: %s000}|timestamp"})
  void followsAGradualMigrationWithoutAReview(String forms) {
    String[] form = forms.split("\\|");
    start("{}");
    writeValues(form[0].formatted(1), form[0].formatted(2));
    write("{_id: 0, f: %s}".formatted(form[1].formatted(1)));
    workUntil(() -> !notices().isEmpty());
    assertThat(type()).isEqualTo("text");

    write("{_id: 1, f: %s}".formatted(form[1].formatted(2)));

    workUntil(() -> type().equals(form[2]) && postponed().isEmpty());
    assertThat(notices()).singleElement().isInstanceOf(TypeNotice.Changed.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"types", "validator", "command", "view", "index", "declared"})
  void keepsATypeThatAUserHasChosenOrBuiltOn(String reason) {
    if (reason.equals("declared")) {
      declare("f TEXT");
    }
    if (reason.equals("validator")) {
      validator.put("f", ColumnType.TEXT);
    }
    start(reason.equals("types") ? "{types: {f: 'text'}}" : "{}");
    writeValues("'a'", "'b'");
    switch (reason) {
      case "view" -> execute("CREATE VIEW report AS SELECT * FROM orders");
      case "index" -> execute("CREATE INDEX by_f ON orders (f)");
      case "command" -> {
        try (TableUpgrade upgrade = command("f", ColumnType.TEXT)) {
          carryOut(upgrade.typeChanges().orElseThrow());
        }
      }
      default -> {}
    }

    writeValues("1", "2");
    settle();

    assertThat(type()).isEqualToIgnoringCase("text");
    assertThat(notices()).hasSize(List.of("types", "declared").contains(reason) ? 0 : 1);
  }

  @Test
  void namesTheCommandForAJsonColumnOnceAllItsValuesHaveOneOtherType() {
    start("{}");
    writeValues("{a: 1}", "{a: 2}");
    execute("CREATE VIEW report AS SELECT f FROM orders");
    for (String other : List.of("{a: 2}", "'x'")) {
      writeValues("9", other);
      settle();
      assertThat(notices()).as(other).isEmpty();
    }

    writeValues("9", "10");
    settle();

    assertThat(type()).isEqualTo("json");
    assertThat(notices()).singleElement().isInstanceOf(TypeNotice.Needed.class);
    assertThat(notices().getFirst().finding().message())
        .contains("as JSON", "type number", "--retype shop.orders.f");
  }

  @Test
  void followsDespiteAViewOfOtherColumns() {
    start("{}");
    writeValues("'a'");
    execute("CREATE VIEW report AS SELECT id, changed_at FROM orders");

    writeValues("1");
    settle();

    assertThat(type()).isEqualTo("number");
    assertThat(lines("SELECT id FROM report")).containsExactly("0");
  }

  @Test
  void losesTheValueOfASoftDeletedRowOnlyWithConsent() {
    start("{soft_deletes: true}");
    writeValues("'a'", "'b'", "'n/a'");
    delete(1);
    write("{_id: 0, f: 1}");
    settle();
    assertThat(type()).isEqualTo("text");

    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      TypeChanges changes = upgrade.typeChanges().orElseThrow();
      assertThat(changes.lostValues())
          .containsExactly(
              "column f of table orders has 2 values that type number cannot hold, for example at id 1, 2");
      assertThatThrownBy(() -> carryOut(changes))
          .hasMessageContaining("keeps its type, because it would lose values");
    }
    assertThat(lines("SELECT f FROM orders ORDER BY id")).containsExactly("1", "b", "n/a");
    assertThat(missingValuesOfEqualRows()).containsExactly("f");

    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      upgrade.typeChanges().orElseThrow().acceptLosses();
      carryOut(upgrade.typeChanges().orElseThrow());
    }
    assertThat(
            lines("SELECT id FROM orders WHERE f IS NULL AND _mismatches IS NOT NULL ORDER BY id"))
        .containsExactly("1", "2");
    assertThat(missingValuesOfEqualRows()).containsExactly("f");
  }

  @Test
  void listsALostValueBesideOtherMissingOnes() {
    start("{}");
    write("{_id: 0, f: 'a', g: 1}", "{_id: 1, f: 'b', g: 2}");
    write("{_id: 0, f: 'a', g: true}");

    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      upgrade.typeChanges().orElseThrow().acceptLosses();
      carryOut(upgrade.typeChanges().orElseThrow());
    }

    assertThat(missingValuesOfEqualRows()).containsExactly("f", "g", "f");
  }

  @Test
  void bringsNoPrivateValueBackFromTheDocumentsOfDeletedRows() {
    start("{soft_deletes: true}");
    writeValues("1", "2", "3");
    write("{_id: 2, f: 'secret'}");
    delete(1);
    delete(2);
    privatePaths.add("f");
    start("{soft_deletes: true}");
    Generation snapshot = source.generation();
    send(SnapshotMarkers.reset(ORDERS, snapshot));
    write("{_id: 0, f: 'hash1'}");
    send(SnapshotMarkers.swept(ORDERS, snapshot));

    settle();

    assertThat(type()).isEqualTo("text");
    assertThat(lines("SELECT f FROM orders WHERE f IS NOT NULL")).containsExactly("hash1");
  }

  @Test
  void givesAHistoryASecondColumnWithTheCurrentValues() {
    start("{history: true}");
    writeValues("1", "2");

    writeValues("'a1'", "'a2'");
    settle();

    assertThat(
            lines(
                "SELECT f_2 FROM orders_history WHERE valid_to IS NULL AND _mismatches IS NULL ORDER BY id"))
        .containsExactly("a1", "a2");
    assertThat(lines("SELECT f FROM orders_history WHERE valid_to IS NOT NULL ORDER BY id"))
        .containsExactly("1", "2");
  }

  @Test
  void storesEachValueOnceAgainAndNeedsNoSnapshot() {
    start("{document: 'rest'}");
    writeValues("1", "2");

    writeValues("'a1'", "'a2'");
    settle();
    start("{document: 'rest'}");
    write("{_id: 2, f: 'a3'}");

    assertThat(lines("SELECT count(*) FROM orders WHERE CAST(document AS TEXT) LIKE '%\"f\"%'"))
        .containsExactly("0");
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(missingValuesOfEqualRows()).isEmpty();
  }

  @Test
  void keepsAnIndexAndNamesEveryViewThatIsInTheWay() {
    start("{}");
    writeValues("'1'", "'2'");
    execute("CREATE UNIQUE INDEX by_f ON orders (f)");
    execute("CREATE VIEW one AS SELECT f FROM orders");
    execute("CREATE VIEW two AS SELECT id FROM orders WHERE f IS NULL");
    execute("CREATE VIEW other AS SELECT id AS f FROM orders");
    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      assertThat(upgrade.typeChanges().orElseThrow().obstacles())
          .singleElement()
          .asString()
          .matches("column f of table orders: view \\S*one, view \\S*two");
    }
    execute("DROP VIEW one");
    execute("DROP VIEW two");

    try (TableUpgrade upgrade = command("f", ColumnType.NUMBER)) {
      assertThat(upgrade.typeChanges().orElseThrow().obstacles()).isEmpty();
      carryOut(upgrade.typeChanges().orElseThrow());
    }

    assertThat(type()).isEqualTo("number");
    assertThat(missingValuesOfEqualRows()).isEmpty();
    execute("DROP INDEX by_f");
  }

  /** Leaves a retype from number to text after its first rows. */
  private void interruptCommand(String settings) {
    start(settings);
    writeAll(ColumnType.NUMBER, 0, 40);
    close();
    try (TableUpgrade upgrade = command("f", ColumnType.TEXT)) {
      assertThat(upgrade.step(TERM, upgrade.left().getFirst())).isBetween(1L, 39L);
    }
    assertThat(type()).isEqualTo("number");
  }

  @ParameterizedTest
  @CsvSource({"whole, 2", "rest, 4"})
  void keepsOlderVersionsOutUntilAStartHasCompletedAnInterruptedCommand(
      String document, int format) {
    String settings = "{document: '%s'}".formatted(document);
    interruptCommand(settings);
    assertThat(Integer.parseInt(lines(FORMAT).getFirst())).isGreaterThan(5);
    assertThat(lines("SELECT count(f) FROM orders")).containsExactly("34");

    start(settings);
    write("{_id: 0, f: 77}", "{_id: 1}");
    workUntil(() -> postponed().isEmpty());

    assertThat(
            lines("SELECT f FROM orders WHERE id IN ('0', '1', '2') AND f IS NOT NULL ORDER BY id"))
        .containsExactly("77", "2.5");
    assertThat(missingValuesOfEqualRows()).containsOnly("f");
    assertThat(lines(FORMAT)).containsExactly(Integer.toString(format));
  }

  @Test
  void dropsATableDespiteItsUnfinishedRetype() {
    interruptCommand("{}");
    start("{}");

    send(source.drop(ORDERS));
    settle();

    assertThat(place().tables()).doesNotContain("orders");
    assertThat(lines(FORMAT)).containsExactly("2");
  }

  @Test
  void completesARetypeInARenamedTable() {
    interruptCommand("{}");
    start("{}");

    send(source.rename(ORDERS, new Namespace("shop", "sales")));
    settle();

    assertThat(type("sales")).isEqualTo("text");
    assertThat(lines("SELECT count(f) FROM sales")).containsExactly("34");
    assertThat(columns("sales")).noneMatch(it -> it.startsWith("millrace_"));
  }

  @Test
  void removesTheSecondColumnIfAUserDropsTheFirst() {
    interruptCommand("{}");
    execute("ALTER TABLE orders DROP COLUMN f");

    start("{}");
    settle();

    assertThat(columns("orders")).noneMatch(it -> it.startsWith("millrace_"));
    assertThat(lines(FORMAT)).containsExactly("2");
  }

  @Test
  void followsInTheRecordsOfAnOlderVersion() {
    start("{}");
    writeValues("1");
    close();
    execute("ALTER TABLE millrace_columns DROP COLUMN type_note");

    start("{}");
    writeValues("true");
    settle();

    assertThat(type()).isEqualTo("boolean");
  }

  @Test
  void stopsFollowingAFieldThatKeepsChangingItsType() {
    start("{}");
    writeValues("0");
    for (int round = 1; round <= 21; round++) {
      writeValues(round % 2 == 0 ? "0" : "true");
      settle();
      assertThat(type()).isEqualTo(round % 2 == 0 || round > 20 ? "number" : "boolean");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "document: 'rest'"})
  void losesNothingIfItIsKilledInAnyStep(String setting) {
    String settings = "{%s}".formatted(setting);
    start(settings);
    writeAll(ColumnType.NUMBER, 0, 20);

    for (int steps = 1; steps < 14; steps++) {
      ColumnType next = steps % 2 == 0 ? ColumnType.NUMBER : ColumnType.TEXT;
      AtomicInteger left = new AtomicInteger(steps);
      inEachStep =
          () -> {
            if (left.decrementAndGet() == 0) {
              throw Failure.transientFailure("MR-TEST", "killed", null);
            }
          };
      try {
        writeAll(next, 0, 20);
        settle();
      } catch (MillraceException e) {
        assertThat(e).hasMessageContaining("killed");
      }
      inEachStep = () -> {};
      start(settings);
      assertThat(lines("SELECT count(*) FROM orders WHERE f IS NULL AND _mismatches IS NULL"))
          .containsExactly("3");

      settle();

      assertThat(type()).isEqualTo(next.word());
      assertThat(missingValuesOfEqualRows()).isEmpty();
    }
  }
}
