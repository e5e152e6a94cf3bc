package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Generation;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SourceIds;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A snapshot writes tombstones only for documents that the source does not have. */
@GuardsData
class KafkaSweepTest extends PipelineFixture {
  /** Writes the documents 0 to 2. */
  private void startWith(SourceIds documents) {
    sweepCheck = documents.secondOpinion();
    start();
    deliver(inserts(3));
  }

  /** Delivers a snapshot that has found these documents, but not its end. */
  private Generation snapshotOf(int... ids) {
    source.highWater();
    Generation next = source.generation();
    deliver(SnapshotMarkers.reset(users, next));
    for (int id : ids) {
      deliver(source.read(users, document(id, 1), next));
    }
    return next;
  }

  @Test
  void writesNoTombstoneUntilASnapshotHasFoundEveryDocument() {
    startWith(new SourceIds().has(0, 1));

    deliver(SnapshotMarkers.swept(users, snapshotOf(0)));

    assertThat(keys(topic)).containsExactlyInAnyOrder("0", "1", "2");
    start();
    assertThat(sink.suspended().get(users)).asString().contains("MR-SWEEP-REFUSED", "_id 1");

    deliver(SnapshotMarkers.swept(users, snapshotOf(0, 1)));

    assertThat(keys(topic)).containsExactlyInAnyOrder("0", "1");
    assertThat(sink.suspended()).isEmpty();
  }

  @Test
  void keepsTheRecordsOfASweepWhoseVersionIsWrong() {
    startWith(new SourceIds().has(0, 1, 2));
    Generation right = snapshotOf(0, 1, 2);

    deliver(
        SnapshotMarkers.swept(users, new Generation(right.id(), right.since() + (3_600L << 32))));

    assertThat(keys(topic)).containsExactlyInAnyOrder("0", "1", "2");
    assertThat(sink.suspended()).containsOnlyKeys(users);
  }

  @Test
  void deletesOnlyConfirmedKeysIfTheSourceCannotTellWhenADocumentWasInserted() {
    startWith(new SourceIds().has(0).insertedMeanwhile(1).withoutHistory());

    deliver(SnapshotMarkers.swept(users, snapshotOf(0)));

    assertThat(keys(topic)).containsExactlyInAnyOrder("0", "1");
    assertThat(sink.suspended()).isEmpty();
  }

  @Test
  void keepsTheLastRecordOfADocumentThatHasGrownTooLarge() throws Exception {
    administrator.create(topic, 1, Map.of("max.message.bytes", "3000"));
    startWith(new SourceIds().has(0, 1));
    Generation next = snapshotOf(0);

    deliver(source.read(users, document(1, 4_000), next), SnapshotMarkers.swept(users, next));

    assertThat(keys(topic)).containsExactlyInAnyOrder("0", "1");
    assertThat(sink.deadLetters()).isEqualTo(1);
    assertThat(sink.suspended()).isEmpty();
  }
}
