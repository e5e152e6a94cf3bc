package dev.millrace.sql.retype;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.table.PostponedMessages;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.UserType;
import java.util.List;

/**
 * Describes the retype of one column, for the log, the status and {@code tables upgrade}.
 *
 * @param column its name, unless that looks like data
 */
record RetypeMessages(
    Dialect dialect,
    String table,
    String column,
    ColumnType type,
    Namespace collection,
    String path) {
  static RetypeMessages of(StoredColumn stored) {
    return new RetypeMessages(
        stored.dialect(),
        stored.table(),
        PostponedMessages.names(List.of(stored.column())),
        stored.column().type(),
        stored.collection(),
        stored.path());
  }

  static String typeOf(FieldColumn column) {
    UserType type = column.userType();
    return type == null ? column.type().word() : type.sql();
  }

  Finding underWay(TypeNote.Retype retype) {
    String code = dialect.code("POSTPONED");
    Warning warning =
        switch (retype.phase()) {
          case REQUESTED, FILLING ->
              Warning.of(
                  code,
                  "Millrace is giving column {column} of table {table} the type {type}. Queries see the old type until all rows are converted",
                  column,
                  table,
                  retype.sqlType().isEmpty() ? retype.type().word() : retype.sqlType());
          case ABANDONED, TIDYING ->
              Warning.of(
                  code,
                  "Millrace is updating the rows of table {table} after a retype of column {column}",
                  table,
                  column);
        };
    return warning.finding(Finding.Level.OK);
  }

  Finding blocked(Refusal why) {
    return Warning.of(
            dialect.code("POSTPONED"),
            "the retype of column {column} of table {table} is incomplete, because {}",
            column,
            table,
            why.reason())
        .advice(
            "Rows keep arriving, and Millrace tries again by itself{}",
            why.needsPerson() ? ". Remove the cause" : "")
        .naming("table", table)
        .finding();
  }

  Warning changed(TypeNote.Change change) {
    return Warning.of(
            dialect.code("RETYPED"),
            "column {column} of table {table} has changed its type from {type} to {type}",
            column,
            table,
            change.from(),
            change.to())
        .advice(
            "Queries may need the new type. Incremental models need a full load, because `changed_at` has not changed")
        .about(collection);
  }

  Warning abandoned(String reason) {
    return Warning.of(
            dialect.code("RETYPED"),
            "column {column} of table {table} keeps its type, because {}",
            column,
            table,
            reason)
        .advice("{}", ColumnAdvice.phrase(collection, path))
        .about(collection);
  }

  Warning misleading(ColumnType better) {
    return Warning.of(
            dialect.code("MISMATCH"),
            "queries compare the values in column {column} of table {table} as {}, although its field has values of type {type}",
            column,
            table,
            TypeNotice.Needed.word(type),
            better.word())
        .advice("{}", ColumnAdvice.phrase(collection, path))
        .about(collection)
        .risk(Warning.Risk.MISSES_VALUES);
  }
}
