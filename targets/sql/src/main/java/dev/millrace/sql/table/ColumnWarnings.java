package dev.millrace.sql.table;

import dev.millrace.internal.advice.Mongosh;
import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TextIds;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Warns of columns that can give a query a wrong answer. Logs each warning once per start. */
public final class ColumnWarnings {
  /** How many columns a message names. */
  private static final int SHOWN = 20;

  private final String database;
  private final Dialect dialect;
  private final Snapshots snapshots;
  private final MismatchCounts counts = new MismatchCounts();
  private final Set<Finding> reported = new LinkedHashSet<>();

  /** The columns whose mismatches were reported, as pairs of table name and column name. */
  private final Set<List<String>> mismatched = new HashSet<>();

  /** Asks for a new snapshot of a collection. */
  public interface Snapshots {
    void request(Namespace namespace, Reason reason) throws SQLException;
  }

  public ColumnWarnings(Database database, Snapshots snapshots) {
    this.database = database.name();
    this.dialect = database.dialect();
    this.snapshots = snapshots;
  }

  public MismatchCounts counts() {
    return counts;
  }

  public List<Finding> all() {
    return List.copyOf(reported);
  }

  public void add(Finding warning) {
    if (reported.add(warning)) {
      Warning.from(warning).in(database).log(ColumnWarnings.class);
    }
  }

  private void warn(Warning warning) {
    add(warning.finding());
  }

  private void warn(TableColumns table, Warning warning) {
    warn(warning.about(table.namespace()));
  }

  public static String names(List<FieldColumn> columns) {
    return columns.stream().limit(SHOWN).map(FieldColumn::name).collect(Collectors.joining(", "))
        + (columns.size() > SHOWN ? ", and %d more".formatted(columns.size() - SHOWN) : "");
  }

  /** Warns that older rows can lack values, and requests a new snapshot to fill them. */
  void unfilled(TableColumns table, String reason) throws SQLException {
    unfilled(table.namespace(), table.name(), reason);
  }

  void unfilled(Namespace namespace, String table, String reason) throws SQLException {
    unfilled(namespace, table, Reason.other(reason));
  }

  private void unfilled(Namespace namespace, String table, Reason reason) throws SQLException {
    warn(
        Warning.of(
                dialect.code("COLUMN-UNFILLED"),
                "older rows of table {table} can lack values until a new snapshot of {collection} completes, because {}",
                table,
                namespace,
                reason.encoded())
            .advice("If `millrace status` shows no such snapshot, run `millrace snapshot`"));
    snapshots.request(namespace, reason);
  }

  /** As {@code unfilled}, for values that {@code document} does not have either. */
  void lost(TableColumns table, String reason) throws SQLException {
    unfilled(table.namespace(), table.name(), Reason.Kind.VALUES_LOST.with(reason));
  }

  void mismatch(TableColumns table, FieldColumn column, ColumnType found) {
    if (!mismatched.add(List.of(table.name(), column.name()))) {
      return;
    }
    String code = dialect.code("MISMATCH");
    Phrase isNull =
        Phrase.of(
            "column {column} of table {table} is NULL in the rows that list its field in `_mismatches`",
            inSentence(column),
            table.name());
    Warning warning =
        found == column.type()
            ? Warning.of(code, "{}", isNull)
                .advice(
                    "{}",
                    ColumnAdvice.phrase(
                        table.namespace(),
                        MissingField.Cause.RIGHT_TYPE.in(table.path(column.field()))))
            : Warning.of(
                    code,
                    "{}: it has type {type}, and their values have type {type}",
                    isNull,
                    column.type().word(),
                    found.word())
                .advice("`document` has the values. {}", retyping(table, column));
    warn(table, warning.risk(Warning.Risk.MISSES_VALUES));
  }

  void notConvertible(TableColumns table, FieldColumn column) {
    if (mismatched.add(List.of(table.name(), column.name()))) {
      warn(
          table,
          Warning.of(
                  dialect.code("MISMATCH"),
                  "column {column} of table {table} is NULL in the rows that list its field in `_mismatches`: their values do not fit its type {type}",
                  inSentence(column),
                  table.name(),
                  dialect.columnValues().definitionOf(column))
              .advice(
                  "`document` has the values. {}",
                  ColumnAdvice.phrase(
                      table.namespace(),
                      MissingField.Cause.NOT_CONVERTIBLE.in(table.path(column.field()))))
              .risk(Warning.Risk.MISSES_VALUES));
    }
  }

  void unusedBeside(TableColumns table, String unused, FieldColumn used) {
    warn(
        table,
        Warning.of(
                dialect.code("COLUMN-UNUSED"),
                "column {column} of table {table} has no values, because Millrace writes field {field} to column {column}",
                unused,
                table.name(),
                used.field(),
                used.name())
            .advice(
                "To write the field to the first column and DROP the second, run `millrace stop`, and then `millrace tables upgrade --join {name}`. If the column is for your own values, do nothing",
                Shell.name(table.name() + "." + unused))
            .risk(Warning.Risk.MISSES_VALUES));
  }

  void ownValuesKept(TableColumns table, String column) {
    warn(
        table,
        Warning.of(
                dialect.code("COLUMN-UNUSED"),
                "column {column} of table {table} does not get the field of its name, because it has values of its own. Millrace writes the field to column {column}",
                column,
                table.name(),
                column + "_")
            .advice("If the column is for your own values, do nothing"));
  }

  void deletedAtUnused(TableColumns table, FieldColumn used) {
    warn(
        table,
        Warning.of(
                dialect.code("COLUMN-UNUSED"),
                "column deleted_at of table {table} is NULL in all rows, because Millrace reserves it for `soft_deletes`. Field {field} is in column {column}",
                table.name(),
                used.field(),
                used.name())
            .advice(
                "Drop deleted_at, and query the other column. To give that another name, set `rename` and run `millrace tables upgrade`")
            .risk(Warning.Risk.MISSES_VALUES));
  }

  void released(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        Warning.Risk.NONE,
        "the settings give their fields no columns, so Millrace leaves them to you. They keep their values, also if a field becomes private later",
        "If you do not need these values, set them to NULL. This warning appears once");
  }

  void tableReplaced(String table) {
    warn(
        Warning.of(
                dialect.code("TABLE-REPLACED"),
                "Millrace replaces the empty table {table}, which it did not create, by a table of its own. The columns id and version get the type text",
                table)
            .advice(
                "To keep a table of yours, give id and version a text type, and declare at least one column for a field"));
  }

  void idsMoved(TableColumns table, FieldColumn text, FieldColumn added) {
    warn(
        table,
        Warning.of(
                dialect.code("MISMATCH"),
                "column {column} of table {table} is NULL in the rows whose ids have type {type}, because it has type text. Read those ids from the new column {column}",
                text.name(),
                table.name(),
                added.type().word(),
                added.name())
            .risk(Warning.Risk.MISSES_VALUES));
  }

  void storedAsText(TableColumns table, FieldColumn column, ColumnType found) {
    warn(
        table,
        Warning.of(
                dialect.code("MISMATCH"),
                "column {column} of table {table} has type text, but some values have type {type}. The column has them, but queries compare them as text",
                inSentence(column),
                table.name(),
                found.word())
            .advice("{}", retyping(table, column))
            .risk(Warning.Risk.MISSES_VALUES));
  }

  void staysText(TableColumns table, FieldColumn column) {
    warn(
        table,
        Warning.of(
                dialect.code("MISMATCH"),
                "column {column} of table {table} stays text although its first values have another type, because Millrace cannot change it, for example while a view uses it. Queries compare the values as text, and objects are NULL",
                inSentence(column),
                table.name())
            .advice("{}", retyping(table, column))
            .risk(Warning.Risk.MISSES_VALUES));
  }

  /** Quotes a name of several words, so that a reader finds its end. */
  private static String inSentence(FieldColumn column) {
    return column.name().contains(" ") ? '"' + column.name() + '"' : column.name();
  }

  private static Phrase retyping(TableColumns table, FieldColumn column) {
    return ColumnAdvice.phrase(table.namespace(), table.path(column.field()));
  }

  void tooWide(TableColumns table) {
    warn(
        table,
        Warning.of(
                dialect.code("MISMATCH"),
                "the last columns of table {table} are NULL in some rows, because a row has no room for so many values",
                table.name())
            .advice(
                "`_mismatches` lists the fields, and `document` has the values. To make room, set `exclude` for fields that need no column")
            .risk(Warning.Risk.MISSES_VALUES));
  }

  void fieldsWithoutColumns(String message) {
    add(Finding.warning(dialect.code("FIELDS"), message));
  }

  void missing(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        Warning.Risk.EXPOSES,
        "another program dropped or renamed them. A renamed column keeps its old values, also private ones",
        "To have them filled again, restore their names and restart the pipeline. To do without them, list their fields in `exclude`");
  }

  void unused(TableColumns table, List<FieldColumn> columns, boolean hasOnlyCopies) {
    stale(
        table,
        columns,
        hasOnlyCopies ? Warning.Risk.DELETES : Warning.Risk.NONE,
        "they become NULL in each row that changes, because the settings give their fields no columns",
        "Restore the settings, or run ALTER TABLE … DROP COLUMN for each"
            + (hasOnlyCopies
                ? ". With `document: rest`, they have the only copy of their values: a drop needs a new snapshot, and loses the values of deleted documents"
                : ""));
  }

  void flattened(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        Warning.Risk.NONE,
        "they are NULL where the value is an object, because its fields have columns of their own",
        "To store whole objects instead, give their fields the type json in `types`");
  }

  void altered(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        Warning.Risk.NONE,
        "another program changed their types, so the database may round values",
        "If you want these types, do nothing. Otherwise restore them and run `millrace snapshot`");
  }

  void notUpgraded(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        Warning.Risk.NONE,
        "they have other types than `types` asks for",
        "Stop the pipeline and run `millrace tables upgrade`");
  }

  private void stale(
      TableColumns table,
      List<FieldColumn> columns,
      Warning.Risk risk,
      String reason,
      String advice) {
    if (!columns.isEmpty()) {
      warn(
          table,
          Warning.of(
                  dialect.code("COLUMN-STALE"),
                  "columns of table {table} ({column}) can differ from the documents: {}",
                  table.name(),
                  names(columns),
                  reason)
              .advice("{}", advice)
              .risk(risk));
    }
  }

  public void unwritten(String table, List<String> columns) {
    if (!columns.isEmpty()) {
      warn(
          Warning.of(
                  dialect.code("COLUMN-STALE"),
                  "Millrace does not write these columns of table {table}: {column}",
                  table,
                  String.join(", ", columns))
              .advice(
                  "Its record of the table's columns was lost, and they match no field. If you added them, or their fields no longer exist, do nothing. Otherwise use the settings that the table was written with, or drop them"));
    }
  }

  void replaced(TableColumns table, List<FieldColumn> substitutes) {
    if (!substitutes.isEmpty()) {
      warn(
          table,
          Warning.of(
                  dialect.code("COLUMN-STALE"),
                  "table {table} has columns that are NULL or keep old values, because an earlier version of Millrace lost its record of them and added these in their place: {column}",
                  table.name(),
                  names(substitutes))
              .advice(
                  "To use the first ones again, stop the pipeline, drop the added ones, and delete the rows of table {table} from {}. Then start it and run `millrace snapshot`",
                  table.name(),
                  dialect.shown("millrace_columns")));
    }
  }

  void guessed(TableColumns table, FieldColumn column, List<String> possible) {
    warn(
        table,
        Warning.of(
                dialect.code("COLUMN-STALE"),
                "column {column} of table {table} has field {field}, but can have had another meaning, because Millrace's record of the table's columns was lost. The field's name fits these columns: {name}",
                column.name(),
                table.name(),
                table.path(column.field()),
                String.join(", ", possible))
            .advice("To choose another one, set `rename` and run `millrace tables upgrade`"));
  }

  /** Warns of tables that Millrace wrote before its records were lost, and no longer writes. */
  public void abandoned(Collection<String> tables) {
    warn(
        Warning.of(
                dialect.code("COLUMN-STALE"),
                "these tables keep whatever rows they have, also those of deleted documents: {}. Millrace wrote them before its records were lost, and no collection or setting of this pipeline uses them",
                String.join(", ", tables))
            .advice("Drop them, unless another pipeline needs them"));
  }

  /** Warns of a history that the former owner of its collection's table has written. */
  public void unusedHistory(String table) {
    warn(
        Warning.of(
                dialect.code("COLUMN-STALE"),
                "table {table} gets no further states, because this pipeline has taken over its collection without `history`",
                table)
            .advice("To continue the history, set `history: true` for the collection"));
  }

  /** Warns of the columns that the former owner of a table has filled. */
  public void withoutFieldColumns(String table, List<FieldColumn> columns) {
    if (!columns.isEmpty()) {
      warn(
          Warning.of(
                  dialect.code("COLUMN-STALE"),
                  "columns of table {table} ({column}) can differ from the documents, because this pipeline has taken over the table with `columns: none`",
                  table,
                  names(columns))
              .advice("Read the column `document`, and run ALTER TABLE … DROP COLUMN for each"));
    }
  }

  public void unusedChildTable(String table, String path) {
    warn(
        Warning.of(
                dialect.code("COLUMN-STALE"),
                "table {table} keeps old rows, because `child_tables` does not list {field}",
                table,
                path)
            .advice("Restore the setting, or drop the table"));
  }

  void idsDoNotJoin(TableColumns table) {
    warn(TextIds.warning(dialect.code("JOIN"), table));
  }

  void privateValuesInDeletedRows(String table) {
    warn(
        Warning.of(
                dialect.code("PRIVATE-DELETED"),
                "rows of table {table} that were deleted before a field became private still have its value in `document`, because a snapshot cannot read deleted documents",
                table)
            .advice(
                "To remove all deleted rows, run DELETE FROM {table} WHERE deleted_at IS NOT NULL",
                dialect.printedTable(table))
            .risk(Warning.Risk.EXPOSES));
  }

  void privateValuesUnknown(String table, List<FieldColumn> columns, String removal) {
    warn(
        Warning.of(
                dialect.code("PRIVATE-KEPT"),
                "columns of table {table} ({column}) can have clear values in rows that no snapshot writes, because the version of Millrace that created them did not note which fields were private",
                table,
                names(columns))
            .advice(
                "If the fields were private from the start, do nothing. Otherwise run {}",
                dialect.printed(removal))
            .risk(Warning.Risk.EXPOSES));
  }

  void privateRowsUnknown(Namespace namespace, String table, List<String> paths, String condition) {
    warn(
        Warning.of(
                dialect.code("PRIVATE-KEPT"),
                "table {table} can have clear values of {field}, because the version of Millrace that created it did not note which fields were private. This warning appears once",
                table,
                paths)
            .advice(
                "If the fields were private from the start, do nothing. If you made them private later, let a snapshot complete (`millrace snapshot`). If clear values remain, run DELETE FROM {table} WHERE {}",
                dialect.printedTable(table),
                dialect.printed(condition))
            .about(namespace)
            .risk(Warning.Risk.EXPOSES));
  }

  public void historyOfUnknownOwner(Namespace namespace, String history) {
    warn(
        Warning.of(
                dialect.code("HISTORY-OWNER"),
                "collection {collection} continues the history in table {table}, whose older states can belong to another database, because an earlier version of Millrace did not note which collection was dropped",
                namespace,
                history)
            .advice(
                "If they do, stop the pipeline and rename that table: Millrace then begins a new history"));
  }

  void privateValuesInHistory(Namespace namespace, String table, String condition) {
    warn(
        Warning.of(
                dialect.code("PRIVATE-HISTORY"),
                "old states in table {table} can have clear values of fields that became private, because a snapshot replaces only current states",
                table)
            .advice(
                "To remove these states, run DELETE FROM {table} WHERE {}",
                dialect.printedTable(table),
                dialect.printed(condition))
            .about(namespace)
            .risk(Warning.Risk.EXPOSES));
  }

  void privateValuesInKeptRows(String table, String condition, boolean areKeptBySettings) {
    warn(
        Warning.of(
                dialect.code("PRIVATE-KEPT"),
                "the rows of table {table} WHERE {} can have clear values of private fields, because {}",
                table,
                dialect.printed(condition),
                areKeptBySettings
                    ? "the settings keep them and a snapshot cannot read their documents. Update them yourself, or DELETE them with `millrace snapshot --overwrite`"
                    : "the table rejects the new versions of their documents. Run `millrace deadletters list` and remove the cause, or update these rows yourself")
            .risk(Warning.Risk.EXPOSES));
  }

  void privateValuesKept(Namespace namespace, String table) {
    warn(
        Warning.of(
                dialect.code("PRIVATE-KEPT"),
                "table {table} can have clear values of private fields, because no snapshot of {collection} has replaced them",
                table,
                namespace)
            .advice(
                "If a pipeline still writes to the table, let a snapshot complete (`millrace snapshot`). Otherwise run DELETE FROM {table}, and remove its child rows and dead letters too",
                dialect.printedTable(table))
            .risk(Warning.Risk.EXPOSES));
  }

  void historyWithoutImages(Namespace namespace) {
    warn(
        Warning.of(
                dialect.code("HISTORY-IMAGES"),
                "the history of {collection} can lack states and show later ones too early, above all after a stop, because updates arrive without post-images",
                namespace)
            .advice(
                "Run in mongosh: {}. With `snapshot: never`, also set `full_document: post_image_when_available`",
                Mongosh.enablingImages(namespace)));
  }
}
