package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.StoredRules;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;

/**
 * Stores the column settings of a pipeline's last start in {@code millrace_column_settings}. The
 * next start compares them, because changed settings can add columns that existing rows must fill.
 */
public final class ColumnSettings {
  static final String NAME = "millrace_column_settings";

  /** Versions before 2.0 write no such key, and remove it when they start. */
  private static final String READS_TEXT = "reads_text";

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
    OwnTable own = new OwnTable(dialect, connection, NAME);
    own.create("pipeline TEXT NOT NULL PRIMARY KEY, settings TEXT NOT NULL");
    Optional<BsonDocument> before = stored(own);
    BsonDocument settings =
        StoredRules.write(rules.usual())
            .append("collections", StoredRules.writeMap(rules.named(), StoredRules::write));
    if (before.filter(it -> it.containsKey(READS_TEXT)).isPresent()) {
      settings.append(READS_TEXT, BsonBoolean.TRUE);
    }
    if (before.equals(Optional.of(settings))) {
      return Optional.empty();
    }
    store(own, settings);
    return before.map(ColumnSettings::parse);
  }

  /**
   * Records that the pipeline's columns read numbers and dates from text. Call it after {@link
   * #replace}.
   *
   * @return whether that is new, so that older rows can lack such values
   */
  public boolean noteThatTextIsRead(Connection connection) throws SQLException {
    OwnTable own = new OwnTable(dialect, connection, NAME);
    BsonDocument settings = stored(own).orElseThrow();
    if (settings.containsKey(READS_TEXT)) {
      return false;
    }
    store(own, settings.append(READS_TEXT, BsonBoolean.TRUE));
    return true;
  }

  private void store(OwnTable own, BsonDocument settings) throws SQLException {
    own.update(
        "INSERT INTO %s VALUES (?, ?) ON CONFLICT (pipeline) DO UPDATE SET settings = excluded.settings",
        pipeline, dialect.storable(settings.toJson()));
  }

  /**
   * Reads the settings of the last start.
   *
   * @param assumed supplies {@code snake_case} and {@code history}, which this table lacks
   */
  public Optional<ColumnRules> read(Connection connection, ColumnRules assumed)
      throws SQLException {
    OwnTable own = new OwnTable(dialect, connection, NAME);
    return own.exists() ? stored(own).map(it -> completed(parse(it), assumed)) : Optional.empty();
  }

  private static ColumnRules completed(ColumnRules stored, ColumnRules assumed) {
    Map<String, FieldRules> named = new HashMap<>(stored.named());
    // An entry that the command lacks must count as a difference, even if it only had a history.
    named.replaceAll((name, it) -> {
      FieldRules given = assumed.named().get(name);
      return given == null
          ? completed(it, false, true)
          : completed(it, given.snakeCase(), given.history());
    });
    return new ColumnRules(completed(stored.usual(), assumed.usual().snakeCase(), false), named);
  }

  private static FieldRules completed(FieldRules it, boolean snakeCase, boolean history) {
    return new FieldRules(
        it.flatten(),
        snakeCase,
        it.include(),
        it.exclude(),
        it.names(),
        it.types(),
        it.key(),
        it.childTables(),
        history,
        it.maxColumns(),
        it.sqlTypes());
  }

  private Optional<BsonDocument> stored(OwnTable own) throws SQLException {
    return own.texts("SELECT settings FROM %s WHERE pipeline = ?", pipeline).stream()
        .findFirst()
        .map(BsonDocument::parse);
  }

  private static ColumnRules parse(BsonDocument it) {
    return new ColumnRules(
        StoredRules.read(it),
        StoredRules.readMap(
            it.getArray("collections"), each -> StoredRules.read(each.asDocument())));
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
            .anyMatch(path -> givesColumn(before, after, path))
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

  /** A field of a compound id has a column in every table only once a setting asks for it. */
  private static boolean givesColumn(FieldRules before, FieldRules after, String path) {
    return after.hasColumn(path)
        && (!before.hasColumn(path) || (before.isBesideId(path) && !after.isBesideId(path)));
  }

  private static boolean staysJson(FieldRules rules, String path) {
    return rules.types().get(path) == ColumnType.JSON;
  }
}
