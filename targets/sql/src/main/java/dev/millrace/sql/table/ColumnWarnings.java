package dev.millrace.sql.table;

import dev.millrace.internal.Mongosh;
import dev.millrace.internal.Reason;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.ColumnType;
import dev.millrace.table.MissingValues;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of columns that can give a query a wrong answer. Logs each warning once per start. */
public final class ColumnWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(ColumnWarnings.class);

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
    warn(warning.code(), warning.message());
  }

  private void warn(String code, String message) {
    if (reported.add(Finding.warning(code, message))) {
      LOG.warn("{}: {}: {}", code, database, message);
    }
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
    unfilled(namespace, table, Reason.Kind.OTHER.with(reason));
  }

  private void unfilled(Namespace namespace, String table, Reason reason) throws SQLException {
    warn(
        dialect.code("COLUMN-UNFILLED"),
        "older rows of table %s can lack values until a new snapshot of %s completes, because %s. If `millrace status` shows no such snapshot, run `millrace snapshot`, which also deletes the rows whose documents no longer exist"
            .formatted(table, namespace, reason.encoded()));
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
    String begin =
        "column %s of table %s is NULL in the rows that list its field in `_mismatches`"
            .formatted(inSentence(column), table.name());
    warn(
        dialect.code("MISMATCH"),
        found == column.type()
            ? begin
                + ". "
                + ColumnAdvice.retyping(
                    table.namespace(), MissingValues.ofRightType(table.path(column.field())))
            : "%s: it has type %s, and their values have type %s. `document` has the values. %s"
                .formatted(begin, column.type().word(), found.word(), retyping(table, column)));
  }

  void idsMoved(TableColumns table, FieldColumn text, FieldColumn added) {
    warn(
        dialect.code("MISMATCH"),
        "column %s of table %s is NULL in the rows whose ids have type %s, because it has type text. Read those ids from the new column %s"
            .formatted(text.name(), table.name(), added.type().word(), added.name()));
  }

  void storedAsText(TableColumns table, FieldColumn column, ColumnType found) {
    warn(
        dialect.code("MISMATCH"),
        "column %s of table %s has type text, but some values have type %s. The column has them, but queries compare them as text. %s"
            .formatted(inSentence(column), table.name(), found.word(), retyping(table, column)));
  }

  void staysText(TableColumns table, FieldColumn column) {
    warn(
        dialect.code("MISMATCH"),
        "column %s of table %s stays text although its first values have another type, because Millrace cannot change it, for example while a view uses it. Queries compare the values as text, and objects are NULL. %s"
            .formatted(inSentence(column), table.name(), retyping(table, column)));
  }

  /** Quotes a name of several words. Otherwise its warning would not be grouped with alike ones. */
  private static String inSentence(FieldColumn column) {
    return column.name().contains(" ") ? '"' + column.name() + '"' : column.name();
  }

  private static String retyping(TableColumns table, FieldColumn column) {
    return ColumnAdvice.retyping(table.namespace(), table.path(column.field()));
  }

  void tooWide(TableColumns table) {
    warn(
        dialect.code("MISMATCH"),
        "the last columns of table %s are NULL in some rows, because a row has no room for so many values. `_mismatches` lists the fields, and `document` has the values. To make room, set `exclude` for fields that need no column"
            .formatted(table.name()));
  }

  void fieldsWithoutColumns(String message) {
    warn(dialect.code("FIELDS"), message);
  }

  void missing(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        "another program dropped or renamed them. A renamed column keeps its old values, also private ones. To have them filled again, restore their names and restart the pipeline. To do without them, list their fields in `exclude`");
  }

  void unused(TableColumns table, List<FieldColumn> columns, boolean hasOnlyCopies) {
    stale(
        table,
        columns,
        "they become NULL in each row that changes, because the settings give their fields no columns. Restore the settings, or run ALTER TABLE … DROP COLUMN for each"
            + (hasOnlyCopies
                ? ". With `document: rest`, they have the only copy of their values: a drop needs a new snapshot, and loses the values of deleted documents"
                : ""));
  }

  void flattened(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        "they are NULL where the value is an object, because its fields have columns of their own. To store whole objects instead, give their fields the type json in `types`");
  }

  void altered(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        "another program changed their types, so the database may round or convert values. Restore the types and run `millrace snapshot`");
  }

  void notUpgraded(TableColumns table, List<FieldColumn> columns) {
    stale(
        table,
        columns,
        "they have other types than `types` asks for. Stop the pipeline and run `millrace tables upgrade`");
  }

  private void stale(TableColumns table, List<FieldColumn> columns, String reason) {
    if (!columns.isEmpty()) {
      warn(
          dialect.code("COLUMN-STALE"),
          "columns of table %s (%s) can differ from the documents: %s"
              .formatted(table.name(), names(columns), reason));
    }
  }

  public void unwritten(String table, List<String> columns) {
    if (!columns.isEmpty()) {
      warn(
          dialect.code("COLUMN-STALE"),
          "Millrace does not write these columns of table %s: %s. Its record of the table's columns was lost, and they match no field. If you added them, or their fields no longer exist, do nothing. Otherwise use the settings that the table was written with, or drop them"
              .formatted(table, String.join(", ", columns)));
    }
  }

  void replaced(TableColumns table, List<FieldColumn> substitutes) {
    if (!substitutes.isEmpty()) {
      warn(
          dialect.code("COLUMN-STALE"),
          "table %1$s has columns that are NULL or keep old values, because an earlier version of Millrace lost its record of them and added these in their place: %2$s. To use the first ones again, stop the pipeline, drop the added ones, and delete the rows of table %1$s from millrace_columns. Then start it and run `millrace snapshot`"
              .formatted(table.name(), names(substitutes)));
    }
  }

  void guessed(TableColumns table, FieldColumn column, List<String> possible) {
    warn(
        dialect.code("COLUMN-STALE"),
        "column %s of table %s has field %s, but can have had another meaning, because Millrace's record of the table's columns was lost. The field's name fits these columns: %s. To choose another one, set `rename` and run `millrace tables upgrade`"
            .formatted(
                column.name(),
                table.name(),
                table.path(column.field()),
                String.join(", ", possible)));
  }

  /** Warns of tables that Millrace wrote before its records were lost, and no longer writes. */
  public void abandoned(Collection<String> tables) {
    warn(
        dialect.code("COLUMN-STALE"),
        "these tables keep whatever rows they have, also those of deleted documents: %s. Millrace wrote them before its records were lost, and no collection or setting of this pipeline uses them. Drop them, unless another pipeline needs them"
            .formatted(String.join(", ", tables)));
  }

  void unusedChildTable(String table, String path) {
    warn(
        dialect.code("COLUMN-STALE"),
        "table %s keeps old rows, because `child_tables` does not list %s. Restore the setting, or drop the table"
            .formatted(table, path));
  }

  void idsDoNotJoin(TableColumns table) {
    warn(dialect.code("JOIN"), TextIds.warning(table));
  }

  void privateValuesInDeletedRows(String table) {
    warn(
        dialect.code("PRIVATE-DELETED"),
        "rows of table %s that were deleted before a field became private still have its value in `document`, because a snapshot cannot read deleted documents. To remove all deleted rows, run DELETE FROM %s WHERE deleted_at IS NOT NULL"
            .formatted(table, dialect.quoted(table)));
  }

  void privateValuesUnknown(String table, List<FieldColumn> columns, String removal) {
    warn(
        dialect.code("PRIVATE-KEPT"),
        "columns of table %s (%s) can have clear values in rows that no snapshot writes, because the version of Millrace that created them did not note which fields were private. If the fields were private from the start, do nothing. Otherwise run %s"
            .formatted(table, names(columns), removal));
  }

  void privateRowsUnknown(String table, List<String> paths, String condition) {
    warn(
        dialect.code("PRIVATE-KEPT"),
        "table %s can have clear values of %s, because the version of Millrace that created it did not note which fields were private. This warning appears once. If the fields were private from the start, do nothing. If you made them private later, let a snapshot complete (`millrace snapshot`). If clear values remain, run DELETE FROM %s WHERE %s"
            .formatted(table, paths, dialect.quoted(table), condition));
  }

  public void historyOfUnknownOwner(Namespace namespace, String history) {
    warn(
        dialect.code("HISTORY-OWNER"),
        "collection %s continues the history in table %s, whose older states can belong to another database, because an earlier version of Millrace did not note which collection was dropped. If they do, stop the pipeline and rename that table: Millrace then begins a new history"
            .formatted(namespace, history));
  }

  void privateValuesInHistory(String table, String condition) {
    warn(
        dialect.code("PRIVATE-HISTORY"),
        "old states in table %s can have clear values of fields that became private, because a snapshot replaces only current states. To remove these states, run DELETE FROM %s WHERE %s"
            .formatted(table, dialect.quoted(table), condition));
  }

  void privateValuesInKeptRows(String table, String condition, boolean areKeptBySettings) {
    warn(
        dialect.code("PRIVATE-KEPT"),
        "the rows of table %s WHERE %s can have clear values of private fields, because %s"
            .formatted(
                table,
                condition,
                areKeptBySettings
                    ? "the settings keep them and a snapshot cannot read their documents. Update them yourself, or DELETE them with `millrace snapshot`"
                    : "the table rejects the new versions of their documents. Run `millrace deadletters list` and remove the cause, or update these rows yourself"));
  }

  void privateValuesKept(Namespace namespace, String table) {
    warn(
        dialect.code("PRIVATE-KEPT"),
        "table %s can have clear values of private fields, because no snapshot of %s has replaced them. If a pipeline still writes to the table, let a snapshot complete (`millrace snapshot`). Otherwise run DELETE FROM %s, and remove its child rows and dead letters too"
            .formatted(table, namespace, dialect.quoted(table)));
  }

  void historyWithoutImages(Namespace namespace) {
    warn(
        dialect.code("HISTORY-IMAGES"),
        "the history of %s can lack states and show later ones too early, above all after a stop, because updates arrive without post-images. Run in mongosh: %s. With `snapshot: never`, also set `full_document: post_image_when_available`"
            .formatted(namespace, Mongosh.enablingImages(namespace)));
  }
}
