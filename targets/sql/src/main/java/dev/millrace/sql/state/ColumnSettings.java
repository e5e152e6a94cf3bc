package dev.millrace.sql.state;

import dev.millrace.sql.columns.TableColumns;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Stores the column settings of a pipeline's last start in {@code millrace_column_settings}. The
 * next start compares them, because changed settings can add columns that existing rows must fill.
 */
public final class ColumnSettings {
  private static final String NAME = "millrace_column_settings";

  private final Dialect dialect;
  private final String pipeline;

  public ColumnSettings(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  /**
   * Stores the rules in the open transaction.
   *
   * @return the previously stored rules, if they differ
   */
  public Optional<ColumnRules> replace(Connection connection, ColumnRules rules)
      throws SQLException {
    String table = dialect.quoted(NAME);
    OwnTables.create(
        dialect,
        connection,
        NAME,
        "CREATE TABLE IF NOT EXISTS %s (pipeline TEXT NOT NULL PRIMARY KEY, settings TEXT NOT NULL)"
            .formatted(table));
    Optional<BsonDocument> before =
        Queries.texts(
                connection, "SELECT settings FROM %s WHERE pipeline = ?".formatted(table), pipeline)
            .stream()
            .findFirst()
            .map(BsonDocument::parse);
    BsonDocument settings =
        write(rules.usual()).append("collections", writeMap(rules.named(), ColumnSettings::write));
    if (before.equals(Optional.of(settings))) {
      return Optional.empty();
    }
    try (PreparedStatement upsert =
        connection.prepareStatement(
            "INSERT INTO %s VALUES (?, ?) ON CONFLICT (pipeline) DO UPDATE SET settings = excluded.settings"
                .formatted(table))) {
      upsert.setString(1, pipeline);
      upsert.setString(2, dialect.storable(settings.toJson()));
      upsert.executeUpdate();
    }
    return before.map(it ->
        new ColumnRules(
            read(it), readMap(it.getArray("collections"), each -> read(each.asDocument()))));
  }

  /**
   * Whether the new rules can give a column to a field that had none. Ignores {@code max_columns}.
   */
  public static boolean giveMoreColumns(FieldRules before, FieldRules after) {
    return after.flatten() > before.flatten()
        || (after.include().isEmpty() && !before.include().isEmpty())
        || Stream.of(
                before.exclude(),
                before.childTables(),
                after.include(),
                after.keyPaths(),
                after.names().keySet(),
                after.types().keySet())
            .flatMap(Collection::stream)
            .anyMatch(path -> after.hasColumn(path) && !before.hasColumn(path))
        || (after.flatten() > 0
            && before.types().keySet().stream()
                .anyMatch(path -> staysJson(before, path) && !staysJson(after, path)));
  }

  /**
   * Whether the new rules can put more values into this table's columns: {@code max_columns} was
   * raised for a full table, an object is no longer flattened, or a setting now names a field
   * inside an object that one column stores whole.
   */
  public static boolean giveMoreColumns(FieldRules before, TableColumns table) {
    FieldRules after = table.rules();
    return (table.room() > 0 && table.room() <= after.maxColumns() - before.maxColumns())
        || table.present().stream()
            .filter(it -> !it.isMap() && table.hasColumnsInside(it.field()))
            .map(it -> table.path(it.field()))
            .anyMatch(path -> before.flattens(path) && !after.flattens(path))
        || Stream.of(after.include(), after.names().keySet(), after.types().keySet())
            .flatMap(Collection::stream)
            .filter(path -> !before.isNamed(path))
            .anyMatch(path ->
                table.maps().stream().anyMatch(map -> path.startsWith(table.path(map) + ".")));
  }

  private static boolean staysJson(FieldRules rules, String path) {
    return rules.types().get(path) == ColumnType.JSON;
  }

  public static BsonDocument write(FieldRules rules) {
    return new BsonDocument("flatten", new BsonInt32(rules.flatten()))
        .append("include", writeList(rules.include()))
        .append("exclude", writeList(rules.exclude()))
        .append("rename", writeMap(rules.names(), BsonString::new))
        .append("types", writeMap(rules.types(), type -> new BsonString(type.word())))
        .append("key", writeList(rules.key()))
        .append("child_tables", writeList(rules.childTables()))
        .append("max_columns", new BsonInt32(rules.maxColumns()));
  }

  private static FieldRules read(BsonDocument rules) {
    return new FieldRules(
        rules.getInt32("flatten").getValue(),
        false,
        readList(rules.getArray("include")),
        readList(rules.getArray("exclude")),
        readMap(rules.getArray("rename"), ColumnSettings::text),
        readMap(rules.getArray("types"), type -> ColumnType.of(text(type))),
        readList(rules.getArray("key")),
        readList(rules.getArray("child_tables")),
        false,
        rules.getInt32("max_columns").getValue());
  }

  private static BsonArray writeList(List<String> texts) {
    return new BsonArray(texts.stream().map(BsonString::new).toList());
  }

  private static List<String> readList(BsonArray texts) {
    return texts.stream().map(ColumnSettings::text).toList();
  }

  /** Writes a map as pairs, because the parser would read a key such as {@code $date} as a type. */
  private static <T> BsonArray writeMap(Map<String, T> map, Function<T, BsonValue> writer) {
    BsonArray pairs = new BsonArray();
    new TreeMap<>(map)
        .forEach((key, value) ->
            pairs.add(new BsonArray(List.of(new BsonString(key), writer.apply(value)))));
    return pairs;
  }

  private static <T> Map<String, T> readMap(BsonArray pairs, Function<BsonValue, T> reader) {
    return pairs.stream()
        .map(BsonValue::asArray)
        .collect(Collectors.toMap(pair -> text(pair.get(0)), pair -> reader.apply(pair.get(1))));
  }

  private static String text(BsonValue value) {
    return value.asString().getValue();
  }
}
