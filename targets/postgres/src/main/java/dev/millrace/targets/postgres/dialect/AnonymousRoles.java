package dev.millrace.targets.postgres.dialect;

import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The roles as which the web APIs of Supabase, Neon and PostgREST serve visitors without a login.
 * Default privileges often give them every new table, and with it the copied documents.
 */
public final class AnonymousRoles {
  /** Their names, as a list for SQL's {@code IN}. */
  public static final String NAMES = "'anon', 'anonymous', 'web_anon'";

  private static final Logger LOG = LoggerFactory.getLogger(AnonymousRoles.class);

  /** An event trigger may have turned on row-level security, whose policies then decide. */
  private static final String GRANTEES_SQL =
      """
      SELECT DISTINCT r.rolname::text
      FROM pg_class c CROSS JOIN aclexplode(c.relacl) a JOIN pg_roles r ON r.oid = a.grantee
      WHERE c.oid = to_regclass(?) AND NOT c.relrowsecurity AND pg_has_role(c.relowner, 'USAGE')
        AND r.oid <> c.relowner AND r.rolname <> current_user AND r.rolname IN (%s)
      """
          .formatted(NAMES);

  private AnonymousRoles() {}

  /** Revokes their rights on a table that this transaction has created. */
  static void revoke(Connection connection, PostgresDialect dialect, String table)
      throws SQLException {
    List<String> roles = Queries.texts(connection, GRANTEES_SQL, dialect.quoted(table));
    if (roles.isEmpty()) {
      return;
    }
    String names = String.join(", ", roles);
    Queries.enqueue(connection, "REVOKE ALL ON %s FROM %s".formatted(dialect.quoted(table), names));
    if (!table.startsWith("millrace_")) {
      LOG.info(
          "new table {} is closed to {}, despite the default privileges. To let anonymous visitors read it, run: GRANT SELECT ON {} TO {}",
          table,
          names,
          dialect.printedTable(table),
          names);
    }
  }
}
