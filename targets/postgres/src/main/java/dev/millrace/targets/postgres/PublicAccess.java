package dev.millrace.targets.postgres;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.dialect.AnonymousRoles;
import dev.millrace.targets.postgres.dialect.PostgresDialect;
import dev.millrace.targets.postgres.dialect.SchemaMarkers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds grants that open Millrace's present or future tables to everyone: to {@code PUBLIC}, or to
 * the roles as which the web APIs of Supabase, Neon and PostgREST serve their visitors.
 */
final class PublicAccess {
  static final String CODE = "MR-POSTGRES-PUBLIC";

  private static final String NO_TABLES = "SELECT ''";
  private static final WarnOnce WARNINGS = new WarnOnce(PublicAccess.class);

  private PublicAccess() {}

  /**
   * Selects the commands that revoke these grants, given a query for the tables' names. A grant
   * counts if such a role has or inherits it, and may use the schema. The {@link SchemaMarkers} are
   * left out, because they hold no data. So are the default privileges of the {@link
   * AnonymousRoles}, which Millrace revokes from each new table.
   */
  private static String commandsSql(CharSequence names) {
    return """
    WITH place AS (SELECT oid FROM pg_namespace WHERE nspname = ?),
    visitor (name) AS (SELECT 'public' UNION ALL SELECT rolname::text FROM pg_roles
      WHERE rolname IN (%2$s, 'authenticated') AND rolname <> current_user),
    granted (command, target, acl) AS (
      SELECT 'REVOKE ALL ON ', format('%%s.%%I', relnamespace::regnamespace, relname), acl
      FROM pg_class c, place, LATERAL (
        SELECT relacl UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid) acls (acl)
      WHERE relnamespace = place.oid AND NOT relrowsecurity AND (relname IN (%1$s)
        OR starts_with(relname, 'millrace_') AND NOT (relkind = 'v' AND relnatts = 1))
      UNION ALL
      SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %%I%%s REVOKE ALL ON ', current_user,
        ' IN SCHEMA ' || nullif(defaclnamespace, 0)::regnamespace), 'TABLES', defaclacl
      FROM pg_default_acl, place WHERE defaclobjtype = 'r' AND defaclnamespace IN (0, place.oid)
        AND pg_get_userbyid(defaclrole) = current_user),
    opening AS (
      SELECT command, target, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
      FROM granted, aclexplode(acl), visitor, place
      WHERE (target <> 'TABLES' OR pg_get_userbyid(grantee) NOT IN (%2$s))
        AND has_schema_privilege(name, place.oid, 'USAGE') AND CASE WHEN grantee = 0 THEN true
        WHEN name <> 'public' THEN pg_has_role(name, grantee, 'USAGE') END)
    SELECT command || string_agg(DISTINCT target, ', ') || ' FROM ' || string_agg(DISTINCT role, ', ')
    FROM opening GROUP BY command ORDER BY command
    """
        .formatted(names, AnonymousRoles.NAMES);
  }

  static Optional<Finding> find(Connection connection, PostgresDialect dialect, String database)
      throws SQLException {
    StringBuilder names = new StringBuilder(NO_TABLES);
    for (List<String> it :
        List.of(
            List.of("table_name", dialect.quoted("millrace_collections")),
            List.of("related_name", dialect.quoted("millrace_related_tables")))) {
      String isReadable = "SELECT 1 WHERE has_table_privilege(to_regclass(?), 'SELECT')";
      if (Queries.any(connection, isReadable, it.getLast())) {
        names.append(" UNION SELECT %s FROM %s".formatted(it.getFirst(), it.getLast()));
      }
    }
    Set<String> commands = new LinkedHashSet<>();
    List<String> open = new ArrayList<>();
    for (String schema : dialect.schemas()) {
      String sql = commandsSql(schema.equals(dialect.schema()) ? names : NO_TABLES);
      List<String> ofSchema = Queries.texts(connection, sql, schema);
      if (!ofSchema.isEmpty()) {
        commands.addAll(ofSchema);
        open.add(schema);
      }
    }

    Warning warning =
        Warning.of(
                CODE,
                "strangers may be able to read or change Millrace's tables in schema {} of {}, because these are granted to all users or to the roles of a web API, without row-level security",
                String.join(" and ", open),
                database)
            .advice("To close them, run: {};", String.join("; ", commands))
            .risk(Warning.Risk.EXPOSES);
    return commands.isEmpty() ? Optional.empty() : Optional.of(warning.finding());
  }

  /** Logs the finding, unless this process has already done so for the pipeline and the schema. */
  static void warnOnce(Connection connection, PostgresDialect dialect, String database)
      throws SQLException {
    find(connection, dialect, database)
        .ifPresent(
            it -> WARNINGS.warn(List.of(database, dialect.schema()), () -> Warning.from(it)));
  }
}
