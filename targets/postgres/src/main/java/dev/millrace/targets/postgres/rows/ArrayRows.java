package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.RowTimes;
import dev.millrace.sql.database.SqlDml;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A query that turns {@link ArrayParameters} into rows, with the columns of a table. */
final class ArrayRows {
  private final List<String> names = new ArrayList<>();
  private final List<String> arrays = new ArrayList<>();
  private final List<String> values = new ArrayList<>();

  /** The expression for {@code document}, if other columns are parts of its result. */
  private @Nullable String sharedDocument;

  /**
   * Adds the column for the next parameter.
   *
   * @param name the column's name, quoted if necessary
   * @param value converts the SQL expression for an array element to that for the column's value
   */
  void add(String name, String elementType, UnaryOperator<String> value) {
    String element = "e" + names.size();
    names.add(name);
    arrays.add("unnest(?::%s[]) AS %s".formatted(elementType, element));
    values.add(value.apply(element) + " AS " + name);
  }

  /** Adds a column whose values travel as text. */
  void add(String name, String type) {
    add(name, "text", it -> it + "::" + type);
  }

  void addFields(List<FieldColumn> fields) {
    fields.forEach(this::addField);
  }

  void addField(FieldColumn field) {
    add(
        Identifiers.quote(field.name()),
        PostgresValues.travelsAs(field).isBytes() ? "bytea" : "text",
        it -> PostgresValues.cast(field, it));
  }

  /** Adds a JSON column that is copied from {@code document} if its element is empty. */
  void addPartOfDocument(FieldColumn field) {
    if (sharedDocument == null) {
      sharedDocument = values.set(names.indexOf("document"), "document");
    }
    add(
        Identifiers.quote(field.name()),
        "bytea",
        it ->
            "CASE WHEN octet_length(%s) = 0 THEN document -> '%s' ELSE %s END"
                .formatted(it, field.field(), PostgresValues.cast(field, it)));
  }

  void addMismatches() {
    add(
        TableShape.MISMATCHES,
        "text",
        "CASE WHEN %1$s IS NOT NULL THEN ARRAY(SELECT jsonb_array_elements_text(%1$s::jsonb)) END"
            ::formatted);
  }

  List<String> names() {
    return names;
  }

  /**
   * Returns the query, with {@code unnest} in the select list, which reads one element at a time.
   * In FROM it would first copy each array, into a temporary file if it exceeds {@code work_mem}.
   */
  String query() {
    String elements = "(SELECT %s) AS elements".formatted(String.join(", ", arrays));
    // Without OFFSET, the planner would merge both queries, and parse a document for each use.
    String from =
        sharedDocument == null
            ? elements
            : "(SELECT %s, * FROM %s OFFSET 0) AS parsed".formatted(sharedDocument, elements);
    return "SELECT %s FROM %s".formatted(String.join(", ", values), from);
  }

  /**
   * Returns the keys for which the table has one row, and that row has the given values.
   *
   * @param keyColumns how many of the first columns are the key
   */
  Set<List<String>> findUnchanged(
      Connection connection, SqlDml dml, String table, int keyColumns, ArrayParameters parameters)
      throws SQLException {
    String key = String.join(", ", names.subList(0, keyColumns));
    String sql =
        "SELECT %1$s, %2$s FROM (%3$s) AS given JOIN %4$s AS held USING (%1$s)"
            .formatted(key, dml.areSame(qualified("held"), qualified("given")), query(), table);
    Map<List<String>, Boolean> isSame = new HashMap<>();
    StatementQueue.RowReader reader =
        row -> {
          List<String> found = new ArrayList<>(keyColumns);
          for (int i = 1; i <= keyColumns; i++) {
            found.add(row.getString(i));
          }
          isSame.merge(found, row.getBoolean(keyColumns + 1), (first, second) -> false);
        };
    Queries.select(connection, sql, reader, parameters.on(connection));
    isSame.values().removeIf(it -> !it);
    return isSame.keySet();
  }

  private List<String> qualified(String table) {
    return RowTimes.compared(table + ".", names);
  }
}
