package dev.millrace.targets.stdout;

import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HeldBatchContractTest;
import dev.millrace.testing.faults.LoggedEvents;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;
import org.bson.BsonDocument;

/** The reader of the pipe stalls in the middle of a line. */
@GuardsData
class StdoutHeldBatchTest extends HeldBatchContractTest {
  /** The pipeline waits for its reader without a time limit. */
  @Override
  protected Set<Ending> endings() {
    return EnumSet.complementOf(EnumSet.of(Ending.WATCHDOG));
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) {
    return new Pipe(trigger);
  }

  private static final class Pipe extends OutputStream implements FaultyTarget, Target {
    private final ByteArrayOutputStream read = new ByteArrayOutputStream();
    private final FaultTrigger trigger;

    Pipe(FaultTrigger trigger) {
      this.trigger = trigger;
    }

    @Override
    public Target target() {
      return this;
    }

    @Override
    public String type() {
      return StdoutType.NAME;
    }

    @Override
    public Sink open(String pipeline) {
      return new StdoutSink(new StdoutTarget(JsonMode.RELAXED), this);
    }

    @Override
    public void write(int single) {
      write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      int half = length / 2;
      read.write(bytes, offset, half);
      trigger.next("second half");
      read.write(bytes, offset + half, length - half);
    }

    /** Delivery is at least once, so the consumer skips the changes that it has had. */
    @Override
    public Collection<BsonDocument> documents(Namespace collection) {
      return LoggedEvents.documents(
          read.toString(StandardCharsets.UTF_8)
              .lines()
              .map(BsonDocument::parse)
              .filter(it -> it.containsKey("ns"))
              .distinct()
              .toList(),
          collection);
    }

    @Override
    public void close() {}
  }
}
