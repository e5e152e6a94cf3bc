package dev.millrace.views;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a target choose the columns of views. A view has no validator, and a sample of the view
 * itself would compute all its rows.
 *
 * @param settings answers what depends on the configuration alone
 */
public record ViewTypes(DeclaredTypes settings, Supplier<ViewSnapshots> reader)
    implements DeclaredTypes {
  private static final Logger LOG = LoggerFactory.getLogger(ViewTypes.class);

  /** The target waits with an open transaction, which its server may end after 10 s. */
  private static final long SAMPLE_SECONDS = 5;

  @Override
  public Map<String, ColumnType> of(Namespace view) {
    return Map.of();
  }

  @Override
  public List<RawValue> sample(Namespace view) {
    FutureTask<List<RawValue>> sample =
        new FutureTask<>(() -> {
          try (ViewSnapshots rows = reader.get()) {
            return rows.sample(view);
          }
        });
    Thread.ofPlatform().daemon().name("millrace-view-sample").start(LogContext.inherited(sample));
    try {
      return sample.get(SAMPLE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    } catch (ExecutionException | TimeoutException e) {
      // Do not log the exception's message, which can quote a private value.
      LOG.info(
          "Millrace could not read a sample of view {}, and chooses columns from the rows that arrive first",
          view);
      return List.of();
    } finally {
      sample.cancel(true);
    }
  }

  @Override
  public List<String> privatePaths(Namespace view) {
    return settings.privatePaths(view);
  }

  @Override
  public boolean readsViews() {
    return true;
  }

  @Override
  public boolean replicates(Namespace view, CopyState.Edits edits) {
    return settings.replicates(view, edits);
  }

  @Override
  public void close() {
    settings.close();
  }
}
