package dev.millrace.targets.postgres.dialect;

import dev.millrace.internal.advice.PrintedSql;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlConstraints.Access;
import dev.millrace.sql.database.SqlConstraints.Command;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.targets.postgres.rows.Identifiers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.postgresql.util.ServerErrorMessage;

/** Finds the tables whose row security policies can hide rows from Millrace. */
final class RowPolicies {

  private static final String GIVEN = "SELECT * FROM given WHERE command <> 'RELATED'";

  private RowPolicies() {}

  /**
   * Returns SQL that expands each {@code RELATED} entry to the commands that Millrace runs on the
   * table's related tables: UPDATE and DELETE on its child tables, and only UPDATE on its history
   * table, which has an empty {@code field_path}.
   */
  private static String relatedSql(PostgresDialect dialect) {
    return """
     UNION ALL SELECT related_name, used FROM given JOIN %s ON table_name = name,
      unnest(ARRAY['UPDATE', 'DELETE']) used
    WHERE command = 'RELATED' AND is_current AND (used = 'UPDATE' OR field_path <> '')
    """
        .formatted(dialect.quoted("millrace_related_tables"));
  }

  /**
   * Returns a query for the tables whose policies can hide rows. A command reaches all rows if one
   * permissive policy and all restrictive ones allow that, both for the command and for SELECT.
   */
  private static String limitedSql(String needed) {
    return """
    WITH given (name, command) AS (SELECT * FROM unnest(?::text[], ?::text[]))
    SELECT name, string_agg(DISTINCT lower(command) || 's', ' and '), current_user
    FROM (%s) needed, to_regclass(quote_ident(?) || '.' || quote_ident(name)) relation,
      unnest(ARRAY['r', CASE command WHEN 'UPDATE' THEN 'w' ELSE 'd' END]) kind
    WHERE row_security_active(relation::oid) AND (
      SELECT bool_or(polpermissive AND condition = 'true') AND bool_and(polpermissive OR condition = 'true')
      FROM pg_policy, pg_get_expr(polqual, polrelid) condition
      WHERE polrelid = relation AND polcmd::text IN ('*', kind) AND EXISTS (
        SELECT 1 FROM unnest(polroles) r WHERE CASE r WHEN 0 THEN true ELSE pg_has_role(r, 'USAGE') END)
      ) IS NOT TRUE
    GROUP BY name ORDER BY name
    """
        .formatted(needed);
  }

  static List<SQLException> errors(
      Connection connection, PostgresDialect dialect, Collection<Access> accesses)
      throws SQLException {
    // Query millrace_related_tables only if necessary. A pipeline that does not store fields in
    // columns has no such table.
    String needed =
        accesses.stream().anyMatch(it -> it.command() == Command.RELATED)
            ? GIVEN + relatedSql(dialect)
            : GIVEN;
    List<SQLException> errors = new ArrayList<>();
    Queries.select(
        connection,
        limitedSql(needed),
        row -> {
          String table = dialect.quoted(row.getString(1));
          errors.add(
              new SQLException(
                  "%s can be lost, because row-level security can hide rows of table %s from user %s. %s"
                      .formatted(
                          row.getString(2),
                          table,
                          row.getString(3),
                          remedy(table, Identifiers.quote(row.getString(3)))),
                  PostgresFailures.HIDDEN_ROWS));
        },
        connection.createArrayOf(
            "text", accesses.stream().map(Access::table).toArray(String[]::new)),
        connection.createArrayOf(
            "text", accesses.stream().map(it -> it.command().name()).toArray(String[]::new)),
        dialect.schema());
    return errors;
  }

  /**
   * Whether a policy has rejected a row. The SQLSTATE is the same as for a missing privilege, so
   * this also checks which server function raised the error.
   */
  static boolean isViolated(SQLException e) {
    ServerErrorMessage serverMessage = PostgresFailures.serverMessage(e);
    return serverMessage != null
        && PostgresFailures.state(e).equals("42501")
        && "ExecWithCheckOptions".equals(serverMessage.getRoutine());
  }

  static String remedy(String quotedTable, String quotedUser) {
    return "Run CREATE POLICY millrace ON %s TO %s USING (true), and exempt this user from restrictive policies"
        .formatted(PrintedSql.withEscapes(quotedTable), PrintedSql.withEscapes(quotedUser));
  }
}
