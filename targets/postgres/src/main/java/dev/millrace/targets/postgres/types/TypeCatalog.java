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
import org.jspecify.annotations.Nullable;

/** Reads types from PostgreSQL's catalog, and chooses their conversions. */
public final class TypeCatalog {
  /**
   * Follows each column's type through domains and arrays, and returns one row for the type at the
   * end. A column's own modifier and default count before those of a domain.
   */
  private static final String DESCRIBE =
      """
      WITH RECURSIVE given (position, name, type, modifier, is_writable, is_not_null, default_sql) AS (GIVEN),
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
        ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = t.oid),
        t.typdelim, scale(0::money::numeric), CASE WHEN t.typtype IN ('c', 'r', 'm') THEN t.oid END,
        0::money::text, lower(current_setting('timezone_abbreviations')) = 'default'
      FROM given g JOIN chain c USING (position) JOIN pg_type t ON t.oid = c.type
      ORDER BY g.position, c.step DESC
      """;

  /** Selects the names of all types that a range or a composite type consists of. */
  private static final String PARTS =
      """
      WITH RECURSIVE part (type) AS (
        SELECT ?::oid
        UNION
        SELECT unnest(ARRAY[t.typbasetype, t.typelem]
          || ARRAY(SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid))
          || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0))
        FROM part JOIN pg_type t ON t.oid = part.type)
      SELECT typname FROM pg_type WHERE oid = ANY (ARRAY(SELECT type FROM part))
      """;

  private static final String FIELD_TYPES =
      """
      SELECT atttypid FROM pg_attribute JOIN pg_type t ON attrelid = t.typrelid
      WHERE t.oid = ?::oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum
      """;

  /**
   * Selects the transactions that last wrote the catalog's rows for a table's columns, and for the
   * domains, arrays and enums that these use. Types below 16384 are built in, and never change.
   * Each batch runs this, so it reads single rows by their indexes.
   */
  private static final String REVISION =
      """
      WITH RECURSIVE attribute AS (
        SELECT atttypid, xmin AS writer FROM pg_attribute WHERE attrelid = ?::regclass AND attnum > 0),
      used (type) AS (
        SELECT atttypid FROM attribute WHERE atttypid >= 16384
        UNION
        SELECT (SELECT greatest(typbasetype, typelem) FROM pg_type WHERE oid = type)
        FROM used WHERE type >= 16384)
      SELECT concat(current_setting('lc_monetary'), ARRAY(SELECT writer FROM attribute),
        ARRAY(SELECT concat((SELECT xmin FROM pg_type WHERE oid = type),
            ARRAY(SELECT xmin FROM pg_enum WHERE enumtypid = type))
          FROM used WHERE type >= 16384))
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

  /** Matches the literals of an expression as the server prints it, and the casts between them. */
  private static final Pattern CONSTANT =
      Pattern.compile(
          "(?:'(?:[^']|'')*+'|::(?:\"[^\"]*+\"|[\\w. ])++|\\b(?:ARRAY|true|false|NULL)\\b|[-\\d.,()\\[\\] ])++");

  private TypeCatalog() {}

  private static String oneType(int modifier) {
    return "SELECT 1, ''::text, to_regtype(?)::oid, %s, true, false, NULL::text COLLATE \"C\""
        .formatted(modifier);
  }

  /**
   * @param table quoted, with its schema
   */
  public static Map<String, ColumnDefinition> columns(Connection connection, String table)
      throws SQLException {
    Map<String, ColumnDefinition> columns = new LinkedHashMap<>();
    describe(connection, COLUMNS, table).forEach(it -> columns.put(it.name(), it));
    return columns;
  }

  /**
   * See {@code SqlMetadata.typesRevision}.
   *
   * @param table quoted, with its schema
   */
  public static String revision(Connection connection, String table) throws SQLException {
    return Queries.texts(connection, REVISION, table).getFirst();
  }

  /** Returns the conversion to a type with this modifier; empty if the type does not exist. */
  static Optional<Conversion> conversion(Connection connection, String type, int modifier)
      throws SQLException {
    return describe(connection, oneType(modifier), type).stream()
        .findFirst()
        .map(ColumnDefinition::conversion);
  }

  /**
   * @param given the query for the columns to describe, which has one parameter
   */
  private static List<ColumnDefinition> describe(
      Connection connection, String given, String parameter) throws SQLException {
    List<Described> described = new ArrayList<>();
    Queries.select(
        connection,
        DESCRIBE.replace("GIVEN", given),
        row -> described.add(Described.of(row)),
        parameter);
    List<ColumnDefinition> definitions = new ArrayList<>();
    for (Described each : described) {
      String container = each.container();
      ServerStyle server = each.base().server();
      definitions.add(
          each.definition(
              container == null
                  ? new StyledText.Whole(Set.of(each.base().name()), server)
                  : styledText(connection, container, server)));
    }
    return definitions;
  }

  private static StyledText styledText(Connection connection, String oid, ServerStyle server)
      throws SQLException {
    List<StyledText> fields = new ArrayList<>();
    for (String field : Queries.texts(connection, FIELD_TYPES, oid)) {
      fields.add(styledText(connection, field, server));
    }
    return fields.isEmpty()
        ? new StyledText.Whole(Set.copyOf(Queries.texts(connection, PARTS, oid)), server)
        : new StyledText.Composite(List.copyOf(fields));
  }

  /**
   * A row of {@link #DESCRIBE}.
   *
   * @param delimiter separates values of the base type in an array
   * @param container the base type's OID, if it is a range or a composite type
   */
  private record Described(
      String name,
      String sqlType,
      boolean isWritable,
      boolean isNotNull,
      Optional<String> defaultSql,
      BaseType base,
      boolean isArray,
      char delimiter,
      @Nullable String container) {
    static Described of(ResultSet row) throws SQLException {
      return new Described(
          row.getString(1),
          row.getString(2),
          row.getBoolean(3),
          row.getBoolean(4),
          Optional.ofNullable(row.getString(5)).filter(it -> !it.startsWith("NULL::")),
          new BaseType(
              row.getString(6),
              row.getString(7),
              row.getString(11),
              row.getString(8),
              row.getInt(9),
              Set.of((String[]) row.getArray(12).getArray()),
              row.getInt(14),
              new ServerStyle(row.getString(16), row.getBoolean(17))),
          row.getInt(10) > 0,
          row.getString(13).charAt(0),
          row.getString(15));
    }

    ColumnDefinition definition(StyledText styled) {
      PostgresConversion single = base.conversion(styled);
      Optional<String> constant = defaultSql.filter(it -> CONSTANT.matcher(it).matches());
      return new ColumnDefinition(
          name,
          sqlType,
          isArray ? new ArrayOf(single, delimiter) : single,
          isWritable,
          isNotNull && defaultSql.isEmpty(),
          constant,
          defaultSql.isPresent() && constant.isEmpty(),
          defaultSql.equals(Optional.of("identity")));
    }
  }

  /**
   * A type that is neither a domain nor an array.
   *
   * @param schema quoted if necessary
   * @param category see the column {@code typcategory} of {@code pg_type}
   * @param currencyScale the digits of a fraction that {@code money} has on this server
   */
  private record BaseType(
      String schema,
      String name,
      String quotedName,
      String category,
      int modifier,
      Set<String> labels,
      int currencyScale,
      ServerStyle server) {
    PostgresConversion conversion(StyledText styled) {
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
        case "money" -> new Numbers.Money(currencyScale, server);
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
        default -> new Scalars.Unknown(castType, styled);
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
              new Scalars.Unknown(it.castType(), StyledText.NONE);
          case GeometryOf it when column.type() == ColumnType.BINARY ->
              new WellKnownBinary(it.castType());
          default -> conversion;
        });
  }
}
