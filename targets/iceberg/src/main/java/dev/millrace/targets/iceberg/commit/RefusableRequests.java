package dev.millrace.targets.iceberg.commit;

import dev.millrace.targets.iceberg.catalog.CatalogClient;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.catalog.TableErrors;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.exceptions.ServiceFailureException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the renames and drops of tables, which some catalogs refuse.
 *
 * @param requireWriter throws if another writer has taken over the pipeline
 */
record RefusableRequests(Lake lake, Runnable requireWriter) {
  private static final Logger LOG = LoggerFactory.getLogger(RefusableRequests.class);

  /**
   * Sends a request, and returns false if the catalog refuses it. Catalogs refuse in many ways, so
   * each error except an outage counts as a refusal.
   *
   * @param hasHappened checks whether the request took effect although it threw an error
   */
  boolean isAccepted(String what, Runnable request, BooleanSupplier hasHappened) {
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        request.run();
        return true;
      } catch (RuntimeException e) {
        if (isOutage(e)) {
          throw e;
        }
        LOG.info("the request to {} has failed: {}", what, lake.failures().reason(e));
        if (hasHappened.getAsBoolean()) {
          return true;
        }
        requireWriter.run();
        // Retry once after a server error (5xx), because the catalog client does not retry a drop
        // or rename then. After other errors, the client has already made any useful retries.
        if (!(isFirst && e instanceof ServiceFailureException)) {
          return false;
        }
      }
    }
  }

  /**
   * Whether the catalog or the storage is unavailable. HTTP 404 from a REST catalog and a missing
   * privilege in a JDBC catalog do not count, because they may concern only this kind of request.
   */
  private static boolean isOutage(RuntimeException e) {
    boolean isEndpointMissing =
        e instanceof CatalogClient.UnavailableException answer && answer.status() == 404;
    boolean lacksPrivilege =
        e.getCause() instanceof SQLException sql && "42501".equals(sql.getSQLState());
    return TableErrors.concernsAllTables(e) && !isEndpointMissing && !lacksPrivilege;
  }
}
