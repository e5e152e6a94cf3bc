package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import java.time.OffsetDateTime;
import java.util.List;
import org.apache.iceberg.data.Record;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/** A reader that asks for rows above its highest {@code changed_at} misses no change. */
@GuardsData
class ChangeTimesTest extends LakeFixture {
  private OffsetDateTime highest = OffsetDateTime.MIN;

  private static OffsetDateTime changedAt(Record row) {
    return (OffsetDateTime) row.getField("changed_at");
  }

  /** Returns the ids that an incremental model would load now. */
  private List<String> load() {
    List<Record> rows =
        lake.rows("orders").stream().filter(it -> changedAt(it).isAfter(highest)).toList();
    highest =
        rows.stream()
            .map(ChangeTimesTest::changedAt)
            .max(OffsetDateTime::compareTo)
            .orElse(highest);
    return rows.stream().map(it -> it.getField("id").toString()).toList();
  }

  @Test
  void growsWithinOneSecondAndAfterARestartWithoutTheNewestRow() {
    start("");
    commit(put(ORDERS, 1, "a"));
    assertThat(load()).containsExactly("1");
    commit(put(ORDERS, 2, "a"));
    assertThat(load()).containsExactly("2");
    commit(delete(2));
    start("");
    commit(put(ORDERS, 3, "a"));
    assertThat(load()).containsExactly("3");
  }

  @Test
  void movesOnceForASoftDelete() {
    start("soft_deletes: true");
    commit(put(ORDERS, 1, "a"));
    load();
    commit(delete(1));
    assertThat(load()).containsExactly("1");
    List<Object> deletedAt = lake.column("orders", "deleted_at");
    commit(new Changes(2_000_000_000L << 32).delete(ORDERS, new BsonInt32(1)));
    assertThat(load()).isEmpty();
    assertThat(lake.column("orders", "deleted_at")).isEqualTo(deletedAt);
  }

  @Test
  void movesInOlderRowsThatReplaceTheTable() {
    start("");
    commit(put(ITEMS, 1, "b"));
    commit(put(ORDERS, 1, "a"));
    load();
    commit(source.rename(ITEMS, ORDERS));
    assertThat(load()).containsExactly("1");
  }
}
