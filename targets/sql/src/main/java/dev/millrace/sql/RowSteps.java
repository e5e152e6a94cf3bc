package dev.millrace.sql;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sql.ParcelTransaction.Care;
import dev.millrace.table.Row;
import dev.millrace.table.TableStep;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes rows to their tables, and rejected rows to the dead letters. The first attempt writes all
 * rows at once. If that fails, the repeated transaction halves them, with savepoints, until it has
 * found each rejected row.
 */
final class RowSteps {
  private static final Logger LOG = LoggerFactory.getLogger(RowSteps.class);
  private static final int SHOWN_ID = 100;

  /** For how many writes a table gets savepoints from the start, after it has rejected a row. */
  private static final int WARY_WRITES = 20;

  private final Database database;
  private final DeadLetters letters;
  private final Recovery recovery;
  private final MisfitPolicy policy;

  /** Limits the rows per statement, for each table on which a statement has timed out. */
  private final Map<Namespace, StatementSize> paces = new HashMap<>();

  /** The remaining ones of {@link #WARY_WRITES}. They spare the other tables a repeated batch. */
  private final Map<Namespace, Integer> wary = new HashMap<>();

  RowSteps(Database database, DeadLetters letters, Recovery recovery, MisfitPolicy policy) {
    this.database = database;
    this.letters = letters;
    this.recovery = recovery;
    this.policy = policy;
  }

  /**
   * @param renewed the ids of refreshed rows, which replace any stored version
   * @param retried those of them that are automatic retries of dead letters
   */
  void write(
      Connection connection,
      Catalog tables,
      Namespace namespace,
      Map<String, Row> rows,
      Set<String> renewed,
      Set<String> retried,
      Care care)
      throws SQLException {
    Map<String, Row.Misfit> misfits =
        store(connection, tables, namespace, rows, renewed, retried, care);
    // A retried document was already logged at its first rejection.
    report(namespace, misfits, renewed.containsAll(misfits.keySet()) ? Level.DEBUG : Level.WARN);
  }

  /** Returns the rows that became dead letters. */
  private Map<String, Row.Misfit> store(
      Connection connection,
      Catalog tables,
      Namespace namespace,
      Map<String, Row> rows,
      Set<String> renewed,
      Set<String> retried,
      Care care)
      throws SQLException {
    Map<String, Row.Misfit> misfits = new LinkedHashMap<>();
    rows.forEach((id, row) -> {
      if (row instanceof Row.Misfit misfit) {
        misfits.put(id, misfit);
      }
    });
    Map<String, Row> fitting = without(misfits, rows);
    Table table = tables.table(namespace, fitting.values());
    Writing writing = new Writing(connection, table, namespace, renewed);
    StatementQueue queue = StatementQueue.of(connection);
    if (care == Care.EACH_TABLE || (queue.isHolding() && wary.containsKey(namespace))) {
      queue.alone(() -> misfits.putAll(writing.carefully(fitting)));
      if (writing.hasFailed) {
        wary.put(namespace, WARY_WRITES);
      } else {
        wary.computeIfPresent(namespace, (name, left) -> left > 1 ? left - 1 : null);
      }
    } else if (paces.containsKey(namespace)) {
      queue.alone(() -> writing.atOnce(fitting));
    } else {
      writing.atOnce(fitting);
    }
    letters.accepted(connection, namespace, without(misfits, fitting).keySet());
    if (!misfits.isEmpty()) {
      List<DeadLetter> rejected = new ArrayList<>();
      misfits.forEach((id, row) -> rejected.add(letters.deadLetter(namespace, id, row)));
      letters.rejected(connection, rejected, it -> retried.contains(it.id()));
    }
    return misfits;
  }

  private void report(Namespace namespace, Map<String, Row.Misfit> misfits, Level level) {
    if (!misfits.isEmpty()) {
      Map.Entry<String, Row.Misfit> first = misfits.entrySet().iterator().next();
      LOG.atLevel(level)
          .log(
              "{}: Millrace could not write some documents of {} and stored them as dead letters."
                  + " Number: {}. The first is document {}: {}",
              database.name(),
              namespace,
              misfits.size(),
              abbreviated(first.getKey()),
              first.getValue().reason());
    }
  }

  /** Writes rows that failed as a group. Only a row that also fails alone becomes a dead letter. */
  void oneByOne(Connection connection, Catalog tables, TableStep.Rows rows) throws SQLException {
    for (Map.Entry<Namespace, Map<String, Row>> entry : rows.byNamespace().entrySet()) {
      Namespace name = entry.getKey();
      Set<String> renewed = rows.renewed().getOrDefault(name, Set.of());
      report(
          name,
          store(connection, tables, name, entry.getValue(), renewed, Set.of(), Care.EACH_TABLE),
          Level.WARN);
    }
  }

  /**
   * Returns the rows without the rejected ones. Usually there are none, and the map is not copied.
   */
  private static Map<String, Row> without(Map<String, Row.Misfit> misfits, Map<String, Row> rows) {
    if (misfits.isEmpty()) {
      return rows;
    }
    Map<String, Row> fitting = new LinkedHashMap<>(rows);
    misfits.keySet().forEach(fitting::remove);
    return fitting;
  }

  private static String abbreviated(String id) {
    return id.length() <= SHOWN_ID ? id : id.substring(0, SHOWN_ID) + "…";
  }

  /** Writes the rows of one table. */
  private final class Writing {
    /**
     * Limits the attempts at duplicate keys. More rarely help, and dead letters are retried later.
     */
    private static final int MOST_ROUNDS = 3;

    private final Connection connection;
    private final Table table;
    private final Namespace namespace;
    private final Set<String> renewed;

    /** Rows that the table rejected, each with the reason. */
    private final Map<String, SQLException> rejected = new LinkedHashMap<>();

    /** Whether a statement has failed, even if its rows were accepted later. */
    private boolean hasFailed;

    Writing(Connection connection, Table table, Namespace namespace, Set<String> renewed) {
      this.connection = connection;
      this.table = table;
      this.namespace = namespace;
      this.renewed = renewed;
    }

    void atOnce(Map<String, Row> rows) throws SQLException {
      StatementSize pace = paces.get(namespace);
      if (pace == null) {
        put(rows);
        return;
      }
      List<Map.Entry<String, Row>> all = List.copyOf(rows.entrySet());
      for (int at = 0; at < all.size(); ) {
        int end = Math.min(all.size(), at + Math.min(all.size(), pace.most()));
        pace.begins();
        put(map(all.subList(at, end)));
        pace.passed(end - at);
        at = end;
      }
    }

    private void put(Map<String, Row> rows) throws SQLException {
      if (!rows.isEmpty()) {
        if (!renewed.isEmpty()) {
          table.outdate(rows.keySet().stream().filter(renewed::contains).toList());
        }
        table.write(rows);
      }
    }

    /** Writes the rows, and returns those that the table rejects. */
    Map<String, Row.Misfit> carefully(Map<String, Row> rows) throws SQLException {
      write(List.copyOf(rows.entrySet()));
      // Retry duplicate keys: a unique value may have moved between documents, and its old row may
      // be updated by now.
      List<Map.Entry<String, Row>> left = duplicates(rows);
      for (int round = 0; round < MOST_ROUNDS && !left.isEmpty(); round++) {
        writeAgain(left);
        left = duplicates(rows);
      }
      if (!left.isEmpty() && !table.deletesElsewhere()) {
        exchange(left);
      }
      throwIfOfWholeTable(rows);
      Map<String, Row.Misfit> misfits = new LinkedHashMap<>();
      rejected.forEach((id, why) -> {
        Row row = rows.get(id);
        if (row != null) {
          misfits.put(id, misfit(id, row, why));
        }
      });
      return misfits;
    }

    /**
     * An unknown error is a document's only if the table accepts other documents. A dead letter
     * that is retried alone stays one.
     */
    private void throwIfOfWholeTable(Map<String, Row> rows) throws SQLException {
      if (rows.entrySet().stream()
          .anyMatch(it -> it.getValue() instanceof Row.Put && !rejected.containsKey(it.getKey()))) {
        return;
      }
      for (Map.Entry<String, SQLException> it : rejected.entrySet()) {
        if (!renewed.contains(it.getKey())
            && database.dialect().errors().classify(it.getValue()) == TableError.UNKNOWN) {
          throw it.getValue();
        }
      }
    }

    private List<Map.Entry<String, Row>> duplicates(Map<String, Row> rows) {
      return rows.entrySet().stream().filter(row -> isDuplicate(row.getKey())).toList();
    }

    private boolean isDuplicate(String id) {
      SQLException why = rejected.get(id);
      return why != null && database.dialect().errors().classify(why) == TableError.DUPLICATE;
    }

    private void writeAgain(List<Map.Entry<String, Row>> rows) throws SQLException {
      rows.forEach(row -> rejected.remove(row.getKey()));
      write(rows);
    }

    /**
     * Writes documents that have exchanged unique values. None can be written before the others, so
     * this deletes all their rows first. A row that is still rejected keeps its old state.
     */
    private void exchange(List<Map.Entry<String, Row>> rows) throws SQLException {
      List<Map.Entry<String, Row>> left = rows;
      for (int round = 0; round < MOST_ROUNDS && !left.isEmpty(); round++) {
        Map<String, SQLException> before = new LinkedHashMap<>(rejected);
        Queries.execute(connection, "SAVEPOINT millrace_exchange");
        table.remove(left.stream().map(Map.Entry::getKey).toList());
        writeAgain(left);
        List<Map.Entry<String, Row>> written =
            left.stream().filter(row -> !rejected.containsKey(row.getKey())).toList();
        boolean isWhole = written.size() == left.size();
        if (!isWhole) {
          Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_exchange");
          rejected.clear();
          rejected.putAll(before);
        }
        Queries.execute(connection, "RELEASE SAVEPOINT millrace_exchange");
        if (isWhole) {
          return;
        }
        left = written;
      }
    }

    private void write(List<Map.Entry<String, Row>> rows) throws SQLException {
      for (int at = 0; at < rows.size(); ) {
        StatementSize pace = paces.get(namespace);
        int most = pace == null ? rows.size() : Math.min(rows.size(), pace.most());
        List<Map.Entry<String, Row>> some = rows.subList(at, Math.min(rows.size(), at + most));
        if (attempt(some)) {
          at += some.size();
        }
      }
    }

    /**
     * Writes or rejects each row. Returns false after a timeout: the caller must try fewer rows.
     */
    private boolean attempt(List<Map.Entry<String, Row>> rows) throws SQLException {
      StatementSize pace = paces.getOrDefault(namespace, new StatementSize(System::nanoTime));
      pace.begins();
      SQLException failure = failure(rows);
      if (failure == null) {
        pace.passed(rows.size());
        return true;
      }
      TableError error = database.dialect().errors().classify(failure);
      return switch (error) {
        case TIME_LIMIT -> {
          if (rows.size() == 1) {
            throw failure;
          }
          pace.exceeded(rows.size());
          paces.put(namespace, pace);
          yield false;
        }
        case DOCUMENT, DUPLICATE, UNKNOWN -> {
          // An unknown error must not stop the pipeline.
          if ((error == TableError.UNKNOWN && policy == MisfitPolicy.STOP)
              || !recovery.blames(namespace, failure)) {
            throw failure;
          }
          if (rows.size() == 1) {
            rejected.put(rows.getFirst().getKey(), failure);
          } else {
            int half = rows.size() / 2;
            write(rows.subList(0, half));
            write(rows.subList(half, rows.size()));
          }
          yield true;
        }
        case LOCK, TABLE, PASSING, DATABASE -> throw failure;
      };
    }

    /** Writes the rows under a savepoint. Returns null, or the error after rolling back to it. */
    private @Nullable SQLException failure(List<Map.Entry<String, Row>> rows) throws SQLException {
      Queries.execute(connection, "SAVEPOINT millrace_rows");
      SQLException failure = null;
      try {
        put(map(rows));
      } catch (SQLException e) {
        if (!database.dialect().errors().classify(e).mayBeOfTable()) {
          throw e;
        }
        failure = e;
        hasFailed = true;
        try {
          Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_rows");
        } catch (SQLException ended) {
          throw database.dialect().errors().isSavepointMissing(ended) ? e : ended;
        }
      }
      Queries.execute(connection, "RELEASE SAVEPOINT millrace_rows");
      return failure;
    }

    private Map<String, Row> map(List<Map.Entry<String, Row>> rows) {
      Map<String, Row> map = new LinkedHashMap<>();
      rows.forEach(row -> map.put(row.getKey(), row.getValue()));
      return map;
    }

    private Row.Misfit misfit(String id, Row row, SQLException why) {
      String code = database.dialect().code("MISFIT");
      String reason = database.dialect().errors().reason(why);
      if (policy == MisfitPolicy.STOP) {
        throw Failure.fatal(
            code,
            "%s: the table rejected document %s of %s: %s. Change the table or the document, or set `on_misfit: dead_letter`"
                .formatted(database.name(), abbreviated(id), namespace, reason),
            why);
      }
      return new Row.Misfit(row.version(), code, reason, json(row));
    }

    private byte @Nullable [] json(Row row) {
      return switch (row) {
        case Row.Put put -> put.json();
        case Row.Marked marked -> marked.json();
        case Row.Misfit misfit -> misfit.json();
        case Row.Gone gone -> null;
      };
    }
  }
}
