package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.table.TableView;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Trial;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.SnapshotMarkers;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pipeline {@code production} owns table {@code orders}, and another pipeline uses the same
 * namespace.
 */
@GuardsData
class IcebergOwnersTest extends LakeFixture {
  private void startOwner() {
    start(
        new CommittingSink(
            new IcebergSink(
                lake.target("").settings(), SinkContext.of("production"), InstantSource.system())));
  }

  @BeforeEach
  void fillTheTable() {
    startOwner();
    commit(put(ORDERS, 1, "owner"));
    start("");
  }

  @AfterEach
  void stop() {
    sink.close();
  }

  @Test
  void checkAndSuspensionNameTheOwner() {
    Change.Read sample = source.read(ORDERS, BsonDocument.parse("{_id: 2}"), Generation.NONE);
    assertThat(
            lake.target("")
                .check(new Trial(TestLake.PIPELINE, Optional.empty(), List.of(sample)))
                .toString())
        .contains("belongs to pipeline production");

    Generation next = source.generation();
    commit(
        SnapshotMarkers.reset(ORDERS, next),
        put(ORDERS, 2, "other"),
        SnapshotMarkers.swept(ORDERS, next));
    assertThat(sink.parts().suspended().get(ORDERS))
        .asString()
        .contains("belongs to pipeline production");
    assertThat(lake.values("orders")).containsExactly("1 owner");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soft_deletes: true"})
  void noDropRenameOrRepairReachesTheTable(String settings) {
    start(settings);
    commit(source.drop(ORDERS));
    commit(source.rename(ORDERS, ITEMS));
    assertThat(sink.parts().suspended()).isEmpty();

    commit(put(ITEMS, 2, "other"));
    commit(source.rename(ITEMS, ORDERS));
    assertThat(sink.parts().suspended().get(ORDERS))
        .asString()
        .contains("belongs to pipeline production");
    assertThat(lake.values("orders")).containsExactly("1 owner");
    try (TableView view =
        lake.target(settings).parts().tables().orElseThrow().open(TestLake.PIPELINE)) {
      assertThat(view.keys(ORDERS, null, 10)).isEmpty();
    }
  }

  @Test
  void aFormerOwnerNoticesThatItsTableWasReplaced() {
    lake.lake().rename("orders", "old_orders");
    commit(put(ORDERS, 2, "other"));

    startOwner();
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    source.highWater();
    commit(SnapshotMarkers.reset(ORDERS, source.generation()));
    assertThat(sink.parts().suspended().get(ORDERS))
        .asString()
        .contains("belongs to pipeline shop");
    commit(source.drop(ORDERS));
    assertThat(lake.values("orders")).containsExactly("2 other");
  }
}
