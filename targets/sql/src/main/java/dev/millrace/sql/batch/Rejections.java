package dev.millrace.sql.batch;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.internal.RestWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns rejected rows into dead letters, or stops the pipeline, as {@code on_misfit} says. */
record Rejections(Database database, DeadLetters deadLetters, MisfitPolicy policy) {
  private static final int SHOWN_ID = 100;

  void store(Connection connection, Catalog tables, Map<RowChange, SQLException> rejected)
      throws SQLException {
    Map<Namespace, Map<RowChange, Row.Misfit>> rejectedRows = new LinkedHashMap<>();
    rejected.forEach((row, error) ->
        rejectedRows
            .computeIfAbsent(row.collection(), any -> new LinkedHashMap<>())
            .put(row, rejection(row, error, tables)));
    for (Map<RowChange, Row.Misfit> ofCollection : rejectedRows.values()) {
      storeDeadLetters(connection, tables, ofCollection);
    }
  }

  /**
   * @param rejectedRows the rejected rows, all from one collection
   */
  void storeDeadLetters(
      Connection connection, Catalog tables, Map<RowChange, Row.Misfit> rejectedRows)
      throws SQLException {
    if (rejectedRows.isEmpty()) {
      return;
    }
    List<DeadLetter> rejected = new ArrayList<>();
    rejectedRows.forEach((row, rejection) ->
        rejected.add(deadLetters.deadLetter(row.collection(), row.id(), rejection)));
    Set<String> retried =
        rejectedRows.keySet().stream()
            .filter(RowChange::isRetried)
            .map(RowChange::id)
            .collect(Collectors.toSet());
    deadLetters.rejected(connection, rejected, it -> retried.contains(it.id()));
    DeadLetter first = rejected.getFirst();
    tables
        .sweeps()
        .spare(
            first.namespace(),
            rejectedRows.keySet().stream()
                .filter(it -> !it.isDelete())
                .collect(
                    Collectors.groupingBy(
                        it -> it.row().version(),
                        Collectors.mapping(RowChange::id, Collectors.toList()))));
  }

  private Row.Misfit rejection(RowChange change, SQLException why, Catalog tables) {
    String code = database.dialect().code("MISFIT");
    String reason =
        database.dialect().errors().reason(why)
            + tables
                .shapeIfOpen(change.collection())
                .map(it -> unconverted(it, change.row()))
                .orElse("");
    if (policy == MisfitPolicy.STOP) {
      throw Failure.fatal(
          code,
          "%s: the table rejected document %s of %s: %s. Change the table or the document, or set `on_misfit: dead_letter`"
              .formatted(database.name(), abbreviated(change.id()), change.collection(), reason),
          why);
    }
    return new Row.Misfit(change.row().version(), code, reason, json(change.row()));
  }

  /** The database sees only the NULL that stands for a value which could not be converted. */
  private String unconverted(TableShape table, Row row) {
    if (!(row instanceof Row.Put put)) {
      return "";
    }
    ColumnValues values = database.dialect().columnValues();
    Set<String> missing = table.newValues(values).of(put.fields().cells()).causes().keySet();
    return table.fields().orElse(List.of()).stream()
        .filter(it -> it.userType() != null && missing.contains(it.field()))
        .map(it ->
            ". Column %s would be NULL, because the value does not fit its type %s"
                .formatted(it.name(), values.definitionOf(it)))
        .collect(Collectors.joining());
  }

  private static byte @Nullable [] json(Row row) {
    return switch (row) {
      case Row.Put put -> RestWriter.whole(put.json(), put.fields());
      case Row.Marked marked -> RestWriter.whole(marked.json(), marked.fields());
      case Row.Misfit rejection -> rejection.json();
      case Row.Gone gone -> null;
    };
  }

  private static String abbreviated(String id) {
    return id.length() <= SHOWN_ID ? id : id.substring(0, SHOWN_ID) + "…";
  }
}
