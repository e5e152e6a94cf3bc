package dev.millrace.targets.postgres;

import dev.millrace.sql.ColumnValues;
import dev.millrace.sql.Dialect;
import dev.millrace.sql.ElementRow;
import dev.millrace.sql.FieldColumn;
import dev.millrace.sql.OptionalColumns;
import dev.millrace.sql.Queries;
import dev.millrace.sql.RowWriter;
import dev.millrace.sql.TableError;
import dev.millrace.sql.TableShape;
import dev.millrace.table.ColumnType;
import dev.millrace.table.RowKey;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * PostgreSQL's names are case-sensitive in quotes, and cut at 63 bytes without a word. Texts that
 * are compared have collation {@code C}, by bytes: versions must, and keys are faster.
 *
 * @param schema where all tables are
 * @param encoding of the database
 */
record PostgresDialect(String schema, ServerEncoding encoding) implements Dialect {
  private static final int NAME_BYTES = 63;
  private static final int HASH_DIGITS = 8;

  /**
   * The id of the schema. With a join instead, the server plans longer and goes through the tables
   * of that name in all schemas.
   */
  private static final String SCHEMA = "to_regnamespace(quote_ident(?))";

  PostgresDialect(String schema) {
    this(schema, ServerEncoding.UNICODE);
  }

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  @Override
  public String code(String problem) {
    return "MR-POSTGRES-" + problem;
  }

  @Override
  public String quoted(String table) {
    return quote(schema) + "." + quote(table);
  }

  @Override
  public String renaming(String table, String name) {
    return "ALTER TABLE %s RENAME TO %s".formatted(quoted(table), quote(name));
  }

  @Override
  public String fitting(String wanted) {
    String name = storable(wanted);
    if (bytes(name) <= NAME_BYTES) {
      return name;
    }
    String hash = RowKey.sha256(name).substring(0, HASH_DIGITS);
    int characters = Math.min(NAME_BYTES, name.codePointCount(0, name.length()));
    int end = name.offsetByCodePoints(0, characters);
    while (bytes(name.substring(0, end)) > NAME_BYTES - HASH_DIGITS - 1) {
      end = name.offsetByCodePoints(end, -1);
    }
    return name.substring(0, end) + "_" + hash;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  @Override
  public boolean isSameName(String one, String other) {
    return one.equals(other);
  }

  @Override
  public boolean isReserved(String name) {
    return name.toLowerCase(Locale.ROOT).startsWith("millrace_");
  }

  @Override
  public String nameColumn() {
    return "TEXT NOT NULL UNIQUE";
  }

  @Override
  public String instantType() {
    return "TIMESTAMPTZ";
  }

  @Override
  public String instant() {
    return "CAST(? AS TIMESTAMPTZ)";
  }

  @Override
  public String later(String one, String other) {
    return "greatest(%s, %s)".formatted(one, other);
  }

  /**
   * A published table needs a replica identity. One that an administrator chose stays. The change
   * waits for all readers, so only a new table gets it in advance.
   */
  @Override
  public void identifyRows(Connection connection, String table, boolean isNew) throws SQLException {
    if (Queries.any(
        connection,
        """
        SELECT 1 FROM pg_class c
        WHERE c.oid = ?::regclass AND c.relreplident = 'd' AND pg_has_role(c.relowner, 'USAGE')
          AND EXISTS (SELECT 1 FROM pg_publication)
          AND (?::boolean OR EXISTS (
            SELECT 1 FROM pg_publication_tables p JOIN pg_namespace n ON n.nspname = p.schemaname
            WHERE n.oid = c.relnamespace AND p.tablename = c.relname))
          AND NOT EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary)
        """,
        quoted(table),
        Boolean.toString(isNew))) {
      Queries.enqueue(connection, "ALTER TABLE %s REPLICA IDENTITY FULL".formatted(quoted(table)));
    }
  }

  @Override
  public String storable(String text) {
    return encoding.storable(text);
  }

  @Override
  public String original(String stored) {
    return encoding.original(stored);
  }

  @Override
  public String columnsOfDocuments() {
    return """
    id TEXT COLLATE "C" NOT NULL PRIMARY KEY, document JSONB NOT NULL, \
    version TEXT COLLATE "C" NOT NULL\
    """;
  }

  @Override
  public String quotedColumn(String name) {
    return quote(name);
  }

  @Override
  public String keyColumn() {
    return "id TEXT COLLATE \"C\" NOT NULL PRIMARY KEY";
  }

  @Override
  public String documentColumn() {
    return "document JSONB NOT NULL";
  }

  @Override
  public String versionColumn() {
    return "version TEXT COLLATE \"C\" NOT NULL";
  }

  @Override
  public ColumnValues columnValues() {
    return new PostgresValues(encoding);
  }

  /** All in one statement, which takes the lock once. */
  @Override
  public List<String> adding(String table, List<String> columns) {
    return List.of(
        "ALTER TABLE %s ADD COLUMN %s"
            .formatted(quoted(table), String.join(", ADD COLUMN ", columns)));
  }

  /** By its name it is told from an index that a person made. */
  @Override
  public String indexing(Connection connection, String table, List<String> columns)
      throws SQLException {
    String wanted = "millrace_%s_%s".formatted(String.join("_", columns), table);
    String name = fitting(wanted);
    for (int i = 2; isBlocked(connection, name); i++) {
      name = fitting(wanted + "_" + i);
    }
    return "CREATE INDEX %s ON %s (%s)"
        .formatted(
            quote(name),
            quoted(table),
            String.join(", ", columns.stream().map(PostgresDialect::quote).toList()));
  }

  @Override
  public Map<String, String> columnTypes(Connection connection, String table) throws SQLException {
    return Queries.pairs(
        connection,
        """
        SELECT attname, replace(format_type(atttypid, atttypmod), 'timestamp with time zone', 'timestamptz')
        FROM pg_attribute WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped
        """,
        quoted(table));
  }

  /** All in one statement, which rewrites the table once. */
  @Override
  public List<String> retyping(
      Connection connection, String table, Map<FieldColumn, ColumnType> columns) {
    List<String> changes = new ArrayList<>();
    columns.forEach((column, type) ->
        changes.add(
            "ALTER COLUMN %s TYPE %s USING %s"
                .formatted(
                    quote(column.name()),
                    columnValues().definition(type),
                    converted(column, type))));
    return List.of("ALTER TABLE %s %s".formatted(quoted(table), String.join(", ", changes)));
  }

  /** Values that the new type accepts stay, so that readers and NOT NULL have them meanwhile. */
  private String converted(FieldColumn column, ColumnType type) {
    if (column.type().isBytes() || !type.accepts(column.type())) {
      return "NULL";
    }
    String text = columnValues().selected(column);
    return type == ColumnType.JSON
        ? "to_jsonb(%s)"
            .formatted(column.type() == ColumnType.TIMESTAMP ? text : quote(column.name()))
        : text;
  }

  @Override
  public String typeOf(Connection connection, String table, String column) throws SQLException {
    return Queries.texts(
            connection,
            """
            SELECT format_type(a.atttypid, a.atttypmod)
              || coalesce(' COLLATE ' || quote_ident(n.nspname) || '.' || quote_ident(c.collname), '')
            FROM pg_attribute a LEFT JOIN pg_collation c ON c.oid = a.attcollation
            LEFT JOIN pg_namespace n ON n.oid = c.collnamespace
            WHERE a.attrelid = ?::regclass AND a.attname = ?
            """,
            quoted(table),
            column)
        .getFirst();
  }

  /**
   * Also a type, as every table makes one of its name; types of arrays make room by themselves. And
   * a table of the server: queries without a schema would find that one first.
   */
  @Override
  public boolean isBlocked(Connection connection, String name) throws SQLException {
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
        schema,
        name,
        schema,
        name,
        name);
  }

  @Override
  public boolean exists(Connection connection, String name) throws SQLException {
    return Queries.any(
        connection,
        """
        SELECT 1 FROM pg_class
        WHERE relnamespace = %s AND relname = ? AND relkind IN ('r', 'p', 'v', 'm', 'f')
        """
            .formatted(SCHEMA),
        schema,
        name);
  }

  @Override
  public List<String> attachments(Connection connection, String table, Collection<String> own)
      throws SQLException {
    return PostgresAttachments.of(connection, schema, table, own);
  }

  @Override
  public List<String> columnNames(Connection connection, String table) throws SQLException {
    return Queries.texts(
        connection,
        """
        SELECT attname FROM pg_attribute
        WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum
        """,
        quoted(table));
  }

  @Override
  public List<String> tables(Connection connection) throws SQLException {
    return Queries.texts(
        connection,
        """
        SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE n.nspname = ? AND c.relkind IN ('r', 'p') AND c.relname NOT LIKE 'millrace\\_%'
        ORDER BY 1
        """,
        schema);
  }

  /** Other roles may get privileges on new tables by default, and not have them on the old one. */
  @Override
  public void copy(Connection connection, String table, String name, String condition)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE %s AS SELECT * FROM %s WHERE %s"
              .formatted(quoted(name), quoted(table), condition));
      for (String role :
          Queries.texts(
              connection,
              """
              SELECT DISTINCT coalesce(quote_ident(r.rolname), 'PUBLIC')
              FROM pg_class c CROSS JOIN aclexplode(c.relacl) a LEFT JOIN pg_roles r ON r.oid = a.grantee
              WHERE c.oid = ?::regclass AND a.grantee <> c.relowner
              """,
              quoted(name))) {
        statement.execute("REVOKE ALL ON %s FROM %s".formatted(quoted(name), role));
      }
    }
  }

  @Override
  public Set<String> tablesWith(Connection connection, String column) throws SQLException {
    return Set.copyOf(
        Queries.texts(
            connection,
            """
            SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            JOIN pg_attribute a ON a.attrelid = c.oid AND NOT a.attisdropped
            WHERE n.nspname = ? AND c.relkind IN ('r', 'p') AND a.attname = ?
            """,
            schema,
            column));
  }

  @Override
  public FieldColumn preparedColumn(
      Connection connection, String table, String name, FieldColumn otherwise) throws SQLException {
    return PartitionedTables.preparedType(connection, this, table, name, otherwise.type())
        .map(type -> new FieldColumn(otherwise.field(), name, type))
        .orElse(otherwise);
  }

  /** A table with a unique index on {@code id} alone, or a partitioned table with versions. */
  @Override
  public Optional<OptionalColumns> columns(Connection connection, String table)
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
          EXISTS (SELECT 1 FROM pg_partitioned_table WHERE partrelid = a.attrelid)
        FROM pg_attribute a
        WHERE a.attnum > 0 AND NOT a.attisdropped AND a.attrelid = (
          SELECT oid FROM pg_class WHERE relnamespace = %s AND relname = ? AND relkind IN ('r', 'p'))
        """
            .formatted(SCHEMA),
        row -> {
          types.put(row.getString(1), row.getString(2));
          isPartitioned.set(row.getBoolean(4));
          if (row.getBoolean(3)) {
            unique.add(row.getString(1));
          }
        },
        schema,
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
        schema,
        table,
        column);
  }

  @Override
  public void lock(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET LOCAL lock_timeout = '1s'");
      statement.execute("SELECT pg_advisory_xact_lock(hashtext('millrace'))");
    }
  }

  @Override
  public String lockingRows() {
    return "FOR UPDATE";
  }

  @Override
  public RowWriter rows(Connection connection, TableShape shape) throws SQLException {
    return new PostgresRows(connection, this, shape);
  }

  @Override
  public void insertElements(
      Connection connection, String table, List<FieldColumn> columns, List<ElementRow> rows)
      throws SQLException {
    PostgresElements.insert(connection, quoted(table), columns, rows);
  }

  @Override
  public String waitingBriefly() {
    return "SET LOCAL lock_timeout = '1s'";
  }

  @Override
  public String remedy(Connection connection, SQLException failure, String table)
      throws SQLException {
    String user = quote(connection.getMetaData().getUserName());
    return switch (PostgresFailures.state(failure)) {
      case "42501" ->
          exists(connection, table)
              ? "Run GRANT SELECT, INSERT, UPDATE, DELETE ON %s TO %s"
                  .formatted(quoted(table), user)
              : "Run GRANT USAGE, CREATE ON SCHEMA %s TO %s".formatted(quote(schema), user);
      case PostgresFailures.LOCK_NOT_AVAILABLE ->
          "To find the session that locks the table, run SELECT pid FROM pg_locks WHERE granted AND relation = '%s'::regclass"
              .formatted(quoted(table).replace("'", "''"));
      case "57014" ->
          "One row takes longer than the time limit. Run ALTER ROLE %s SET statement_timeout = '1min'"
              .formatted(user);
      case "42703" ->
          "Restore the column, or run DROP TABLE %s: Millrace creates the table again"
              .formatted(quoted(table));
      default -> "";
    };
  }

  @Override
  public boolean deletesElsewhere(Connection connection, String table) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            """
            SELECT 1 FROM pg_constraint k JOIN pg_class c ON c.oid = k.confrelid
            JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE k.contype = 'f' AND k.confdeltype IN ('c', 'n', 'd')
              AND n.nspname = ? AND c.relname = ?
            """)) {
      select.setString(1, schema);
      select.setString(2, table);
      try (ResultSet row = select.executeQuery()) {
        return row.next();
      }
    }
  }

  @Override
  public String reason(SQLException e) {
    return PostgresFailures.reason(e);
  }

  @Override
  public TableError trouble(SQLException e) {
    return PostgresFailures.trouble(e);
  }
}
