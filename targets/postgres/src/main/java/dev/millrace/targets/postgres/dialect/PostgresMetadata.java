package dev.millrace.targets.postgres.dialect;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlMetadata;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.TableNumbering;
import dev.millrace.targets.postgres.rows.Identifiers;
import dev.millrace.targets.postgres.rows.PartitionedTables;
import dev.millrace.targets.postgres.types.NamedTypes;
import dev.millrace.targets.postgres.types.TypeCatalog;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reads PostgreSQL's catalog. */
record PostgresMetadata(PostgresDialect dialect) implements SqlMetadata {
  /**
   * The SQL expression for the OID of a schema, whose name is a parameter. With a join on {@code
   * pg_namespace} instead, the server plans longer, and looks at the tables with the wanted name in
   * all schemas.
   */
  private static final String SCHEMA = "to_regnamespace(quote_ident(?))";

  private static final String EXISTS =
      """
      SELECT 1 FROM pg_class
      WHERE relnamespace = %s AND relname = ? AND relkind IN ('r', 'p', 'v', 'm', 'f')
      """
          .formatted(SCHEMA);

  @Override
  public boolean exists(Connection connection, String name) throws SQLException {
    // The tasks of hundreds of collections ask for the same table of Millrace's own.
    AtomicBoolean exists = new AtomicBoolean();
    StatementQueue queue = StatementQueue.of(connection);
    queue.addLookup(EXISTS, row -> exists.set(true), dialect.schemaOf(name), name);
    queue.await();
    return exists.get();
  }

  /**
   * Whether another kind of object, such as an index, keeps a table from having this name. A type
   * does, because each table creates a type of its name. An array type does not, because the server
   * renames it to free the name. Also true for a table in {@code pg_catalog}, which queries without
   * a schema would find first.
   */
  @Override
  public boolean isNameBlocked(Connection connection, String name) throws SQLException {
    // Nearly every name is unused. This shows it, and takes a tenth of the time to plan.
    String isUsed =
        "SELECT 1 WHERE coalesce(to_regclass(?)::oid, to_regtype(?)::oid, to_regclass(?)::oid) IS NOT NULL";
    if (!Queries.any(
        connection,
        isUsed,
        dialect.quoted(name),
        dialect.quoted(name),
        "pg_catalog." + Identifiers.quote(name))) {
      return false;
    }
    return Queries.any(
        connection,
        """
        SELECT 1 FROM pg_type t LEFT JOIN pg_class c ON c.oid = t.typrelid
        WHERE t.typnamespace = %1$s AND t.typname = ? AND t.typcategory <> 'A'
          AND (c.oid IS NULL OR c.relkind = 'c')
        UNION ALL
        SELECT 1 FROM pg_class
        WHERE relnamespace = %1$s AND relname = ? AND relkind NOT IN ('r', 'p', 'v', 'm', 'f')
        UNION ALL
        SELECT 1 FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relname = ?
        """
            .formatted(SCHEMA),
        dialect.schema(),
        name,
        dialect.schema(),
        name,
        name);
  }

  @Override
  public List<String> tableNames(Connection connection) throws SQLException {
    return Queries.texts(
        connection,
        """
        SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE n.nspname = ? AND c.relkind IN ('r', 'p') AND c.relname NOT LIKE 'millrace\\_%'
        ORDER BY 1
        """,
        dialect.schema());
  }

  @Override
  public Set<String> tablesWithColumn(Connection connection, String column) throws SQLException {
    return Set.copyOf(
        Queries.texts(
            connection,
            """
            SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            JOIN pg_attribute a ON a.attrelid = c.oid AND NOT a.attisdropped
            WHERE n.nspname = ? AND c.relkind IN ('r', 'p') AND a.attname = ?
            """,
            dialect.schema(),
            column));
  }

  /**
   * Returns which of Millrace's optional columns the table has. Empty if it is missing or unusable.
   * It needs the columns {@code id} and {@code document}, and must either have a unique index on
   * {@code id} alone, or have the column {@code version} and be partitioned. A table counts as
   * partitioned if a unique index has further columns beside {@code id}, because the catalog shows
   * no other sign of the partitions that an extension manages.
   */
  @Override
  public Optional<OptionalColumns> optionalColumns(Connection connection, String table)
      throws SQLException {
    Map<String, String> types = new HashMap<>();
    Set<String> unique = new HashSet<>();
    AtomicBoolean isPartitioned = new AtomicBoolean();
    Queries.select(
        connection,
        """
        SELECT a.attname, (SELECT typname FROM pg_type WHERE oid = a.atttypid),
          EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = a.attrelid AND i.indisunique
            AND i.indisvalid AND i.indpred IS NULL AND i.indnkeyatts = 1
            AND i.indkey[0] = a.attnum),
          a.attname = 'id' AND (EXISTS (SELECT 1 FROM pg_partitioned_table WHERE partrelid = a.attrelid)
            OR EXISTS (SELECT 1 FROM pg_index i JOIN pg_class c ON c.oid = i.indrelid
              WHERE c.oid = a.attrelid AND NOT c.relispartition AND i.indisunique
                AND i.indisvalid AND i.indpred IS NULL AND a.attnum = ANY (i.indkey)))
        FROM pg_attribute a
        WHERE a.attnum > 0 AND NOT a.attisdropped AND a.attrelid = (
          SELECT oid FROM pg_class WHERE relnamespace = %s AND relname = ? AND relkind IN ('r', 'p'))
        """
            .formatted(SCHEMA),
        row -> {
          types.put(row.getString(1), row.getString(2));
          isPartitioned.compareAndSet(false, row.getBoolean(4));
          if (row.getBoolean(3)) {
            unique.add(row.getString(1));
          }
        },
        dialect.schema(),
        table);
    String document = types.get("document");
    boolean hasKey =
        unique.contains("id")
            || (isPartitioned.get() && types.containsKey("id") && types.containsKey("version"));
    return hasKey && document != null
        ? Optional.of(
            new OptionalColumns(
                types.containsKey("version"),
                types.containsKey("deleted_at"),
                document,
                unique.contains("id")))
        : Optional.empty();
  }

  @Override
  public boolean hasColumn(Connection connection, String table, String column) throws SQLException {
    return Queries.any(
        connection,
        """
        SELECT 1 FROM pg_attribute
        WHERE attrelid = (SELECT oid FROM pg_class WHERE relnamespace = %s AND relname = ?)
          AND attname = ? AND NOT attisdropped
        """
            .formatted(SCHEMA),
        dialect.schemaOf(table),
        table,
        column);
  }

  @Override
  public List<String> columnNames(Connection connection, String table) throws SQLException {
    return Queries.texts(
        connection,
        """
        SELECT attname FROM pg_attribute
        WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum
        """,
        dialect.quoted(table));
  }

  @Override
  public Map<String, Set<String>> columnNamesByTable(Connection connection) throws SQLException {
    return Queries.groups(
        connection,
        """
        SELECT c.relname, a.attname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
        WHERE n.nspname = ? AND c.relkind IN ('r', 'p') AND NOT c.relispartition
        """,
        dialect.schema());
  }

  @Override
  public Map<String, String> columnTypes(Connection connection, String table) throws SQLException {
    return Queries.pairs(
        connection,
        """
        SELECT attname, replace(format_type(atttypid, atttypmod), 'timestamp with time zone', 'timestamptz')
        FROM pg_attribute WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped
        ORDER BY attnum
        """,
        dialect.quoted(table));
  }

  @Override
  public Map<String, Integer> columnNumbers(Connection connection, String table)
      throws SQLException {
    Map<String, Integer> numbers = new HashMap<>();
    Queries.select(
        connection,
        "SELECT attname, attnum FROM pg_attribute WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped",
        row -> numbers.put(row.getString(1), row.getInt(2)),
        dialect.quoted(table));
    return numbers;
  }

  @Override
  public List<String> columnsWithDefault(Connection connection, String table) throws SQLException {
    return Queries.texts(
        connection,
        "SELECT attname FROM pg_attribute WHERE attrelid = ?::regclass AND atthasdef",
        dialect.quoted(table));
  }

  @Override
  public Map<String, ColumnDefinition> columnDefinitions(Connection connection, String table)
      throws SQLException {
    return TypeCatalog.columns(connection, dialect.quoted(table));
  }

  @Override
  public Optional<String> typesRevision(Connection connection, String table) throws SQLException {
    return Optional.of(TypeCatalog.revision(connection, dialect.quoted(table)));
  }

  @Override
  public UserType namedType(Connection connection, String name) throws SQLException {
    return NamedTypes.resolve(connection, Identifiers.quote(dialect.schema()), name);
  }

  @Override
  public boolean isSameType(Connection connection, String one, String other) throws SQLException {
    return NamedTypes.areSame(connection, one, other);
  }

  @Override
  public String declaredType(Connection connection, String table, String column)
      throws SQLException {
    return Queries.texts(
            connection,
            """
            SELECT format_type(a.atttypid, a.atttypmod)
              || coalesce(' COLLATE ' || quote_ident(n.nspname) || '.' || quote_ident(c.collname), '')
            FROM pg_attribute a LEFT JOIN pg_collation c ON c.oid = a.attcollation
            LEFT JOIN pg_namespace n ON n.oid = c.collnamespace
            WHERE a.attrelid = ?::regclass AND a.attname = ?
            """,
            dialect.quoted(table),
            column)
        .getFirst();
  }

  @Override
  public FieldColumn preparedColumn(
      Connection connection, String table, String name, FieldColumn otherwise) throws SQLException {
    return PartitionedTables.preparedType(connection, dialect, table, name, otherwise.type())
        .map(type -> new FieldColumn(otherwise.field(), name, type))
        .orElse(otherwise);
  }

  @Override
  public List<String> attachments(Connection connection, String table, Collection<String> own)
      throws SQLException {
    return PostgresAttachments.of(connection, dialect.schema(), table, own);
  }

  @Override
  public List<String> reasonsToKeep(
      Connection connection, Namespace collection, String table, Collection<String> own)
      throws SQLException {
    return PrivateFields.isTemporary(collection)
        ? PostgresAttachments.obstaclesToDrop(connection, dialect.quoted(table))
        : attachments(connection, table, own);
  }

  @Override
  public List<String> documentReaders(Connection connection, String table) throws SQLException {
    return PostgresDocumentReaders.of(connection, dialect.quoted(table));
  }

  @Override
  public Set<String> tablesWithPartialIndex(Connection connection, String prefix)
      throws SQLException {
    return Set.copyOf(
        Queries.texts(
            connection,
            """
            SELECT (SELECT relname FROM pg_class WHERE oid = i.indrelid)
            FROM pg_index i WHERE i.indpred IS NOT NULL AND i.indisvalid
              AND (SELECT relnamespace = %s AND starts_with(relname, ?) FROM pg_class WHERE oid = i.indexrelid)
            """
                .formatted(SCHEMA),
            dialect.schema(),
            prefix));
  }

  @Override
  public TableNumbering tableNumbering() {
    return new PostgresTableNumbering(dialect);
  }

  @Override
  public boolean hasWritersOf(Connection connection, String table, String model)
      throws SQLException {
    return !Queries.any(
        connection,
        "SELECT 1 FROM pg_roles WHERE rolcanlogin AND has_table_privilege(oid, to_regclass(?), 'UPDATE') AND NOT has_table_privilege(oid, to_regclass(?), 'UPDATE')",
        dialect.quoted(model),
        dialect.quoted(table));
  }
}
