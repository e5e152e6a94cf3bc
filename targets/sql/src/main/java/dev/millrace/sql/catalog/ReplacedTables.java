package dev.millrace.sql.catalog;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNumbers;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Finds the tables that another program has dropped and created again, as the restore of one table
 * from a dump does. Their rows can be older than the resume position, so their collections become
 * {@linkplain Catalog#incomplete incomplete}.
 */
public final class ReplacedTables {
  /** Batches ask once a second, and more rarely if there are more collections than this. */
  private static final int COLLECTIONS_PER_SECOND = 100;

  private final Catalog tables;
  private final CatalogParts parts;
  private final TableNumbers numbers;
  private boolean hasRecords;
  private boolean isReviewDue;
  private long askedNanos = System.nanoTime();

  ReplacedTables(Catalog tables, CatalogParts parts) {
    this.tables = tables;
    this.parts = parts;
    this.numbers = new TableNumbers(parts.dialect(), parts.connection());
  }

  void create() throws SQLException {
    hasRecords = numbers.create();
    if (!hasRecords) {
      Warning.of(
              "MR-OPTIONAL-REFUSED",
              "{}: Millrace will not notice a table that is restored from a dump, because it cannot create table {table}",
              parts.database(),
              parts.dialect().shown(TableNumbers.NAME))
          .advice(
              "Grant CREATE on its schema. If other users write to millrace_state, give them access to new tables with ALTER DEFAULT PRIVILEGES")
          .log(ReplacedTables.class);
    }
  }

  /**
   * Call it after a batch's writes. The query costs no round trip, so its answer may serve only the
   * next batch.
   */
  public void watch(Checkpoint through, Predicate<Namespace> isOwn) throws SQLException {
    if (!hasRecords) {
      return;
    }
    long seconds = 1L + through.copy().collections().size() / COLLECTIONS_PER_SECOND;
    if (!isReviewDue && System.nanoTime() - askedNanos > TimeUnit.SECONDS.toNanos(seconds)) {
      askedNanos = System.nanoTime();
      numbers.addQueryForOutdated(table -> isReviewDue = true);
    }
    if (isReviewDue) {
      review(through, isOwn);
    } else {
      numbers.reserve();
    }
  }

  /**
   * Compares the pipeline's tables with their records, and renews those. Returns whether a table
   * was replaced; the same transaction must then store the incomplete collections.
   */
  public boolean review(Checkpoint checkpoint, Predicate<Namespace> isOwn) throws SQLException {
    if (!hasRecords) {
      return false;
    }
    isReviewDue = false;
    Map<String, Namespace> own = ownTables(checkpoint, isOwn);
    Map<String, TableNumbers.State> outdated = numbers.states();
    outdated.keySet().retainAll(own.keySet());
    outdated.values().removeIf(TableNumbers.State.RECORDED::equals);
    for (Map.Entry<String, Namespace> each : own.entrySet()) {
      if (outdated.get(each.getKey()) == TableNumbers.State.REPLACED) {
        tables.close(each.getValue());
        tables.fillBySnapshot(
            each.getValue(),
            Reason.other(
                "another program has replaced table %s, for example from a dump"
                    .formatted(each.getKey())));
      }
    }
    StatementQueue.of(parts.connection()).together(outdated.keySet(), numbers::record);
    numbers.reserve();
    return outdated.containsValue(TableNumbers.State.REPLACED);
  }

  /** Leaves out histories, because no snapshot brings their past states back. */
  private Map<String, Namespace> ownTables(Checkpoint checkpoint, Predicate<Namespace> isOwn)
      throws SQLException {
    Map<String, Namespace> own = new HashMap<>();
    parts.names().ofPipeline(checkpoint).forEach((collection, table) -> own.put(table, collection));
    own.values()
        .removeIf(it ->
            !isOwn.test(it)
                || !parts.config().columns().declared().replicates(it, checkpoint.copy().edits()));
    for (RelatedTables.Related each :
        new RelatedTables(parts.dialect(), parts.connection()).all()) {
      Namespace collection = own.get(each.table());
      if (collection != null && each.isCurrent() && !each.path().equals(RelatedTables.HISTORY)) {
        own.put(each.name(), collection);
      }
    }
    return own;
  }
}
