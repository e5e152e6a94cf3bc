package dev.millrace.sql.batch;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.table.Row;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Turns rejected rows into dead letters, or stops the pipeline, as {@code on_misfit} says. */
record Rejections(Database database, DeadLetters deadLetters, MisfitPolicy policy) {
  private static final Logger LOG = LoggerFactory.getLogger(Rejections.class);
  private static final int SHOWN_ID = 100;

  void store(Connection connection, Catalog tables, Map<RowChange, SQLException> rejected)
      throws SQLException {
    Map<Namespace, Map<RowChange, Row.Misfit>> misfits = new LinkedHashMap<>();
    rejected.forEach((row, error) ->
        misfits
            .computeIfAbsent(row.collection(), any -> new LinkedHashMap<>())
            .put(row, misfit(row, error)));
    for (Map<RowChange, Row.Misfit> ofCollection : misfits.values()) {
      storeMisfits(connection, tables, ofCollection);
    }
  }

  /**
   * @param misfits the rejected rows, all from one collection
   */
  void storeMisfits(Connection connection, Catalog tables, Map<RowChange, Row.Misfit> misfits)
      throws SQLException {
    if (misfits.isEmpty()) {
      return;
    }
    List<DeadLetter> rejected = new ArrayList<>();
    misfits.forEach(
        (row, misfit) -> rejected.add(deadLetters.deadLetter(row.collection(), row.id(), misfit)));
    Set<String> retried =
        misfits.keySet().stream()
            .filter(RowChange::isRetried)
            .map(RowChange::id)
            .collect(Collectors.toSet());
    deadLetters.rejected(connection, rejected, it -> retried.contains(it.id()));
    DeadLetter first = rejected.getFirst();
    tables
        .sweeps()
        .spare(
            first.namespace(),
            misfits.keySet().stream()
                .filter(it -> !it.isDelete())
                .collect(
                    Collectors.groupingBy(
                        it -> it.row().version(),
                        Collectors.mapping(RowChange::id, Collectors.toList()))));
    // A retried document was already logged at its first rejection.
    LOG.atLevel(retried.size() == rejected.size() ? Level.DEBUG : Level.WARN)
        .log(
            "{}: Millrace could not write some documents of {} and stored them as dead letters."
                + " Number: {}. The first is document {}: {}",
            database.name(),
            first.namespace(),
            rejected.size(),
            abbreviated(first.id()),
            first.reason());
  }

  private Row.Misfit misfit(RowChange change, SQLException why) {
    String code = database.dialect().code("MISFIT");
    String reason = database.dialect().errors().reason(why);
    if (policy == MisfitPolicy.STOP) {
      throw Failure.fatal(
          code,
          "%s: the table rejected document %s of %s: %s. Change the table or the document, or set `on_misfit: dead_letter`"
              .formatted(database.name(), abbreviated(change.id()), change.collection(), reason),
          why);
    }
    return new Row.Misfit(change.row().version(), code, reason, json(change.row()));
  }

  private static byte @Nullable [] json(Row row) {
    return switch (row) {
      case Row.Put put -> put.json();
      case Row.Marked marked -> marked.json();
      case Row.Misfit misfit -> misfit.json();
      case Row.Gone gone -> null;
    };
  }

  private static String abbreviated(String id) {
    return id.length() <= SHOWN_ID ? id : id.substring(0, SHOWN_ID) + "…";
  }
}
