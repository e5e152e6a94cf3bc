package dev.millrace.targets.postgres.dialect;

import dev.millrace.internal.advice.PrintedSql;
import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.SqlConstraints;
import dev.millrace.sql.database.SqlDdl;
import dev.millrace.sql.database.SqlDml;
import dev.millrace.sql.database.SqlErrors;
import dev.millrace.sql.database.SqlLocks;
import dev.millrace.sql.database.SqlMetadata;
import dev.millrace.sql.database.SqlRetyping;
import dev.millrace.sql.state.RecordTables;
import dev.millrace.table.RowKey;
import dev.millrace.targets.postgres.rows.Identifiers;
import dev.millrace.targets.postgres.rows.PostgresValues;
import dev.millrace.targets.postgres.rows.ServerEncoding;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * The dialect of PostgreSQL, whose quoted names are case-sensitive and silently cut at 63 bytes.
 *
 * @param schema the schema of the collections' tables
 * @param recordsSchema the schema of the {@link RecordTables}; by default the same
 * @param encoding the database's encoding
 */
public record PostgresDialect(String schema, String recordsSchema, ServerEncoding encoding)
    implements Dialect {
  public static final int NAME_BYTES = 63;
  private static final int HASH_DIGITS = 8;

  public PostgresDialect(String schema) {
    this(schema, schema, ServerEncoding.UNICODE);
  }

  /** The schema of the collections' tables, and then that of the records if it is another one. */
  public List<String> schemas() {
    return hasSeparateRecords() ? List.of(schema, recordsSchema) : List.of(schema);
  }

  boolean hasSeparateRecords() {
    return !recordsSchema.equals(schema);
  }

  String schemaOf(String table) {
    return RecordTables.NAMES.contains(table) ? recordsSchema : schema;
  }

  @Override
  public boolean mayReplicateWithoutDdl() {
    return true;
  }

  @Override
  public boolean maySleep() {
    return true;
  }

  @Override
  public SqlDdl ddl() {
    return new PostgresDdl(this);
  }

  @Override
  public SqlDml dml() {
    return new PostgresDml(this);
  }

  @Override
  public SqlMetadata metadata() {
    return new PostgresMetadata(this);
  }

  @Override
  public SqlLocks locks() {
    return new PostgresLocks();
  }

  @Override
  public SqlConstraints constraints() {
    return new PostgresConstraints(this);
  }

  @Override
  public SqlErrors errors() {
    return new PostgresErrors(this);
  }

  @Override
  public SqlRetyping retyping() {
    return new PostgresRetyping(this);
  }

  @Override
  public ColumnValues columnValues() {
    return new PostgresValues(encoding);
  }

  @Override
  public String code(String problem) {
    return "MR-POSTGRES-" + problem;
  }

  @Override
  public String printed(String sql) {
    return PrintedSql.withEscapes(sql);
  }

  @Override
  public String quoted(String table) {
    return Identifiers.quote(schemaOf(table)) + "." + Identifiers.quote(table);
  }

  @Override
  public String shown(String table) {
    return hasSeparateRecords() ? quoted(table) : table;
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
  public String storable(String text) {
    return encoding.storable(text);
  }

  @Override
  public String original(String stored) {
    return encoding.original(stored);
  }

  @Override
  public String quotedColumn(String name) {
    return Identifiers.quote(name);
  }

  @Override
  public String otherPlace() {
    return hasSeparateRecords()
        ? "another `sink.schema` and `sink.records_schema`"
        : "another `sink.schema`";
  }
}
