package dev.millrace.targets.kafka.write;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.sink.batch.CountingParcel;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.targets.kafka.records.DeadLetteringConverter;
import dev.millrace.targets.kafka.records.Outgoing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Collects the records of one batch, which is written in one transaction. */
final class KafkaBatch extends CountingParcel {
  private static final int FULL_CHANGES = 10_000;
  private static final long FULL_BYTES = 4L << 20;

  private final DeadLetteringConverter converter;
  private final BiFunction<List<Outgoing>, Checkpoint, Delivery> sender;
  private final List<Outgoing> records = new ArrayList<>();

  KafkaBatch(
      DeadLetteringConverter converter, BiFunction<List<Outgoing>, Checkpoint, Delivery> sender) {
    super(FULL_CHANGES, FULL_BYTES);
    this.converter = converter;
    this.sender = sender;
  }

  @Override
  protected long take(Change change) {
    long bytes = 0;
    for (Outgoing record : converter.make(change)) {
      records.add(record);
      bytes += record.bytes();
    }
    return bytes;
  }

  @Override
  public Delivery send(Checkpoint through) {
    return sender.apply(records, through);
  }
}
