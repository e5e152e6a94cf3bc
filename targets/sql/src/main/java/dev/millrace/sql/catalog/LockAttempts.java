package dev.millrace.sql.catalog;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Repeats statements that need one table's exclusive lock, in a way that its readers hardly notice.
 */
public final class LockAttempts {
  /**
   * The longest lock timeout, for a table that overlapping queries use all the time. Readers wait
   * at most this long.
   */
  private static final Duration LONGEST_WAIT = Duration.ofMillis(400);

  private final CatalogParts parts;
  private final String table;
  private Duration wait = ExclusiveStatements.SHORT_WAIT;

  /** The transactions that held the table when the last attempt failed. */
  private Set<String> holders = Set.of();

  /**
   * Why the statements have not run.
   *
   * @param hasTried false if Millrace has not even asked for the lock
   */
  public record Miss(Refusal why, boolean hasTried) {}

  public LockAttempts(CatalogParts parts, String table) {
    this.parts = parts;
    this.table = table;
  }

  /** Tries the statements, unless a transaction that blocked the last attempt is still open. */
  public Optional<Miss> attempt(List<String> statements) throws SQLException {
    Dialect dialect = parts.dialect();
    Set<String> before = dialect.locks().holders(parts.connection(), dialect.quoted(table));
    if (!Collections.disjoint(holders, before)) {
      return Optional.of(new Miss(Refusal.IN_USE, false));
    }
    Optional<Refusal> refusal = parts.postponed().exclusive().attempt(table, statements, wait);
    if (refusal.equals(Optional.of(Refusal.IN_USE))) {
      holders = before;
      wait = Collections.min(List.of(LONGEST_WAIT, wait.multipliedBy(2)));
    }
    return refusal.map(why -> new Miss(why, true));
  }
}
