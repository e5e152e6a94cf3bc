package dev.millrace.targets.stdout;

import dev.millrace.json.CopyJson;
import dev.millrace.json.EventJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import java.util.function.Consumer;

/** A batch for standard output: collects changes as lines of JSON. */
final class StdoutBatch implements Parcel {
  private static final int FIRST_BYTES = 64 << 10;
  private static final int FULL_BYTES = 1 << 20;

  private final JsonMode mode;
  private final Consumer<JsonBuffer> writing;
  private final JsonBuffer lines = new JsonBuffer(FIRST_BYTES);
  private int changes;

  /**
   * @param writing writes the lines, and returns when the operating system has accepted them
   */
  StdoutBatch(JsonMode mode, Consumer<JsonBuffer> writing) {
    this.mode = mode;
    this.writing = writing;
  }

  /** Adds one line. The creation of a collection gets none, because it carries no data. */
  @Override
  public void add(Change change) {
    if (!(change instanceof Change.Created)) {
      line(change);
    }
    changes++;
  }

  private void line(Change change) {
    int before = lines.size();
    try {
      switch (change) {
        case Change.Streamed it -> EventJson.write(it.event(), mode, lines);
        case Change.Read it -> CopyJson.write(it, mode, lines);
        case Change.Renewed it -> CopyJson.write(it, mode, lines);
        case Change.Reset it -> CopyJson.write(it, mode, lines);
        case Change.Swept it -> CopyJson.write(it, lines);
        case Change.Committed it -> CopyJson.write(it, mode, lines);
      }
    } catch (MalformedBsonException e) {
      lines.truncate(before);
      throw Failure.fatal(
          e.code(),
          "the change in %s at %s is %s".formatted(change.namespace(), time(change), e.reason()),
          e);
    }
    lines.ascii('\n');
  }

  private static String time(Change change) {
    return switch (change) {
      case Change.Streamed it -> it.event().time().toString();
      case Change.Read it -> ClusterTime.text(it.copiedAt());
      case Change.Renewed it -> ClusterTime.text(it.copiedAt());
      default -> "an unknown time";
    };
  }

  @Override
  public int changes() {
    return changes;
  }

  @Override
  public long bytes() {
    return lines.size();
  }

  @Override
  public boolean isFull() {
    return lines.size() >= FULL_BYTES;
  }

  /** Writes only in {@link Delivery#await}, because a slow reader can block the write. */
  @Override
  public Delivery send(Checkpoint through) {
    return () -> {
      writing.accept(lines);
      return through;
    };
  }
}
