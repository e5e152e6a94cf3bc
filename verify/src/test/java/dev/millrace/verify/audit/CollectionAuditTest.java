package dev.millrace.verify.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Place;
import dev.millrace.verify.RepairObstacle;
import dev.millrace.verify.RetypedFields;
import dev.millrace.verify.audit.CollectionAudit.Pass;
import dev.millrace.verify.audit.CollectionAudit.Room;
import dev.millrace.verify.audit.CollectionAudit.Urgency;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/** What the audit keeps of a collection, and its stored form. */
class CollectionAuditTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00.123Z");
  private static final Pass BEGUN = new Pass(new Place.Documents(null), Tally.NONE);
  private static final CollectionAudit NEW = CollectionAudit.unknown("uuid/1", Urgency.CHANGED);

  private static List<ConfirmedDifference> rows(int count, Difference how) {
    return IntStream.range(0, count)
        .mapToObj(i -> new ConfirmedDifference("" + i, new BsonInt32(i), how, List.of(), NOW))
        .toList();
  }

  @Test
  void countsRowsBeyondItsListOnceOverSeveralPasses() {
    List<ConfirmedDifference> found = rows(10, Difference.MISSING);
    CollectionAudit first = NEW.advanced(BEGUN, found, new Room(4, 4)).finished(NOW);
    CollectionAudit second = first.advanced(BEGUN, found, new Room(0, 4));

    assertThat(second.differences()).hasSize(4);
    assertThat(List.of(first.differing(), second.differing())).containsOnly(10L);
    assertThat(first.afterRepair(found).differing()).isZero();
    assertThat(second.afterRepair(found).finished(NOW).differing()).isZero();
  }

  @Test
  void deletesNothingUnlessAllExtraRowsAreListedAndFewEnough() {
    List<ConfirmedDifference> found = rows(10, Difference.EXTRA);

    assertThat(NEW.advanced(BEGUN, found, new Room(0, 10)).hasTooManyExtra(10)).isFalse();
    assertThat(NEW.advanced(BEGUN, found, new Room(0, 10)).hasTooManyExtra(9)).isTrue();
    assertThat(NEW.advanced(BEGUN, found, new Room(0, 9)).hasTooManyExtra(10)).isTrue();
  }

  private static CollectionAudit with(BsonValue id) {
    ConfirmedDifference row =
        new ConfirmedDifference(
            "k\0é",
            id,
            Difference.DIFFERENT,
            List.of("$a", "b\"c"),
            NOW,
            Optional.of(RepairObstacle.Kind.SHARED_ID));
    return NEW.advanced(
            new Pass(
                new Place.Rows("x"),
                new Tally(
                    1,
                    2,
                    3,
                    4,
                    5,
                    6,
                    Map.of(MissingField.of("$date"), 7L, MissingField.of("a.b"), 8L))),
            List.of(row),
            new Room(1, 1))
        .afterRepair(List.of(row))
        .finished(NOW)
        .advanced(new Pass(new Place.Documents(id), Tally.NONE), List.of(row), new Room(1, 1));
  }

  @Test
  void readsBackIdsOfEveryType() {
    BsonDocument ids =
        BsonDocument.parse(
            """
            {ids: [1, {$numberLong: '1'}, 1.5, {$numberDouble: 'NaN'}, {$numberDecimal: '0.10'}, null,
              true, 'a\\u0000b', {$oid: '507f1f77bcf86cd799439011'}, {$date: -1}, {$minKey: 1},
              {$maxKey: 1}, {$timestamp: {t: 7, i: 8}}, {$binary: {base64: 'AQI=', subType: '80'}},
              {$symbol: 's'}, {}, {b: 1, a: {c: [1.0]}}]}
            """);

    for (BsonValue id : ids.getArray("ids")) {
      assertThat(AuditJson.read(AuditJson.write(with(id)))).contains(with(id));
    }
  }

  /** Release 1.3.0 has written this text. The field's path ends with the mark of a cause. */
  @Test
  void readsAndWritesTheCausesOfMissingValues() {
    String stored =
        """
        {"format": {"$numberInt": "1"}, "identity": "fd8d3c7f-246a-420f-8ff1-b841ad8bbb0c/6B3CF18400000005.0.0", \
        "urgency": "NONE", "differences": [], "repaired": [], "last": {"documents": {"$numberLong": "3"}, \
        "rows": {"$numberLong": "2"}, "undecided": {"$numberLong": "0"}, "dead_letters": {"$numberLong": "1"}, \
        "unlisted_stale": {"$numberLong": "0"}, "unlisted_extra": {"$numberLong": "0"}, \
        "missing_values": [{"field": "state.\\\\:", "count": {"$numberLong": "1"}}], \
        "noted": {"rejected": ["2"], "lacking": ["1"], "has_all_lacking": true}, \
        "ended": {"$date": {"$numberLong": "1799156110247"}}}}\
        """;

    CollectionAudit audit = AuditJson.read(stored).orElseThrow();

    assertThat(audit.last().orElseThrow().tally().missingValues())
        .containsOnlyKeys(MissingField.Cause.NOT_CONVERTIBLE.in("state"));
    assertThat(AuditJson.write(audit)).isEqualTo(stored);
  }

  @Test
  void aRetypeDropsTheEarlierCountsOfItsFieldOnce() {
    Namespace orders = new Namespace("shop", "orders");
    MissingField zip = MissingField.of("zip");
    Pass lacking =
        BEGUN.with(
            Tally.NONE.plusMissing(Map.of(MissingField.of("total"), 5L, zip, 1L), List.of("1")));
    Room room = new Room(4, 4);
    RetypedFields retyped =
        RetypedFields.of(
            List.of(new TypeNotice.Changed(orders, "total", NOW.plusNanos(7), Finding.ok(""))));

    CollectionAudit after =
        NEW.advanced(lacking, List.of(), room)
            .finished(NOW)
            .advanced(lacking, List.of(), room)
            .withoutRetyped(orders, retyped);
    assertThat(after.last().orElseThrow().tally().missingValues()).containsOnlyKeys(zip);
    assertThat(after.pass().orElseThrow().tally().missingValues()).containsOnlyKeys(zip);

    CollectionAudit later =
        after.advanced(lacking, List.of(), room).finished(NOW).with(Urgency.COUNTS);
    assertThat(AuditJson.read(AuditJson.write(later)).orElseThrow().withoutRetyped(orders, retyped))
        .isEqualTo(later);
  }

  @Test
  void beginsAgainAfterADamagedOrNewerText() {
    String text = AuditJson.write(with(new BsonInt32(1)));
    Random random = new Random(1);

    for (int i = 0; i < 200; i++) {
      assertThat(AuditJson.read(text.substring(0, random.nextInt(text.length())))).isEmpty();
    }
    assertThat(AuditJson.read(BsonDocument.parse(text).append("format", new BsonInt32(2)).toJson()))
        .isEmpty();
  }
}
