package dev.millrace.targets.iceberg.catalog;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Probe;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Asks whether the catalog responds. Its clients have no short timeout, so a request may outlast
 * the call.
 */
public final class CatalogProbe implements Probe {
  private final Lake lake;
  private Future<Boolean> request = CompletableFuture.completedFuture(true);

  public CatalogProbe(CatalogSettings settings) {
    this.lake = new Lake(settings, "");
  }

  @Override
  public synchronized boolean answers() {
    if (request.isDone()) {
      request =
          CompletableFuture.supplyAsync(
              lake::hasNamespace,
              work -> Thread.ofPlatform().daemon().start(LogContext.inherited(work)));
    }
    try {
      request.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  @Override
  public void close() {
    lake.close();
  }
}
