package dev.millrace.targets.postgres;

import static dev.millrace.targets.postgres.rows.Identifiers.printed;

import dev.millrace.model.Finding;
import dev.millrace.model.Finding.Level;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.SqlTrial;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.Trial;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Checks a PostgreSQL target for {@code millrace check}, and rolls back all writes. */
public final class PostgresCheck {
  private PostgresCheck() {}

  /** Returns the passed checks and the problems. */
  public static List<Finding> run(PostgresTarget config, Trial trial) {
    try (PostgresDatabase database = PostgresDatabase.open(config, "check")) {
      List<Finding> findings = new ArrayList<>();
      for (String schema : database.dialect().schemas()) {
        findings.add(database.read("checking", it -> checkSchema(it, database.name(), schema)));
      }
      if (findings.stream().anyMatch(it -> it.level() == Level.FAULT)) {
        return findings;
      }

      SqlTrial writes = new SqlTrial(config.tables(), database.rowKey(), trial);
      findings.addAll(trial.run(use -> writes.run(database, database::createSchemas, use)));
      findings.addAll(writes.findings());
      database
          .read("checking", it -> PublicAccess.find(it, database.dialect(), database.name()))
          .ifPresent(findings::add);
      return findings;
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  private static Finding checkSchema(Connection connection, String name, String schema)
      throws SQLException {
    String sql =
        """
        SELECT current_setting('server_version'), current_user, (n.oid IS NOT NULL)::text,
          CASE WHEN n.oid IS NULL
            THEN has_database_privilege(current_database(), 'CREATE')
            ELSE has_schema_privilege(n.oid, 'CREATE') AND has_schema_privilege(n.oid, 'USAGE')
          END::text
        FROM (SELECT 1) AS one LEFT JOIN pg_namespace n ON n.nspname = ?
        """;
    List<String> row = Queries.rows(connection, sql, it -> it, schema).getFirst();
    String user = row.get(1);
    boolean exists = row.get(2).equals("true");
    if (row.get(3).equals("true")) {
      return Finding.ok(
          "PostgreSQL %s at %s, schema %s %s"
              .formatted(row.getFirst(), name, schema, exists ? "exists" : "will be created"));
    }
    return Finding.fault(
        "MR-POSTGRES-PRIVILEGE",
        exists
            ? "user %s cannot create tables in schema %s of %s: run GRANT USAGE, CREATE ON SCHEMA %s TO %s"
                .formatted(user, schema, name, printed(schema), printed(user))
            : "schema %s does not exist in %s, and user %s cannot create it: run CREATE SCHEMA %s AUTHORIZATION %s"
                .formatted(schema, name, user, printed(schema), printed(user)));
  }
}
