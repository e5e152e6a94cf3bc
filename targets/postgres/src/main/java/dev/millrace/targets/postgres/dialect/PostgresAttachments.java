package dev.millrace.targets.postgres.dialect;

import dev.millrace.sql.database.Queries;
import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Finds what users have attached to a table, such as views, indexes and privileges. {@code
 * pg_depend} lists the objects that {@code DROP TABLE} removes (type {@code a}) or refuses to
 * remove (type {@code n}). Privileges, comments and settings are in the table's own entries.
 */
public final class PostgresAttachments {
  /**
   * Ignores the primary key and NOT NULL, which Millrace creates itself. PostgreSQL lists NOT NULL
   * as a constraint since version 18.
   *
   * <p>A new table does not get the default privileges of the {@link AnonymousRoles}. So each
   * privilege of theirs is an attachment, and the lack of one is not.
   */
  private static final String SQL =
      """
      WITH t AS (
        SELECT c.* FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE n.nspname = ? AND c.relname = ?),
      granted AS (
        SELECT a.grantee, a.privilege_type, a.is_grantable
        FROM t, aclexplode(coalesce(t.relacl, acldefault('r', t.relowner))) a),
      by_default AS (
        SELECT a.grantee, a.privilege_type, a.is_grantable
        FROM t
        LEFT JOIN pg_default_acl d
          ON d.defaclrole = t.relowner AND d.defaclnamespace = 0 AND d.defaclobjtype = 'r',
        aclexplode(coalesce(d.defaclacl, acldefault('r', t.relowner))) a
        UNION
        SELECT a.grantee, a.privilege_type, a.is_grantable
        FROM t
        JOIN pg_default_acl d ON d.defaclrole = t.relowner
          AND d.defaclnamespace = t.relnamespace AND d.defaclobjtype = 'r',
        aclexplode(d.defaclacl) a),
      given AS (
        SELECT a.* FROM t, by_default a
        WHERE a.grantee = t.relowner OR pg_get_userbyid(a.grantee) NOT IN (ANONYMOUS_ROLES))
      SELECT CASE WHEN r.ev_class <> t.oid
          THEN pg_describe_object('pg_class'::regclass, r.ev_class, 0)
          ELSE pg_describe_object(d.classid, d.objid, d.objsubid) END AS what
      FROM t
      JOIN pg_depend d ON d.refclassid = 'pg_class'::regclass AND d.refobjid = t.oid
      LEFT JOIN pg_rewrite r ON d.classid = 'pg_rewrite'::regclass AND r.oid = d.objid
      LEFT JOIN pg_constraint k ON d.classid = 'pg_constraint'::regclass AND k.oid = d.objid
      WHERE d.deptype IN ('n', 'a') AND (k.oid IS NULL OR k.contype NOT IN ('p', 'n'))
        AND NOT (d.classid = 'pg_class'::regclass AND EXISTS (
          SELECT 1 FROM pg_index i JOIN pg_attribute a
            ON a.attrelid = t.oid AND a.attnum = i.indkey[0]
          WHERE i.indexrelid = d.objid AND i.indnatts = 1 AND NOT i.indisunique
            AND i.indpred IS NULL AND a.attname = 'changed_at' AND a.attname = ANY (?)))
        AND NOT (d.classid = 'pg_class'::regclass AND EXISTS (
          SELECT 1 FROM pg_class i WHERE i.oid = d.objid AND i.relkind = 'i'
            AND i.relname LIKE 'millrace\\_%'))
      UNION
      SELECT 'privileges of ' || coalesce(r.rolname, 'PUBLIC')
      FROM (
        (SELECT * FROM granted EXCEPT SELECT * FROM given)
        UNION ALL
        (SELECT * FROM given EXCEPT SELECT * FROM granted)) a
      LEFT JOIN pg_roles r ON r.oid = a.grantee
      UNION
      SELECT 'column ' || a.attname
      FROM t JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum > 0 AND NOT a.attisdropped
      WHERE a.attacl IS NOT NULL
        OR (a.attname NOT IN ('id', 'document', 'version', 'deleted_at') AND a.attname <> ALL (?))
        OR (a.attname = 'document' AND a.atttypid <> 'jsonb'::regtype)
      UNION
      SELECT 'a comment' FROM t JOIN pg_description d
        ON d.classoid = 'pg_class'::regclass AND d.objoid = t.oid
      UNION
      SELECT 'a security label' FROM t JOIN pg_seclabel l
        ON l.classoid = 'pg_class'::regclass AND l.objoid = t.oid
      UNION
      SELECT 'its owner ' || pg_get_userbyid(t.relowner) FROM t
      WHERE pg_get_userbyid(t.relowner) <> current_user
      UNION
      SELECT 'its settings' FROM t
      WHERE t.relkind = 'p' OR t.relispartition OR t.relrowsecurity OR t.relforcerowsecurity
        OR t.relreplident <> 'd' OR t.reloptions IS NOT NULL
        OR EXISTS (SELECT 1 FROM pg_inherits i WHERE i.inhrelid = t.oid)
      ORDER BY what
      """
          .replace("ANONYMOUS_ROLES", AnonymousRoles.NAMES);

  /**
   * A policy, a constraint or a generated column has a dependency of type {@code n} on the columns
   * that it reads, but is dropped with its table because of a second one. The owner of a schema may
   * drop its tables too. No event trigger can give a table partitions, so they show a user's table.
   */
  private static final String OBSTACLES_SQL =
      """
      WITH t AS (SELECT * FROM pg_class WHERE oid = to_regclass(?)),
      dependent AS (
        SELECT d.* FROM t JOIN pg_depend d ON d.refclassid = 'pg_class'::regclass AND d.refobjid = t.oid)
      SELECT pg_describe_object(classid, objid, 0) AS what FROM dependent
      GROUP BY classid, objid HAVING bool_and(deptype = 'n')
      UNION
      SELECT 'its owner ' || pg_get_userbyid(relowner) FROM t JOIN pg_namespace n ON n.oid = relnamespace
      WHERE NOT pg_has_role(relowner, 'USAGE') AND NOT pg_has_role(nspowner, 'USAGE')
      UNION
      SELECT 'its partitioning' FROM t WHERE relkind = 'p' OR relispartition
      ORDER BY what
      """;

  private PostgresAttachments() {}

  /**
   * Describes only what reaches beyond the table, such as a view or another table's foreign key.
   * Ignores what an event trigger typically adds, such as row security, policies and privileges.
   */
  static List<String> obstaclesToDrop(Connection connection, String quotedTable)
      throws SQLException {
    return Queries.texts(connection, OBSTACLES_SQL, quotedTable);
  }

  /**
   * Describes each attachment for messages; empty if the table has none, or does not exist.
   *
   * @param own the columns that Millrace has added besides {@code id}, {@code document}, {@code
   *     version} and {@code deleted_at}, so that they are not reported as a user's columns
   */
  public static List<String> of(
      Connection connection, String schema, String table, Collection<String> own)
      throws SQLException {
    List<String> found = new ArrayList<>();
    Array columns = connection.createArrayOf("text", own.toArray());
    Queries.select(
        connection, SQL, row -> found.add(row.getString(1)), schema, table, columns, columns);
    return found;
  }
}
