package dev.millrace.targets.postgres.types;

import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.Conversion;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads types from PostgreSQL's catalog, and chooses their conversions. */
public final class TypeCatalog {
  /**
   * Follows each column's type through domains and arrays, and returns one row for the type at the
   * end. A column's own modifier and default count before those of a domain.
   */
  private static final String DESCRIBE =
      """
      WITH RECURSIVE given (position, name, type, modifier, is_writable, is_not_null, default_sql) AS (%s),
      chain AS (
        SELECT position, type, modifier, 0 AS arrays, is_not_null, default_sql, 0 AS step FROM given
        UNION ALL
        SELECT c.position, CASE WHEN t.typtype = 'd' THEN t.typbasetype ELSE t.typelem END,
          CASE WHEN c.modifier >= 0 THEN c.modifier ELSE t.typtypmod END,
          c.arrays + (t.typtype <> 'd')::int, c.is_not_null OR (t.typnotnull AND c.arrays = 0),
          coalesce(c.default_sql, CASE WHEN c.arrays = 0 THEN pg_get_expr(t.typdefaultbin, 0) END), c.step + 1
        FROM chain c JOIN pg_type t ON t.oid = c.type
        WHERE t.typtype = 'd' OR (t.typcategory = 'A' AND t.typlen = -1 AND t.typelem <> 0))
      SELECT DISTINCT ON (g.position) g.name, format_type(g.type, nullif(g.modifier, -1)), g.is_writable,
        c.is_not_null, c.default_sql, t.typnamespace::regnamespace::text, t.typname, t.typcategory,
        c.modifier, c.arrays, quote_ident(t.typname),
        ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = t.oid)
      FROM given g JOIN chain c USING (position) JOIN pg_type t ON t.oid = c.type
      ORDER BY g.position, c.step DESC
      """;

  /** Finds an assignment such as {@code NEW.updated_at := now()} in a trigger's function. */
  private static final String SETS_THE_TIME =
      "new[.]\"?([[:alnum:]_]+)\"?[[:space:]]*:?=[([:space:]]*(?:timezone[(][^,]*,[[:space:]]*)?(?:now[(]|(?:current_|local|clock_|statement_|transaction_)timestamp)";

  /**
   * A column that a trigger sets to the present time at each update counts as computed, like a
   * generated one. It could never keep a field's value. A function that names the column a second
   * time, as in {@code IF NEW.at IS NULL}, may only supply a default, and does not count.
   */
  private static final String COLUMNS =
      """
      SELECT a.attnum::int, a.attname::text, a.atttypid, a.atttypmod, a.attgenerated = '' AND a.attidentity <> 'a'
          AND NOT EXISTS (SELECT 1 FROM pg_trigger g JOIN pg_proc f ON f.oid = g.tgfoid
            WHERE g.tgrelid = a.attrelid AND g.tgtype & 19 = 19 AND g.tgenabled <> 'D'
              AND CASE WHEN f.proname = 'moddatetime' THEN split_part(encode(g.tgargs, 'escape'), chr(92), 1) = a.attname
                ELSE EXISTS (SELECT 1 FROM regexp_replace(lower(f.prosrc), '--[^' || chr(10) || ']*', '', 'g') AS code,
                    regexp_matches(code, '%s', 'g') AS m
                  WHERE m[1] = lower(a.attname)
                    AND (SELECT count(*) FROM regexp_matches(code, 'new[.]"?' || m[1] || '[[:>:]]', 'g')) = 1) END),
        a.attnotnull, CASE WHEN a.attidentity <> '' THEN 'identity' ELSE pg_get_expr(d.adbin, d.adrelid) END
      FROM pg_attribute a LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
      WHERE a.attrelid = ?::regclass AND a.attnum > 0 AND NOT a.attisdropped
      """
          .formatted(SETS_THE_TIME);

  private static final String ONE_TYPE =
      "SELECT 1, ''::text, to_regtype(?)::oid, -1, true, false, NULL::text COLLATE \"C\"";

  /** Matches the literals of an expression as the server prints it, and the casts between them. */
  private static final Pattern CONSTANT =
      Pattern.compile(
          "(?:'(?:[^']|'')*+'|::(?:\"[^\"]*+\"|[\\w. ])++|\\b(?:ARRAY|true|false|NULL)\\b|[-\\d.,()\\[\\] ])++");

  private TypeCatalog() {}

  /**
   * @param table quoted, with its schema
   */
  public static Map<String, ColumnDefinition> columns(Connection connection, String table)
      throws SQLException {
    Map<String, ColumnDefinition> columns = new LinkedHashMap<>();
    Queries.select(
        connection,
        DESCRIBE.formatted(COLUMNS),
        row -> columns.put(row.getString(1), definition(row)),
        table);
    return columns;
  }

  /**
   * Returns the conversion to a type, whatever its modifier is; empty if the type does not exist.
   */
  static Optional<Conversion> conversion(Connection connection, String type) throws SQLException {
    List<Conversion> found = new ArrayList<>();
    Queries.select(
        connection,
        DESCRIBE.formatted(ONE_TYPE),
        row -> found.add(definition(row).conversion()),
        type);
    return found.stream().findFirst();
  }

  private static ColumnDefinition definition(ResultSet row) throws SQLException {
    BaseType base =
        new BaseType(
            row.getString(6),
            row.getString(7),
            row.getString(11),
            row.getString(8),
            row.getInt(9),
            Set.of((String[]) row.getArray(12).getArray()));
    PostgresConversion conversion =
        row.getInt(10) > 0 ? new ArrayOf(base.conversion()) : base.conversion();
    Optional<String> defaultSql =
        Optional.ofNullable(row.getString(5)).filter(it -> !it.startsWith("NULL::"));
    Optional<String> constant = defaultSql.filter(it -> CONSTANT.matcher(it).matches());
    return new ColumnDefinition(
        row.getString(1),
        row.getString(2),
        conversion,
        row.getBoolean(3),
        row.getBoolean(4) && defaultSql.isEmpty(),
        constant,
        defaultSql.isPresent() && constant.isEmpty(),
        defaultSql.equals(Optional.of("identity")));
  }

  /**
   * A type that is neither a domain nor an array.
   *
   * @param schema quoted if necessary
   * @param category see the column {@code typcategory} of {@code pg_type}
   */
  private record BaseType(
      String schema,
      String name,
      String quotedName,
      String category,
      int modifier,
      Set<String> labels) {
    PostgresConversion conversion() {
      String castType = schema + "." + quotedName;
      if (category.equals("E")) {
        return new Scalars.Label(castType, labels);
      }
      // The modifier of a text type includes the four bytes of a value's header.
      int length = modifier < 0 ? Integer.MAX_VALUE : modifier - Integer.BYTES;
      return switch (name) {
        case "int2" -> new Numbers.Whole(Short.SIZE, false);
        case "int4" -> new Numbers.Whole(Integer.SIZE, false);
        case "int8" -> new Numbers.Whole(Long.SIZE, false);
        case "numeric" -> Numbers.Decimal.of(modifier);
        case "float4" -> new Numbers.Floating(false);
        case "float8" -> new Numbers.Floating(true);
        case "text", "varchar", "citext" -> new Scalars.Text(castType, length, false);
        case "bpchar" -> new Scalars.Text(castType, length, true);
        case "bool" -> new Scalars.Truth();
        case "uuid" -> new Scalars.Uuid();
        case "bytea" -> new Scalars.Bytes();
        case "json", "jsonb" -> new Scalars.Json();
        case "timestamptz", "timestamp" -> new Times.Timestamp(castType, modifier);
        case "date" -> new Times.Day();
        case "time" -> new Times.TimeOfDay(modifier);
        case "vector" -> new VectorOf(castType, modifier, false);
        case "halfvec" -> new VectorOf(castType, modifier, true);
        case "geometry" -> new GeometryOf(schema, false, modifier);
        case "geography" -> new GeometryOf(schema, true, modifier);
        default -> new Scalars.Unknown(castType);
      };
    }
  }

  /** See {@code ColumnValues.conversion}. */
  public static Optional<Conversion> conversion(FieldColumn column, ColumnDefinition definition) {
    Conversion conversion = definition.conversion();
    if (column.isDeclared()) {
      // These two need no conversion, and their values travel faster as bytes.
      boolean isAsMillraces =
          definition.constantDefault().isEmpty()
              && !definition.hasComputedDefault()
              && definition.sqlType().equals(column.type() == ColumnType.BINARY ? "bytea" : "jsonb")
              && column.type().isBytes();
      return isAsMillraces ? Optional.empty() : Optional.of(conversion);
    }
    // Where the server's own cast from Millrace's type serves an altered column, its rows keep the
    // values and the notation that this cast gives.
    boolean isCastByServer =
        switch (conversion) {
          case Scalars.Text text ->
              column.type().isBytes() || column.type() == ColumnType.TIMESTAMP;
          case Scalars.Unknown other ->
              column.type() == ColumnType.NUMBER || column.type() == ColumnType.TIMESTAMP;
          default -> false;
        };
    if (isCastByServer) {
      return Optional.empty();
    }
    return Optional.of(
        switch (conversion) {
          case Numbers.Whole whole -> new Numbers.Whole(whole.bits(), true);
          // PostGIS parses WKT, GeoJSON as text, and WKB by itself.
          case GeometryOf it when column.type() == ColumnType.TEXT ->
              new Scalars.Unknown(it.castType());
          case GeometryOf it when column.type() == ColumnType.BINARY ->
              new WellKnownBinary(it.castType());
          default -> conversion;
        });
  }
}
