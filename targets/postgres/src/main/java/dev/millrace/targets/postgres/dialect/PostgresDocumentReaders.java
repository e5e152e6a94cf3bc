package dev.millrace.targets.postgres.dialect;

import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Finds the objects that read the column {@code document} of a table or its partitions. {@code
 * pg_depend} lacks the columns that the text of a function uses, so this searches that text.
 */
final class PostgresDocumentReaders {
  private static final String SQL =
      """
      WITH root AS (SELECT to_regclass(?) AS id),
      t AS (
        SELECT c.oid, c.relname, a.attnum
        FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = 'document'
        WHERE c.oid IN (SELECT id FROM root UNION SELECT relid FROM root, pg_partition_tree(id)))
      SELECT CASE
          WHEN r.ev_class <> t.oid THEN pg_describe_object('pg_class'::regclass, r.ev_class, 0)
          WHEN g.oid IS NOT NULL THEN pg_describe_object('pg_class'::regclass, g.adrelid, g.adnum)
          ELSE pg_describe_object(d.classid, d.objid, d.objsubid) END
      FROM t
      JOIN pg_depend d
        ON d.refclassid = 'pg_class'::regclass AND d.refobjid = t.oid AND d.refobjsubid = t.attnum
      LEFT JOIN pg_rewrite r ON d.classid = 'pg_rewrite'::regclass AND r.oid = d.objid
      LEFT JOIN pg_attrdef g ON d.classid = 'pg_attrdef'::regclass AND g.oid = d.objid
      LEFT JOIN pg_constraint k ON d.classid = 'pg_constraint'::regclass AND k.oid = d.objid
      WHERE k.contype IS DISTINCT FROM 'n' AND g.adnum IS DISTINCT FROM t.attnum
      UNION
      SELECT pg_describe_object('pg_trigger'::regclass, g.oid, 0)
      FROM t JOIN pg_trigger g ON g.tgrelid = t.oid JOIN pg_proc p ON p.oid = g.tgfoid
      WHERE p.prosrc ~* '[[:<:]]document[[:>:]]'
      UNION
      SELECT pg_describe_object('pg_proc'::regclass, p.oid, 0)
      FROM t JOIN pg_proc p ON strpos(lower(p.prosrc), lower(t.relname)) > 0
      WHERE p.pronamespace <> 'pg_catalog'::regnamespace AND p.prosrc ~* '[[:<:]]document[[:>:]]'
      ORDER BY 1
      """;

  private PostgresDocumentReaders() {}

  static List<String> of(Connection connection, String quotedTable) throws SQLException {
    return Queries.texts(connection, SQL, quotedTable);
  }
}
