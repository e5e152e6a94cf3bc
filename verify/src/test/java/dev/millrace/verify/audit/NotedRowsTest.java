package dev.millrace.verify.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.verify.Place;
import dev.millrace.verify.audit.CollectionAudit.Pass;
import dev.millrace.verify.audit.CollectionAudit.Room;
import dev.millrace.verify.audit.CollectionAudit.Urgency;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** A review may lower a count only if the noted rows explain all of it. */
class NotedRowsTest {
  private static final Map<MissingField, Long> ONE = Map.of(MissingField.of("n"), 1L);

  private static CollectionAudit after(Tally tally) {
    return CollectionAudit.unknown("uuid/1", Urgency.NONE)
        .advanced(new Pass(new Place.Rows(null), tally), List.of(), new Room(0, 0))
        .finished(Instant.EPOCH);
  }

  @Test
  void tooManyRowsOrAHashedKeyMakeTheNotedRowsASample() {
    List<String> keys = IntStream.range(0, NotedRows.MAX_ROWS).mapToObj(Integer::toString).toList();
    Tally full = Tally.NONE.plusMissing(ONE, keys);

    assertThat(full.noted().hasAllLacking()).isTrue();
    assertThat(full.plusMissing(ONE, List.of("more")).noted())
        .isEqualTo(new NotedRows(List.of(), keys, false));
    assertThat(Tally.NONE.plusMissing(ONE, List.of("{\"$sha256\":\"00\"}")).noted())
        .isEqualTo(new NotedRows(List.of(), List.of(), false));
  }

  @Test
  void theCountsOfAnEarlierReleaseAreNotExplainedByLaterRows() {
    CollectionAudit audit =
        after(Tally.NONE.plusMissing(ONE, List.of("1")).plusDeadLetters(List.of("2")));
    BsonDocument stored = BsonDocument.parse(AuditJson.write(audit));
    assertThat(AuditJson.read(stored.toJson())).contains(audit);

    stored.getDocument("last").remove("noted");
    Tally earlier = AuditJson.read(stored.toJson()).orElseThrow().last().orElseThrow().tally();

    assertThat(earlier.plusMissing(ONE, List.of("3")).noted().hasAllLacking()).isFalse();
  }

  @Test
  void aNewMissingValueShowsAfterAReviewHasClearedTheOldOne() {
    Namespace orders = new Namespace("shop", "orders");
    MissingValueEstimates estimates = new MissingValueEstimates();
    estimates.passBegins(orders, ONE);
    estimates.passEnded(orders);

    estimates.recounted(orders, ONE, Map.of());

    assertThat(estimates.of(orders, after(Tally.NONE), Map.of())).isEmpty();
    assertThat(estimates.of(orders, after(Tally.NONE), ONE)).isEqualTo(ONE);
  }
}
