package dev.millrace.connect.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.connect.heartbeat.Heartbeats;
import dev.millrace.connect.heartbeat.WorkerSettings;
import dev.millrace.connect.offsets.RunEntries;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.testing.Changes;
import java.util.AbstractList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

class RecordQueueTest {
  private final Changes source = new Changes();

  private static final class NoOffsets implements OffsetStorageReader {
    @Override
    public <T> Map<String, Object> offset(Map<String, T> partition) {
      return null;
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
        Collection<Map<String, T>> partitions) {
      return new HashMap<>();
    }
  }

  private static final class TooLarge extends AbstractList<OutgoingRecord> {
    @Override
    public OutgoingRecord get(int index) {
      throw new OutOfMemoryError("in the middle of a batch");
    }

    @Override
    public int size() {
      return 1;
    }
  }

  private Checkpoint nextPosition() {
    return Changes.checkpoint(
        source.insert(new Namespace("shop", "orders"), BsonDocument.parse("{_id: 1}")),
        new Term(1));
  }

  @Test
  void noHeartbeatCarriesTheOffsetOfABatchThatCouldNotBeQueued() {
    // With this setting, a heartbeat repeats the newest offset after each poll.
    WorkerSettings worker = new WorkerSettings(Map.of("errors.tolerance", "all"));
    Heartbeats heartbeats = new Heartbeats("beats", List.of("orders"), worker, Optional.empty());
    RecordQueue queue = new RecordQueue(heartbeats, 1_000, () -> 0, () -> {});
    queue.begin(new RunEntries("run", new NoOffsets()), Optional.of(nextPosition()), List.of());
    OutgoingRecord record =
        new OutgoingRecord("orders", null, null, null, "a", null, new ConnectHeaders());
    queue.add(List.of(record), 1, nextPosition(), () -> false);
    Checkpoint lost = nextPosition();

    assertThatThrownBy(() -> queue.add(new TooLarge(), 1, lost, () -> false))
        .isInstanceOf(OutOfMemoryError.class);

    assertThat(queue.poll()).noneMatch(it -> it.sourceOffset().containsValue(lost.toJson()));
  }
}
