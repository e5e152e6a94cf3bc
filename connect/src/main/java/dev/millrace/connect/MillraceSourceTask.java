package dev.millrace.connect;

import dev.millrace.connect.heartbeat.Heartbeats;
import dev.millrace.connect.task.TaskPipelines;
import dev.millrace.connect.task.TaskShare;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the collections that the connector assigns to it. {@link #poll} returns only whole
 * batches, so that the worker commits a batch and its resume position in one transaction.
 */
public final class MillraceSourceTask extends SourceTask {
  private static final long POLL_MILLIS = 500;

  private volatile @Nullable TaskPipelines pipelines;

  /**
   * The error message if a heartbeat (a record that only carries an offset) was dropped or sent to
   * the wrong topic; otherwise null. The next {@link #poll} throws it, because the worker only logs
   * what {@link #commitRecord} throws.
   */
  private volatile @Nullable String problem;

  @Override
  public String version() {
    return MillraceSourceConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> config) {
    pipelines =
        new TaskPipelines(
            config.getOrDefault("name", "connector"),
            TaskShare.of(config),
            () -> MillraceSourceConnector.of(config).plan(config),
            context.offsetStorageReader());
  }

  @Override
  public @Nullable List<SourceRecord> poll() throws InterruptedException {
    if (problem != null) {
      throw new ConnectException(problem);
    }
    TaskPipelines running = pipelines;
    List<SourceRecord> records = running == null ? List.of() : running.poll(POLL_MILLIS);
    if (records.isEmpty()) {
      return null;
    }
    if (context.transactionContext() != null) {
      context.transactionContext().commitTransaction();
    }
    return records;
  }

  @Override
  public void commitRecord(SourceRecord record, @Nullable RecordMetadata written) {
    Heartbeats.problem(record, written).ifPresent(found -> problem = found);
  }

  @Override
  public void stop() {
    TaskPipelines running = pipelines;
    if (running != null) {
      running.close();
    }
  }
}
