package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Orders;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.PlainJson;
import dev.millrace.model.RawValue;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The baseline for typed columns: upserts prepared values with a fixed statement, one transaction
 * per batch, into a table like Millrace's.
 */
final class BareTypedUpsert implements Contender {
  private static final int BATCH = 5_000;
  private static final String VERSION = "0000000000000001FFFFFFFF";
  private static final String CHANGED_AT = "2025-01-01T00:00:00Z";

  /** A column, named like its field in {@link Orders}, except for {@code version}. */
  private enum Column {
    NUMBER("numeric"),
    STATUS("text"),
    PLACED("timestamptz"),
    VERSION_NUMBER("numeric"),
    CUSTOMER("text"),
    TOTAL("numeric"),
    PAID("boolean"),
    ITEMS("jsonb"),
    ADDRESS("jsonb"),
    NAME("text"),
    EMAIL("text"),
    TAGS("jsonb"),
    SINCE("timestamptz"),
    SCORE("numeric"),
    NEWSLETTER("boolean"),
    SENSOR("text"),
    AT("timestamptz"),
    VALUES("jsonb"),
    UNIT("text"),
    BATTERY("numeric"),
    PLACE("jsonb"),
    NOTE("text");

    private final String type;

    Column(String type) {
      this.type = type;
    }

    String field() {
      return this == VERSION_NUMBER ? "version" : name().toLowerCase(Locale.ROOT);
    }

    String quoted() {
      return '"' + name().toLowerCase(Locale.ROOT) + '"';
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  private record Row(byte[] json, @Nullable String[] values) {}

  private final boolean sqlite;
  private final List<Row> ready = new ArrayList<>();

  private BareTypedUpsert(boolean sqlite) {
    this.sqlite = sqlite;
  }

  static BareTypedUpsert toPostgres() {
    return new BareTypedUpsert(false);
  }

  static BareTypedUpsert toSqlite() {
    return new BareTypedUpsert(true);
  }

  @Override
  public void run(Scenario scenario) throws SQLException, IOException {
    if (ready.isEmpty()) {
      prepare(scenario);
    }
    Path file = Files.createTempFile("millrace-bench-", ".db");
    try (Connection connection =
        DriverManager.getConnection(sqlite ? "jdbc:sqlite:" + file : scenario.sinkUrl())) {
      create(connection, scenario.stream());
      connection.setAutoCommit(false);
      try (PreparedStatement upsert = connection.prepareStatement(upsert(scenario.stream()))) {
        for (long done = 0; done < scenario.events(); done += BATCH) {
          write(connection, upsert, done, Math.min(done + BATCH, scenario.events()));
          connection.commit();
        }
      }
    } finally {
      Files.delete(file);
    }
  }

  private String table(String schema) {
    return sqlite ? "orders" : schema + ".orders";
  }

  private void create(Connection connection, String schema) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (sqlite) {
        for (String setting : BareSqlite.SETTINGS) {
          statement.execute(setting);
        }
      } else {
        statement.execute("CREATE SCHEMA " + schema);
      }
      String binary = sqlite ? "" : " COLLATE \"C\"";
      statement.execute(
          "CREATE TABLE %s (id TEXT%s NOT NULL PRIMARY KEY, %s, document %s NOT NULL, changed_at %s, _mismatches TEXT, version TEXT%s NOT NULL)"
              .formatted(
                  table(schema),
                  binary,
                  columns(column -> column.quoted() + " " + type(column)),
                  sqlite ? "TEXT" : "JSONB",
                  sqlite ? "TEXT" : "TIMESTAMPTZ",
                  binary));
      statement.execute("CREATE INDEX orders_changed ON %s (changed_at)".formatted(table(schema)));
    }
  }

  private String type(Column column) {
    return sqlite && !column.type.equals("numeric") ? "TEXT" : column.type;
  }

  private static String columns(Function<Column, String> each) {
    return Arrays.stream(Column.values()).map(each).collect(Collectors.joining(", "));
  }

  private String upsert(String schema) {
    String names = "id, document, changed_at, version, " + columns(Column::quoted);
    String rows =
        sqlite
            ? "VALUES (?, CAST(? AS TEXT), ?, ?, %s)".formatted(columns(column -> "?"))
            : "SELECT u.id, convert_from(u.document, 'UTF8')::jsonb, u.changed_at, u.version, %s FROM unnest(?::text[], ?::bytea[], ?::timestamptz[], ?::text[], %s) AS u(%s)"
                .formatted(
                    columns(column -> "u." + column.quoted()),
                    columns(column -> "?::" + column.type + "[]"),
                    names);
    return "INSERT INTO %s AS held (%s) %s ON CONFLICT (id) DO UPDATE SET document = excluded.document, changed_at = excluded.changed_at, version = excluded.version, %s WHERE excluded.version >= held.version"
        .formatted(
            table(schema),
            names,
            rows,
            columns(column -> column.quoted() + " = excluded." + column.quoted()));
  }

  private void write(Connection connection, PreparedStatement upsert, long from, long to)
      throws SQLException {
    int rows = (int) (to - from);
    if (sqlite) {
      for (long i = from; i < to; i++) {
        Row row = row(i);
        upsert.setString(1, id(i));
        upsert.setBytes(2, row.json());
        upsert.setString(3, CHANGED_AT);
        upsert.setString(4, VERSION);
        for (int column = 0; column < row.values().length; column++) {
          upsert.setString(column + 5, row.values()[column]);
        }
        upsert.addBatch();
      }
      upsert.executeBatch();
      return;
    }
    String[] ids = new String[rows];
    byte[][] documents = new byte[rows][];
    String[] times = new String[rows];
    String[] versions = new String[rows];
    @Nullable String[][] values = new String[Column.values().length][rows];
    for (int i = 0; i < rows; i++) {
      Row row = row(from + i);
      ids[i] = id(from + i);
      documents[i] = row.json();
      times[i] = CHANGED_AT;
      versions[i] = VERSION;
      for (int column = 0; column < values.length; column++) {
        values[column][i] = row.values()[column];
      }
    }
    upsert.setArray(1, connection.createArrayOf("text", ids));
    upsert.setArray(2, connection.createArrayOf("bytea", documents));
    upsert.setArray(3, connection.createArrayOf("timestamptz", times));
    upsert.setArray(4, connection.createArrayOf("text", versions));
    for (int column = 0; column < values.length; column++) {
      upsert.setArray(
          column + 5, connection.createArrayOf(Column.values()[column].type, values[column]));
    }
    upsert.executeUpdate();
  }

  private Row row(long n) {
    return ready.get((int) (n % ready.size()));
  }

  private static String id(long n) {
    return Orders.id(n).getValue().toHexString();
  }

  private void prepare(Scenario scenario) {
    ReadyJson.read(
        scenario,
        JsonMode.PLAIN,
        (document, json) -> {
          @Nullable String[] values = new String[Column.values().length];
          for (int column = 0; column < values.length; column++) {
            values[column] = text(document.get(Column.values()[column].field()));
          }
          ready.add(new Row(json, values));
        });
  }

  private static @Nullable String text(@Nullable BsonValue value) {
    return value == null
        ? null
        : switch (value.getBsonType()) {
          case NULL -> null;
          case STRING -> value.asString().getValue();
          case OBJECT_ID -> value.asObjectId().getValue().toHexString();
          case DATE_TIME -> Instant.ofEpochMilli(value.asDateTime().getValue()).toString();
          case BOOLEAN -> Boolean.toString(value.asBoolean().getValue());
          case INT32 -> Integer.toString(value.asInt32().getValue());
          case INT64 -> Long.toString(value.asInt64().getValue());
          case DOUBLE -> BigDecimal.valueOf(value.asDouble().getValue()).toPlainString();
          default -> json(value);
        };
  }

  private static String json(BsonValue value) {
    RawValue raw = RawValue.of(value);
    JsonBuffer json = new JsonBuffer();
    PlainJson.value(raw.type(), raw.bytes(), raw.offset(), json);
    return new String(json.toByteArray(), StandardCharsets.UTF_8);
  }
}
