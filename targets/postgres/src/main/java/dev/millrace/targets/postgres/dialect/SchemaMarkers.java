package dev.millrace.targets.postgres.dialect;

import static dev.millrace.targets.postgres.rows.Identifiers.printed;
import static dev.millrace.targets.postgres.rows.Identifiers.quote;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.RecordTables;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Makes all pipelines of a schema use the same records, and keeps the records of two schemas apart.
 * Otherwise a pipeline would not see the owners of its tables, or would use another schema's.
 *
 * <p>If the records have a schema of their own, each of the two schemas gets a <em>marker</em>: a
 * view whose only column has the name of the other schema. Every user can read that name from the
 * catalog, and neither {@code TRUNCATE} nor row security can hide it.
 */
public final class SchemaMarkers {
  public static final String CODE = "MR-POSTGRES-RECORDS";

  /**
   * The marker beside the collections' tables. Releases without markers take it for their state
   * table, and fail at their first query, before they write anything.
   */
  private static final String TO_RECORDS = RecordTables.STATE;

  /** The marker beside the records. */
  private static final String TO_TABLES = "millrace_records_of";

  private static final String SQL =
      """
      SELECT n.nspname, c.relname, a.attname
      FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid
      LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = 1 AND c.relkind = 'v' AND c.relnatts = 1
      WHERE n.nspname IN (?, ?) AND c.relname = ANY (string_to_array(?, ',')::name[])
      """;

  private final String schema;
  private final String records;

  /** For each schema with the marker {@link #TO_RECORDS}, the schema that it names. */
  private final Map<String, String> recordsOf = new HashMap<>();

  /** For each schema with the marker {@link #TO_TABLES}, the schema that it names. */
  private final Map<String, String> tablesOf = new HashMap<>();

  private final Set<String> withRecordTables = new HashSet<>();

  private SchemaMarkers(PostgresDialect dialect) {
    this.schema = dialect.schema();
    this.records = dialect.recordsSchema();
  }

  /** Reads what both schemas contain, in one query that needs no privilege on them. */
  public static SchemaMarkers read(Connection connection, PostgresDialect dialect)
      throws SQLException {
    SchemaMarkers found = new SchemaMarkers(dialect);
    Queries.select(
        connection,
        SQL,
        row -> {
          String place = row.getString(1);
          String relation = row.getString(2);
          String named = row.getString(3);
          if (named == null) {
            found.withRecordTables.add(place);
          } else if (relation.equals(TO_RECORDS)) {
            found.recordsOf.put(place, named);
          } else if (relation.equals(TO_TABLES)) {
            found.tablesOf.put(place, named);
          }
        },
        found.schema,
        found.records,
        TO_TABLES + "," + String.join(",", RecordTables.NAMES));
    return found;
  }

  /**
   * Compares the settings with what earlier starts have chosen.
   *
   * @throws MillraceException {@code Fatal} if they differ
   */
  public void requireAgreement() {
    String served = tablesOf.get(schema);
    if (served != null) {
      throw refusal(
          "schema %s holds Millrace's records of schema %s, so it cannot get the tables of collections. Choose another `sink.schema`"
              .formatted(schema, served));
    }

    String chosen = recordsOf.get(schema);
    if (chosen != null && !chosen.equals(records)) {
      throw refusal(
          "Millrace keeps the records of schema %s in schema %s, but this pipeline would use %s. All pipelines of a schema must agree, and Millrace does not move records. Set `sink.records_schema` to %s%s"
              .formatted(
                  schema,
                  chosen,
                  records,
                  chosen,
                  isSeparate() ? adviceAfterRename(schema, TO_RECORDS, chosen, records) : ""));
    }

    if (isSeparate()) {
      requireNoRecordsBesideTables();
      requireFreeRecordsSchema();
    }
  }

  private void requireNoRecordsBesideTables() {
    if (withRecordTables.contains(schema)) {
      throw refusal(
          "`sink.records_schema` is %s, but schema %s already has tables millrace_…, and Millrace does not move them. Remove the setting, or choose a `sink.schema` that Millrace has not written to"
              .formatted(records, schema));
    }
  }

  private void requireFreeRecordsSchema() {
    String served = tablesOf.get(records);
    if (served != null && !served.equals(schema)) {
      throw refusal(
          "schema %s holds Millrace's records of schema %s, so it cannot hold those of schema %s too. Choose another `sink.records_schema`%s"
              .formatted(
                  records, served, schema, adviceAfterRename(records, TO_TABLES, served, schema)));
    }

    if (served == null && (withRecordTables.contains(records) || recordsOf.containsKey(records))) {
      throw recordsOf.containsKey(schema) && !recordsOf.containsKey(records)
          ? refusal(
              "schema %s has tables millrace_…, but lacks the view that shows whose records they are. If they are those of schema %s, run %s"
                  .formatted(records, schema, markerSql(records, TO_TABLES, schema)))
          : refusal(
              "schema %s is the `sink.schema` of another pipeline, so it cannot hold Millrace's records of schema %s. Choose another `sink.records_schema`"
                  .formatted(records, schema));
    }
  }

  private static String adviceAfterRename(String place, String marker, String old, String next) {
    return ". Only if you have renamed schema %s to %s, run ALTER VIEW %s.%s RENAME COLUMN %s TO %s"
        .formatted(old, next, printed(place), marker, printed(old), printed(next));
  }

  private static MillraceException refusal(String message) {
    return Failure.fatal(CODE, message);
  }

  private boolean isSeparate() {
    return !records.equals(schema);
  }

  /** As {@link #requireAgreement}, and creates the markers that are missing. */
  void claim(Connection connection) throws SQLException {
    requireAgreement();
    if (isSeparate() && !recordsOf.containsKey(schema)) {
      Queries.execute(connection, markerSql(schema, TO_RECORDS, records));
    }
    if (isSeparate() && !tablesOf.containsKey(records)) {
      Queries.execute(connection, markerSql(records, TO_TABLES, schema));
    }
  }

  private static String markerSql(String place, String marker, String named) {
    return "CREATE VIEW %s.%s AS SELECT 'Millrace links this schema to the one that this column names' AS %s"
        .formatted(quote(place), marker, quote(named));
  }
}
