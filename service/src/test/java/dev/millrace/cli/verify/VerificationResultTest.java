package dev.millrace.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.api.ApiJson;
import dev.millrace.api.VerificationInfo;
import dev.millrace.api.VerificationInfo.Row;
import dev.millrace.http.Verifications;
import dev.millrace.model.Namespace;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Differing;
import dev.millrace.verify.Findings;
import dev.millrace.verify.RowId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerificationResultTest {
  private final Map<RowId, Differing> differing = new LinkedHashMap<>();

  private void add(String collection, String id, Difference how) {
    differing.put(
        new RowId(new Namespace("shop", collection), id),
        new Differing(how, new BsonString(id), Optional.empty()));
  }

  private VerificationResult result() {
    return new VerificationResult(
        new Findings(Set.of(), 0, 20, differing, 0, 0, 0, true, 0, Map.of()),
        "collection",
        Instant.EPOCH);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 0, no difference",
    "1, 0, 0, 0, rejected",
    "0, 1, 0, 0, not delivered",
    "0, 0, 1, 0, could not be compared",
    "0, 0, 0, 1, 1 view could not"
  })
  void reportsNoDifferenceOnlyIfEveryRowIsEqual(
      long deadLetters, long undelivered, long unsettled, int leftOut, String words) {
    Findings found =
        new Findings(
            Set.of(), leftOut, 2, Map.of(), unsettled, undelivered, deadLetters, true, 0, Map.of());
    Verifications.Status status = new VerificationResult(found, "view", Instant.EPOCH).status();

    assertThat(status.full().message()).contains(words);
    assertThat(status.full().differences()).isEqualTo(deadLetters + undelivered);
    assertThat(status.full().equal())
        .isEqualTo(status.full().message().contains("no difference"))
        .isEqualTo(status.counts().contains("no difference"))
        .isEqualTo(words.equals("no difference"));
  }

  @Test
  void namesARowButKeepsItsIdOutOfTheLogAndTheCounts() {
    add("orders", "order-17", Difference.DIFFERENT);

    Verifications.Status status = result().status();

    assertThat(status.full().message())
        .endsWith(": 1 row differs in shop.orders. `millrace verify --repair` repairs it.");
    assertThat(status.full().rows())
        .containsExactly(new Row("shop.orders", Optional.of("order-17"), "different"));
    assertThat(status.counts()).endsWith(": 1 row differs. The details require the token.");
    assertThat(result().logLine())
        .isEqualTo(
            "verify compared 20 documents: 1 row differs; shop.orders: 0 missing, 1 different, 0 extra");
  }

  @Test
  void limitsItsListsAndCountsTheRest() {
    for (int i = 0; i < 100; i++) {
      add("tenant_" + i, "1", Difference.EXTRA);
      add("users", "user-" + i, Difference.MISSING);
    }
    add("users", "changed", Difference.DIFFERENT);

    VerificationInfo info = result().status().full();

    assertThat(info.message()).contains("201 rows differ in 101 collections");
    assertThat(info.collections())
        .hasSize(20)
        .startsWith(new VerificationInfo.Collection("shop.users", 100, 1, 0));
    assertThat(info.moreCollections()).isEqualTo(81);
    assertThat(info.rows())
        .hasSize(50)
        .contains(new Row("shop.users", Optional.of("changed"), "different"));
    assertThat(info.moreRows()).isEqualTo(151);
  }

  @Test
  void shortensALongIdEvenInsideACharacter() {
    add("orders", "x" + "😀".repeat(500), Difference.MISSING);

    byte[] json = ApiJson.MAPPER.writeValueAsBytes(result().status().full());

    assertThat(ApiJson.MAPPER.readTree(json).at("/rows/0/id").asString())
        .startsWith("x😀")
        .endsWith("…")
        .hasSizeLessThan(110);
  }
}
