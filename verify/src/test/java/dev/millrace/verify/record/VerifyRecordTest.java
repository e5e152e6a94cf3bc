package dev.millrace.verify.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Differing;
import dev.millrace.verify.Findings;
import dev.millrace.verify.RowId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

class VerifyRecordTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace USERS = new Namespace("shop", "users");

  private static VerifyRecord comparison(
      Namespace name, int rows, Map<MissingField, Long> missing) {
    return recordOf(findings(name, rows, missing, true));
  }

  private static VerifyRecord recordOf(Findings found) {
    Map<RowId, BsonValue> rows = new LinkedHashMap<>();
    found.differing().forEach((row, it) -> rows.put(row, it.id()));
    return VerifyRecord.of(found, rows, Instant.EPOCH);
  }

  private static Findings findings(
      Namespace name, int rows, Map<MissingField, Long> missing, boolean isComplete) {
    Map<RowId, Differing> differing = new LinkedHashMap<>();
    for (int id = 0; id < rows; id++) {
      differing.put(
          new RowId(name, "" + id),
          new Differing(Difference.DIFFERENT, new BsonInt32(id), Optional.empty()));
    }
    return new Findings(
        Set.of(name), 0, rows, differing, 0, 0, 0, isComplete, 0, Map.of(name, missing));
  }

  private static CopyState filledBy(String snapshot) {
    return CopyState.NEW.with(
        Map.of(ORDERS, CollectionCopy.empty(null, new Generation(snapshot, 0))));
  }

  @Test
  void aComparisonReplacesOnlyTheFindingsOfTheCollectionsThatItHasComparedWhole() {
    VerifyRecord both = comparison(ORDERS, 2, Map.of()).then(comparison(USERS, 3, Map.of()));

    assertThat(both.then(comparison(USERS, 0, Map.of())).differingRows())
        .isEqualTo(Map.of(ORDERS, 2L));
    assertThat(both.then(recordOf(findings(USERS, 1, Map.of(), false)))).isEqualTo(both);
    assertThat(
            both.then(VerifyRecord.ofRows(Map.of(new RowId(ORDERS, "9"), new BsonInt32(9))))
                .differingRows())
        .isEqualTo(Map.of(ORDERS, 3L, USERS, 3L));
  }

  @Test
  void rowsThatCannotBeCheckedAgainCountUntilANewSnapshot() {
    VerifyRecord found =
        comparison(ORDERS, 1_000, Map.of(MissingField.of("zip"), 1L)).after(filledBy("first"));
    long noted = found.notedRows().size();
    assertThat(noted).isBetween(1L, 999L);

    VerifyRecord rechecked = found.without(found.notedRows().keySet()).after(filledBy("first"));
    assertThat(rechecked.differingRows()).isEqualTo(Map.of(ORDERS, 1_000 - noted));
    assertThat(rechecked.after(filledBy("second"))).isEqualTo(VerifyRecord.NONE);
    assertThat(found.after(filledBy("second")).differingRows()).isEqualTo(Map.of(ORDERS, noted));
  }

  @Test
  void keepsOnlyTheMissingValuesThatTheTargetDoesNotCount() {
    VerifyRecord found =
        comparison(ORDERS, 0, Map.of(Cause.RIGHT_TYPE.in("total"), 2L, MissingField.of("zip"), 5L));

    assertThat(
            found
                .withoutCounted(
                    Map.of(
                        ORDERS, Map.of(MissingField.of("total"), 2L, MissingField.of("zip"), 1L)))
                .collections())
        .hasEntrySatisfying(
            ORDERS, it -> assertThat(it.missingValues()).containsOnlyKeys(MissingField.of("zip")));
  }

  @Test
  void aLongIdIsOnlyCounted() {
    String id = "x".repeat(100_000);
    VerifyRecord found = VerifyRecord.ofRows(Map.of(new RowId(ORDERS, "hash"), new BsonString(id)));

    assertThat(found.differingRows()).isEqualTo(Map.of(ORDERS, 1L));
    assertThat(VerifyRecordJson.write(found)).hasSizeLessThan(1_000);
  }

  @Test
  void readsTheFirstStoredFormatAndNoNewerOne() {
    String stored =
        """
        {"format": {"$numberInt": "1"}, "collections": [{"name": "shop.orders", "whole": true, \
        "noted": [["0", {"$numberInt": "0"}]], "missing_values": [["$date", {"$numberLong": "2"}]], \
        "snapshot": "first", "uuid": ""}]}\
        """;

    assertThat(VerifyRecordJson.read(stored))
        .contains(
            comparison(ORDERS, 1, Map.of(MissingField.of("$date"), 2L)).after(filledBy("first")));
    assertThat(VerifyRecordJson.read(stored.replaceFirst("\"1\"", "\"2\""))).isEmpty();
  }

  /** Release 1.3.0 stores the cause as a suffix of the field's path. */
  @Test
  void readsAndWritesTheCausesOfMissingValues() {
    String stored =
        """
        {"format": {"$numberInt": "1"}, "collections": [{"name": "shop.orders", "whole": true, \
        "missing_values": [["a-b", {"$numberLong": "1"}], ["a.\\\\!", {"$numberLong": "2"}]]}]}\
        """;

    VerifyRecord found = VerifyRecordJson.read(stored).orElseThrow();

    assertThat(found)
        .isEqualTo(
            comparison(
                ORDERS, 0, Map.of(MissingField.of("a-b"), 1L, Cause.RIGHT_TYPE.in("a"), 2L)));
    assertThat(VerifyRecordJson.write(found)).isEqualTo(stored);
  }

  @Test
  void readsWhatItWritesAndSurvivesDamage() {
    BsonDocument id = BsonDocument.parse("{a: {$date: 5}, b: [{$numberLong: '1'}, 'ä\\n']}");
    VerifyRecord found =
        comparison(ORDERS, 305, Map.of(MissingField.of("zip"), 1L))
            .then(VerifyRecord.ofRows(Map.of(new RowId(USERS, "\"k\""), id)));
    String text = VerifyRecordJson.write(found);
    assertThat(VerifyRecordJson.read(text)).contains(found);

    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      assertThat(VerifyRecordJson.read(text.substring(0, random.nextInt(text.length())))).isEmpty();
    }
    assertThat(VerifyRecordJson.read("{\"a\": " + "[".repeat(100_000))).isEmpty();
  }
}
