package dev.millrace.targets.postgres.dialect;

import static dev.millrace.targets.postgres.rows.Identifiers.quote;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlRetyping;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what depends on a column, and replaces the column. */
record PostgresRetyping(PostgresDialect dialect) implements SqlRetyping {
  /**
   * The column {@code a}, its table {@code t}, and the objects that depend on the column. A view
   * does so through its rule, and a generated column through its expression.
   */
  private static final String DEPENDENTS =
      """
      WITH t AS (SELECT * FROM pg_class WHERE oid = ?::regclass),
      a AS (SELECT a.* FROM t JOIN pg_attribute a ON a.attrelid = t.oid AND a.attname = ?),
      dependent AS (
        SELECT d.classid, k.contype, e.adnum <> a.attnum AS is_generated, CASE
            WHEN r.rulename = '_RETURN' THEN pg_describe_object('pg_class'::regclass, r.ev_class, 0)
            WHEN e.adnum <> a.attnum THEN 'generated ' || pg_describe_object('pg_class'::regclass, e.adrelid, e.adnum)
            ELSE pg_describe_object(d.classid, d.objid, d.objsubid) END AS what
        FROM a
        JOIN pg_depend d ON d.refclassid = 'pg_class'::regclass AND d.refobjid = a.attrelid AND d.refobjsubid = a.attnum
        LEFT JOIN pg_rewrite r ON d.classid = 'pg_rewrite'::regclass AND r.oid = d.objid
        LEFT JOIN pg_constraint k ON d.classid = 'pg_constraint'::regclass AND k.oid = d.objid
        LEFT JOIN pg_attrdef e ON d.classid = 'pg_attrdef'::regclass AND e.oid = d.objid)
      SELECT 'its owner ' || pg_get_userbyid(relowner) AS what FROM t WHERE NOT pg_has_role(relowner, 'USAGE')
      """;

  /**
   * PostgreSQL records no dependency for the body of a trigger's function, and an object of a
   * partition depends only on that partition's column. So all triggers and partitions count.
   */
  private static final String USES =
      DEPENDENTS
          + """
          UNION SELECT what FROM dependent
          UNION SELECT 'a grant' FROM a WHERE attacl IS NOT NULL
          UNION SELECT 'a comment' FROM a WHERE col_description(attrelid, attnum) IS NOT NULL
          UNION SELECT 'a security label' FROM a JOIN pg_seclabel l
            ON l.classoid = 'pg_class'::regclass AND l.objoid = attrelid AND l.objsubid = attnum
          UNION SELECT 'NOT NULL' FROM a WHERE attnotnull
          UNION SELECT 'trigger ' || g.tgname FROM t JOIN pg_trigger g ON g.tgrelid = t.oid WHERE NOT g.tgisinternal
          UNION SELECT 'rule ' || r.rulename FROM t JOIN pg_rewrite r ON r.ev_class = t.oid
          UNION SELECT 'row security' FROM t WHERE row_security_active(t.oid)
          UNION SELECT 'its partitioning' FROM t
            WHERE relkind = 'p' OR EXISTS (SELECT 1 FROM pg_inherits i WHERE t.oid IN (i.inhrelid, i.inhparent))
          ORDER BY what
          """;

  /** ALTER COLUMN TYPE rebuilds indexes, constraints and statistics, and refuses these objects. */
  private static final String OBSTACLES =
      DEPENDENTS
          + """
          UNION SELECT what FROM dependent
            WHERE is_generated OR (contype = 'f' AND ?::boolean) OR classid IN (
              'pg_rewrite'::regclass, 'pg_policy'::regclass, 'pg_trigger'::regclass, 'pg_proc'::regclass,
              'pg_publication_rel'::regclass)
          ORDER BY what
          """;

  /**
   * The view lists every published table, so the first condition spares most databases that work.
   */
  private static final String PUBLICATIONS =
      """
      SELECT 'publication ' || pubname FROM pg_publication_tables
      WHERE EXISTS (SELECT 1 FROM pg_publication) AND schemaname = ? AND tablename = ?
      """;

  @Override
  public List<String> uses(Connection connection, String table, String column) throws SQLException {
    List<String> uses =
        new ArrayList<>(Queries.texts(connection, USES, dialect.quoted(table), column));
    uses.addAll(Queries.texts(connection, PUBLICATIONS, dialect.schema(), table));
    return uses;
  }

  @Override
  public List<String> obstacles(
      Connection connection, String table, FieldColumn column, FieldColumn next)
      throws SQLException {
    String breaksForeignKeys = Boolean.toString(column.valueType() != next.valueType());
    List<String> found =
        new ArrayList<>(
            Queries.texts(
                connection, OBSTACLES, dialect.quoted(table), column.name(), breaksForeignKeys));
    refusalOfEmptyCopy(connection, table, next).ifPresent(found::add);
    return found;
  }

  /**
   * Only a trial shows whether an index, a check or a default suits the new type. An empty copy of
   * the table needs no lock that its readers would notice.
   */
  private Optional<String> refusalOfEmptyCopy(Connection connection, String table, FieldColumn next)
      throws SQLException {
    Queries.execute(connection, "SAVEPOINT millrace_trial");
    boolean hasCopy = false;
    Optional<String> refusal = Optional.empty();
    try {
      Queries.execute(
          connection,
          "CREATE TEMPORARY TABLE millrace_trial (LIKE %s INCLUDING CONSTRAINTS INCLUDING DEFAULTS INCLUDING INDEXES)"
              .formatted(dialect.quoted(table)));
      hasCopy = true;
      Queries.execute(
          connection,
          "ALTER TABLE pg_temp.millrace_trial ALTER COLUMN %s TYPE %s USING NULL"
              .formatted(quote(next.name()), dialect.columnValues().definitionOf(next)));
    } catch (SQLException e) {
      if (!dialect.errors().classify(e).mayAffectOnlyOneTable()) {
        throw e;
      }
      // A user who may not create temporary tables learns of such an obstacle from the real change.
      if (hasCopy) {
        refusal =
            Optional.of(
                "an index, constraint or default that does not suit the new type (%s)"
                    .formatted(dialect.errors().reason(e)));
      }
    }
    Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_trial");
    Queries.execute(connection, "RELEASE SAVEPOINT millrace_trial");
    return refusal;
  }

  @Override
  public boolean isPublished(Connection connection, String table) throws SQLException {
    return Queries.any(connection, PUBLICATIONS, dialect.schema(), table);
  }

  @Override
  public List<String> lockSql(String table) {
    return List.of("LOCK TABLE %s IN ACCESS EXCLUSIVE MODE".formatted(dialect.quoted(table)));
  }

  /** Only the statements for a column with uses rewrite the table. */
  @Override
  public List<String> replaceSql(
      Connection connection, String table, FieldColumn column, FieldColumn filled)
      throws SQLException {
    String alter = "ALTER TABLE " + dialect.quoted(table);
    String name = quote(column.name());
    String other = quote(filled.name());
    return uses(connection, table, column.name()).isEmpty()
        ? List.of(
            alter + " DROP COLUMN " + name,
            "%s RENAME COLUMN %s TO %s".formatted(alter, other, name))
        : List.of(
            "%s ALTER COLUMN %s TYPE %s USING %s"
                .formatted(alter, name, dialect.columnValues().definitionOf(filled), other),
            alter + " DROP COLUMN " + other);
  }

  @Override
  public String documentWith(String field, OptionalColumns columns) {
    String key = dialect.dml().literal(field);
    return columns.documentType().equals("jsonb") && dialect.storable(field).equals(field)
        ? "CAST(jsonb_build_object(%1$s, document -> %1$s) AS TEXT)".formatted(key)
        : "CAST(document AS TEXT)";
  }
}
