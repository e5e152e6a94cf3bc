package dev.millrace.targets.postgres.dialect;

import dev.millrace.internal.advice.Command;
import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlConstraints;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.StatementQueue.Task;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.targets.postgres.rows.ArrayParameters;
import dev.millrace.targets.postgres.rows.Identifiers;
import dev.millrace.targets.postgres.rows.ValueProbe;
import dev.millrace.targets.postgres.transaction.DryRun;
import dev.millrace.targets.postgres.transaction.PipelinedStatements;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.ServerErrorMessage;

/** PostgreSQL's foreign keys, deferred constraints and unique indexes. */
record PostgresConstraints(PostgresDialect dialect) implements SqlConstraints {
  private static final String FOREIGN_KEYS =
      """
      SELECT CASE WHEN c.relnamespace = p.relnamespace THEN c.relname::text ELSE '' END,
        ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (k.conkey)
          ORDER BY array_position(k.conkey, attnum)),
        p.relname,
        ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = p.oid AND attnum = ANY (k.confkey)
          ORDER BY array_position(k.confkey, attnum)),
        k.confdeltype, k.confupdtype, k.conname
      FROM pg_constraint k JOIN pg_class c ON c.oid = k.conrelid JOIN pg_class p ON p.oid = k.confrelid
      WHERE k.contype = 'f' AND p.relnamespace = to_regnamespace(quote_ident(?))
      """;

  /** The actions that change rows, by their letters in {@code pg_constraint}. */
  private static final Map<String, String> ACTIONS =
      Map.of("c", "CASCADE", "n", "SET NULL", "d", "SET DEFAULT");

  /**
   * Selects the columns of unique indexes, each with an expression for a value that no other row
   * has. {@code pg_depend} supplies the columns that an index uses in expressions.
   *
   * <p>It leaves out a column that a foreign key refers to, because a change could cascade. If that
   * column is generated, it leaves out all others too.
   */
  private static final String UNIQUE_COLUMNS =
      """
      SELECT a.attname, CASE
        WHEN NOT a.attnotnull THEN 'NULL'
        WHEN a.atttypid IN ('json'::regtype, 'jsonb'::regtype) THEN '''{}'''
        WHEN a.atttypid = 'numeric'::regtype THEN '1e30 * (1 + random()::numeric)'
        WHEN a.atttypid IN ('text'::regtype, 'uuid'::regtype) THEN 'gen_random_uuid()'
        ELSE quote_ident(a.attname) END
      FROM pg_attribute a
      WHERE a.attrelid = ?::regclass
        AND EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = a.attrelid AND i.indisunique
          AND NOT i.indisprimary AND (a.attnum = ANY (i.indkey) OR EXISTS (
            SELECT 1 FROM pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = i.indexrelid
              AND d.refobjid = a.attrelid AND d.refobjsubid = a.attnum)))
        AND NOT EXISTS (SELECT 1 FROM pg_constraint k
          JOIN pg_attribute r ON r.attrelid = k.confrelid AND r.attnum = ANY (k.confkey)
          WHERE k.confrelid = a.attrelid AND (r.attnum = a.attnum OR r.attgenerated <> ''))
      """;

  /**
   * Selects the tables with a rule, or with a BEFORE trigger for each row: the two lowest bits of
   * {@code tgtype}. A partition can have a trigger of its own. Every batch runs this query, so it
   * looks at a table's triggers and descendants only if {@code pg_class} shows that it has some.
   */
  private static final String SKIPPING_TABLES =
      """
      SELECT name FROM unnest(?::text[]) name WHERE (
        SELECT relhasrules OR relhassubclass AND relkind = 'r'
          OR (relhastriggers OR relhassubclass) AND EXISTS (SELECT FROM pg_trigger WHERE tgtype & 3 = 3
            AND tgrelid = ANY (c.oid || ARRAY(SELECT relid::oid FROM pg_partition_tree(c.oid))))
        FROM pg_class c WHERE oid = to_regclass(quote_ident(?) || '.' || quote_ident(name)))
      """;

  @Override
  public boolean enforcesForeignKeys() {
    return true;
  }

  @Override
  public List<ForeignKey> foreignKeys(Connection connection) throws SQLException {
    List<ForeignKey> keys = new ArrayList<>();
    Queries.select(
        connection,
        FOREIGN_KEYS,
        row ->
            keys.add(
                new ForeignKey(
                    row.getString(7),
                    row.getString(1),
                    List.of((String[]) row.getArray(2).getArray()),
                    row.getString(3),
                    List.of((String[]) row.getArray(4).getArray()),
                    ACTIONS.getOrDefault(row.getString(5), ""),
                    ACTIONS.getOrDefault(row.getString(6), ""))),
        dialect.schema());
    return keys;
  }

  @Override
  public Finding cascadeWarning(ForeignKey key, String action, Namespace collection) {
    return Warning.of(
            "MR-POSTGRES-CASCADE",
            "table {table} can differ from MongoDB, because its foreign key {name} has {}: PostgreSQL changes or deletes its rows although their documents stay the same",
            key.table(),
            key.name(),
            action)
        .advice(
            "They stay wrong even if an import restores the rows of table {table}. To prevent that, create the key again without {}. To repair the rows, run `millrace snapshot {collection}`",
            key.referenced(),
            action,
            Shell.word(collection.toString()))
        .about(collection)
        .risk(Warning.Risk.DELETES)
        .finding();
  }

  @Override
  public String deferSql() {
    return "SET CONSTRAINTS ALL DEFERRED";
  }

  @Override
  public String checkSql() {
    return "SET CONSTRAINTS ALL IMMEDIATE";
  }

  @Override
  public boolean dependsOnOtherRows(SQLException e) {
    String state = PostgresFailures.state(e);
    ServerErrorMessage serverMessage = PostgresFailures.serverMessage(e);
    return switch (state) {
      // A violation of NOT NULL depends only on the row itself.
      case "23502" -> false;
      // A violated CHECK constraint depends only on the row itself, and the error names it. Without
      // a name, the error may come from a trigger, which can read other rows.
      case "23514" ->
          serverMessage == null
              || Objects.requireNonNullElse(serverMessage.getConstraint(), "").isEmpty();
      default -> state.startsWith("23") || state.startsWith("P0");
    };
  }

  @Override
  public Optional<SQLException> rejectedValue(
      Connection connection, List<FieldColumn> columns, List<@Nullable Object[]> rows)
      throws SQLException {
    return new ValueProbe(connection).rejection(columns, rows);
  }

  /**
   * Combines the writes as WITH queries of one statement, so that foreign keys are checked only
   * after the last write. The triggers of foreign keys fire at the end of a statement, after all of
   * its WITH queries.
   */
  @Override
  public void asOneStatement(Connection connection, List<Task> writes) throws SQLException {
    if (writes.size() == 1) {
      writes.getFirst().run();
      return;
    }
    List<String> queries = new ArrayList<>();
    List<@Nullable Object> parameters = new ArrayList<>();
    for (Task write : writes) {
      for (PipelinedStatements.Queued each : PipelinedStatements.record(connection, write)) {
        if (Stream.of("INSERT", "UPDATE", "DELETE").anyMatch(each.sql()::startsWith)) {
          queries.add("write%s AS (%s)".formatted(queries.size(), each.sql()));
          parameters.addAll(Arrays.asList(each.parameters()));
        } else {
          // Send any other statement separately. One that has its own writing WITH query, as for a
          // partitioned table, cannot be nested in another WITH.
          Queries.enqueue(connection, each.sql(), each.parameters());
        }
      }
    }
    if (!queries.isEmpty()) {
      Queries.select(
          connection,
          "WITH %s SELECT 1".formatted(String.join(", ", queries)),
          row -> {},
          parameters.toArray());
    }
  }

  @Override
  public Map<Integer, SQLException> dryRun(
      Connection connection, List<Task> writes, boolean checksDeferred) throws SQLException {
    if (checksDeferred) {
      Queries.enqueue(connection, checkSql());
    }
    return DryRun.errors(connection, writes);
  }

  @Override
  public List<String> uniqueColumns(Connection connection, String table) throws SQLException {
    return Queries.texts(
        connection,
        """
        SELECT coalesce(CAST(a.attname AS text), '')
        FROM pg_index i CROSS JOIN unnest(CAST(i.indkey AS int2[])) AS k(number)
          LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number
        WHERE i.indrelid = ?::regclass AND (i.indisunique OR i.indisexclusion) AND NOT EXISTS (
          SELECT 1 FROM pg_attribute d
          WHERE d.attrelid = i.indrelid AND d.attname = 'id' AND d.attnum = ANY (i.indkey))
        """,
        dialect.quoted(table));
  }

  @Override
  public void freeUniqueValues(Connection connection, TableShape table, List<String> ids)
      throws SQLException {
    String name = dialect.quoted(table.name());
    Map<String, String> unique = Queries.pairs(connection, UNIQUE_COLUMNS, name);
    // Overwrite unique values only in Millrace's columns. The caller writes these rows again before
    // it commits, but that would not restore a column that a user has added.
    String sets =
        Stream.concat(
                Stream.of("document"),
                table.fields().orElse(List.of()).stream().map(FieldColumn::name))
            .filter(unique::containsKey)
            .map(column -> Identifiers.quote(column) + " = " + unique.get(column))
            .collect(Collectors.joining(", "));
    if (!sets.isEmpty()) {
      ArrayParameters parameters = new ArrayParameters();
      parameters.addTexts(ids);
      Queries.enqueue(
          connection,
          "UPDATE %s SET %s WHERE id = ANY (?::text[])".formatted(name, sets),
          parameters.on(connection));
    }
  }

  @Override
  public List<SQLException> hiddenRows(Connection connection, Collection<Access> accesses)
      throws SQLException {
    return RowPolicies.errors(connection, dialect, accesses);
  }

  @Override
  public boolean reachesVisibleRows(Connection connection, Access access) throws SQLException {
    return Queries.any(
        connection,
        """
        SELECT 1 FROM pg_policy WHERE polrelid = ?::regclass AND polcmd::text IN ('*', 'r', ?) AND EXISTS (
          SELECT 1 FROM unnest(polroles) r WHERE CASE r WHEN 0 THEN true ELSE pg_has_role(r, 'USAGE') END)
        HAVING bool_and(polcmd = '*') AND bool_or(polpermissive)
        """,
        dialect.quoted(access.table()),
        access.command() == Command.UPDATE ? "w" : "d");
  }

  @Override
  public void addQueryForSkippingTables(
      Connection connection, Set<String> tables, Consumer<String> receiver) throws SQLException {
    StatementQueue.of(connection)
        .addQuery(
            SKIPPING_TABLES,
            row -> receiver.accept(row.getString(1)),
            connection.createArrayOf("text", tables.toArray(String[]::new)),
            dialect.schema());
  }
}
