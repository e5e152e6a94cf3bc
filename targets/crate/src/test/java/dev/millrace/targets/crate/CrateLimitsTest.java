package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ordinary data does not exhaust the server's columns or shards, and {@code check} finds what a
 * user lacks.
 */
class CrateLimitsTest extends ColumnsFixture {
  private static Stream<BsonDocument> customers(int count) {
    return IntStream.range(1, count)
        .mapToObj(i ->
            json(
                "{_id: %d, wallets: [{cards: {'%032x': {tier: 'gold'}}}], stock: {'38': 1}}"
                    .formatted(i, i)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMapIsOneColumnUnlessItsKeysRecur(boolean isNative) {
    writeTogether(fenced(config(isNative)), customers(30));
    assertThat(types()).containsOnlyKeys("_id", "wallets", "wallets.cards", "stock", "stock.38");
    assertThat(select("data_misfit")).containsOnly("null");
    assertThat(differingRows()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMapThatShowsLateLeavesRoomUntilAnUpgradeConvertsIt(boolean isNative) {
    Sink sink = fenced(config(isNative));
    write(sink, "{_id: 0, wallets: [{cards: {main: 1}}]}");
    crate.run("ALTER TABLE %s SET (\"mapping.total_fields.limit\" = 50)".formatted(table(ORDERS)));
    writeTogether(sink, customers(60));
    write(sink, "{_id: 99, country: 'DE'}");
    assertThat(select("data['country']")).endsWith("DE");

    try (TableUpgrade upgrade =
        config(true).parts().upgrades().orElseThrow().open("orders", Map.of())) {
      TableUpgrade.Part part = upgrade.left().getFirst();
      assertThat(LongStream.generate(() -> upgrade.step(FIRST, part)).takeWhile(it -> it > 0).sum())
          .isEqualTo(documents.size());
    }
    assertThat(types()).hasSize(6);
    assertThat(select("data_misfit")).containsOnly("null");
    assertThat(differingRows()).isEmpty();
  }

  @Test
  void aFullNativeTableStillTakesItsRows() {
    Sink sink = fenced(config(true));
    write(sink, "{_id: 0}");
    crate.run("ALTER TABLE %s SET (\"mapping.total_fields.limit\" = 10)".formatted(table(ORDERS)));
    write(sink, "{_id: 1, a: 1, b: 1, c: 1, d: 1, e: 1}");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).contains("d", "e").doesNotContain("a", "b");
  }

  @Test
  void warnsIfTheShardsDoNotFitAndTheAdvisedSettingHelps() {
    Set<Namespace> tenants =
        IntStream.range(0, 300)
            .mapToObj(it -> new Namespace("shop", "t" + it))
            .collect(Collectors.toSet());
    assertThat(
            crate
                .config()
                .parts()
                .roomCheck()
                .orElseThrow()
                .check("orders", tenants)
                .orElseThrow()
                .message())
        .contains("300 new tables", "sink.shards: 1");
    assertThat(config().parts().roomCheck().orElseThrow().check("orders", tenants)).isEmpty();
    write(fenced(config()), "{_id: 1}");
    assertThat(
            crate.query(
                "SELECT number_of_shards FROM information_schema.tables WHERE table_schema = ?",
                crate.schema()))
        .containsOnly(List.of("1"));
  }

  @ParameterizedTest
  @CsvSource({
    "'DQL, DML', cannot create tables",
    "'DDL, DML', cannot read rows",
    "'DDL, DQL', cannot write rows",
    "'DDL, DQL, DML', CrateDB"
  })
  void checkTriesEachPrivilege(String granted, String expected) {
    String user = crate.schema();
    crate.run("CREATE USER %s WITH (password = 'p')".formatted(user));
    try {
      crate.run("GRANT %s ON SCHEMA %s TO %s".formatted(granted, crate.schema(), user));
      CrateTarget target =
          new CrateTarget(
              config().nodes(),
              Optional.of(new DatabaseLogin(user, new Secret("p"))),
              crate.schema(),
              TableOptions.USUAL,
              CrateObjects.DYNAMIC,
              OnMisfit.TEXT);
      assertThat(CrateCheck.run(target))
          .singleElement()
          .extracting(Finding::message)
          .asString()
          .contains(expected);
      assertThat(target.parts().roomCheck().orElseThrow().check("orders", Set.of(ORDERS)))
          .isEmpty();
      assertThat(crate.tables()).isEmpty();
    } finally {
      crate.run("DROP USER " + user);
    }
  }

  private static String withKeys(String format, int count) {
    return IntStream.range(0, count)
        .mapToObj(it -> "'%s': 10.75".formatted(format.formatted(it)))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  @ParameterizedTest
  @CsvSource({
    "1%03d-01-01, 120, false",
    "%d, 150, false",
    "word%d, 900, false",
    "1%03d-01-01, 120, true",
    "%d, 150, true",
    "word%d, 700, true"
  })
  void datesNumbersAndNamesGetColumns(String format, int count, boolean isNative) {
    write(fenced(config(isNative)), "{_id: 1, sales: %s}".formatted(withKeys(format, count)));

    assertThat(types()).hasSize(count + 2);
    assertThat(select("data['sales']['%s'] > 10".formatted(format.formatted(7))))
        .containsExactly("true");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheObjectForWhoseKeysTheTableHasNoRoomBecomesAMap(boolean isNative) {
    Sink sink = fenced(config(isNative));
    write(sink, "{_id: 0}");
    crate.run("ALTER TABLE %s SET (\"mapping.total_fields.limit\" = 60)".formatted(table(ORDERS)));

    write(
        sink,
        "{_id: 1, days: %s, years: {'2026-01-01': {total: 1.5, by: {'ada@example.com': 1}}}}"
            .formatted(withKeys("1%03d-01-01", 60)));

    assertThat(types())
        .containsOnlyKeys(
            "_id",
            "days",
            "years",
            "years.2026-01-01",
            "years.2026-01-01.total",
            "years.2026-01-01.by");
    assertThat(select("data_misfit")).containsOnly("null");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void daysBeyondTheBudgetMakeAMapAlsoIfEachDocumentHasThemAll(boolean isNative) {
    write(fenced(config(isNative)), "{_id: 1, sales: %s}".formatted(withKeys("1%03d-01-01", 900)));

    assertThat(types()).containsOnlyKeys("_id", "sales");
  }

  @ParameterizedTest
  @CsvSource({"1%03d-01-01, 900", "123456789012345%03d, 300"})
  void scatteredKeysBeyondTheBudgetAndLongNumbersMakeAMap(String format, int count) {
    writeTogether(
        fenced(config()),
        IntStream.range(0, count)
            .mapToObj(
                it -> json("{_id: %d, by: {'%s': 1.5}}".formatted(it, format.formatted(it)))));

    assertThat(types()).containsOnlyKeys("_id", "by");
    assertThat(select("data_misfit")).containsOnly("null");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void namesOfShortPartsMakeNoMap(boolean isNative) {
    write(
        fenced(config(isNative)),
        "{_id: 1, dust: {pm1_0_atm: 4.5, pm2_5_atm: 10.75, pm10_0_atm: 20.5}}");

    assertThat(types()).containsEntry("dust.pm2_5_atm", "double precision");
  }
}
