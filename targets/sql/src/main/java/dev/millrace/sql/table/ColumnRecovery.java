package dev.millrace.sql.table;

import dev.millrace.model.Failure;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.UnclaimedColumns;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NewColumns;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out again which column stores which field, after {@code millrace_columns}, which records
 * that, was emptied or lost. A column with values is matched at once, by comparing its values with
 * the JSON in the column {@code document}. A column without values is <i>unclaimed</i>: it belongs
 * to no field. A field that arrives later <i>claims</i> that column if the settings give the
 * field's column the same name.
 *
 * <p>An <i>original</i> column was created together with its table, and so is certainly Millrace's.
 * An <i>appended</i> one was added later, by Millrace or by a user.
 *
 * <p>A collection's table can have <i>child tables</i>, with a row for each element of an array,
 * and a <i>history</i> table, with the earlier states of documents.
 *
 * <p>Every method works inside the open transaction.
 */
final class ColumnRecovery {
  private final String database;
  private final Dialect dialect;
  private final Connection connection;
  private final ColumnWarnings warnings;

  /** Reads and writes the records in {@code millrace_columns}. */
  private final ColumnCatalog catalog;

  private final UnclaimedColumns unclaimed;

  /** Samples rows to find the fields whose values equal a column's values. */
  private final ColumnEvidence evidence;

  /** Whether {@code document} stores only the values that no other column holds. */
  private final boolean storesRest;

  ColumnRecovery(
      Database database, Connection connection, TableOptions config, ColumnWarnings warnings) {
    this.database = database.name();
    this.dialect = database.dialect();
    this.connection = connection;
    this.warnings = warnings;
    this.storesRest = config.columns().storesRest();
    this.catalog = new ColumnCatalog(dialect, connection);
    this.unclaimed = new UnclaimedColumns(dialect, connection);
    this.evidence = new ColumnEvidence(dialect, connection, config);
  }

  /**
   * A column that Millrace may have written.
   *
   * @param types the column types that Millrace stores with this column's SQL type; none if a user
   *     has changed the column to an SQL type that Millrace does not use
   * @param isOriginal whether the column was created with the table: see {@link
   *     ColumnOrder#original}
   */
  private record Candidate(String name, List<ColumnType> types, boolean isOriginal) {
    /** Returns the wanted type if the column can have it, and otherwise the first possible one. */
    ColumnType type(ColumnType wanted) {
      return types.isEmpty() || types.contains(wanted) ? wanted : types.getFirst();
    }
  }

  /**
   * Returns the columns that may be Millrace's. An appended column is left out if it has a default
   * value, or an SQL type that Millrace does not use.
   */
  private List<Candidate> candidates(String table, Map<String, String> sqlTypes)
      throws SQLException {
    ColumnOrder order = ColumnOrder.of(sqlTypes.keySet()).orElse(null);
    if (order == null) {
      return List.of();
    }
    List<String> withDefault =
        order.appended().isEmpty()
            ? List.of()
            : dialect.metadata().columnsWithDefault(connection, table);
    List<Candidate> found = new ArrayList<>();
    sqlTypes.forEach((name, sqlType) -> {
      List<ColumnType> types =
          Stream.of(ColumnType.values())
              .filter(it -> dialect.columnValues().isDeclaredAs(it, sqlType))
              .toList();
      if (order.original().contains(name)
          || (order.appended().contains(name) && !types.isEmpty() && !withDefault.contains(name))) {
        found.add(new Candidate(name, types, order.original().contains(name)));
      }
    });
    return found;
  }

  private List<Candidate> candidates(String table) throws SQLException {
    return candidates(table, dialect.metadata().columnTypes(connection, table));
  }

  private static List<String> names(List<Candidate> columns) {
    return columns.stream().map(Candidate::name).toList();
  }

  /**
   * Marks the candidate columns as unclaimed, unless the table has recorded columns. Call it when a
   * collection is given a table that already exists.
   */
  void adopted(String table) throws SQLException {
    if (catalog.of(table).isEmpty()) {
      unclaimed.add(table, names(candidates(table)));
    }
  }

  /**
   * Matches columns to fields by their values, and records the matches. Returns whether there are
   * any.
   *
   * @param table a table without recorded columns
   * @throws dev.millrace.model.MillraceException if an original column has values but matches no
   *     field, so that it would never be updated again
   */
  boolean recover(TableColumns table, Map<String, String> sqlTypes) throws SQLException {
    List<Candidate> candidates = candidates(table.name(), sqlTypes);
    if (cannotMatchByValues(table)) {
      // Warn that the records are lost, and request a snapshot to fill the columns again. Skip
      // this for a table that has neither rows nor original columns: a user has added its columns,
      // so they never had records.
      if (!candidates.isEmpty()
          && !unclaimed.of(table.name()).containsAll(names(candidates))
          && (candidates.stream().anyMatch(Candidate::isOriginal)
              || TableRows.hasRowWhere(connection, dialect.quoted(table.name()), TableRows.ALL))) {
        unclaimed.add(table.name(), names(candidates));
        warnings.lost(table, "millrace_columns has no record of them");
      }
      return false;
    }
    Map<String, FieldColumn> byField = new LinkedHashMap<>();
    // The columns whose values match no field, each with the fields of the sampled documents.
    Map<Candidate, Map<String, ColumnType>> unmatched = new LinkedHashMap<>();
    List<Candidate> empty = new ArrayList<>();
    for (Candidate candidate : candidates) {
      ColumnEvidence.Found found = evidence.of(table, candidate.name(), candidate.types());
      Optional<FieldColumn> column =
          found.equal().stream()
              .filter(it -> !byField.containsKey(it.field()) && resembles(table, it))
              .min(mostLikelyFirst(table));
      if (column.isPresent()) {
        byField.put(column.get().field(), column.get());
      } else if (found.hasValues()) {
        unmatched.put(candidate, found.fields());
      } else {
        empty.add(candidate);
      }
    }
    for (Map.Entry<Candidate, Map<String, ColumnType>> each : unmatched.entrySet()) {
      if (each.getKey().isOriginal()) {
        FieldColumn column = byName(table, each.getKey(), each.getValue(), byField.keySet());
        byField.put(column.field(), column);
      }
    }
    if (!byField.isEmpty() || candidates.stream().anyMatch(Candidate::isOriginal)) {
      unclaimed.add(table.name(), names(empty));
      warnings.unwritten(
          table.name(), names(unmatched.keySet().stream().filter(it -> !it.isOriginal()).toList()));
    }
    unclaimed.remove(
        table.name(), names(candidates.stream().filter(it -> !empty.contains(it)).toList()));
    record(table, byField.values());
    return !byField.isEmpty();
  }

  /**
   * Whether columns cannot be matched by their values, because {@code document} omits the values
   * that columns hold (the setting {@code document: rest}).
   */
  private boolean cannotMatchByValues(TableColumns table) {
    return storesRest && !table.isChildTable() && !table.rules().history();
  }

  /**
   * Stores the columns in {@code millrace_columns}, and flags those that hold a map: an object that
   * is stored whole because its keys are data, such as user ids.
   */
  private void record(TableColumns table, Collection<FieldColumn> columns) throws SQLException {
    catalog.add(table.name(), List.copyOf(columns), 0);
    for (FieldColumn column : columns) {
      if (column.type() == ColumnType.JSON
          && table.rules().flattens(table.path(column.field()))
          && columns.stream().noneMatch(it -> it.field().startsWith(column.field() + "."))
          && hasObjects(table, column)) {
        catalog.setMap(table.name(), column.field());
      }
    }
  }

  /**
   * Whether the column contains JSON objects. If it does although the settings ask for one column
   * per key, Millrace must have treated the field as a map.
   */
  private boolean hasObjects(TableColumns table, FieldColumn column) throws SQLException {
    String key = table.isChildTable() ? ChildTables.PARENT : "id";
    return new KeyRanges(connection, dialect, table.name(), key)
        .hasRowWhere("CAST(%s AS TEXT) LIKE '{%%'".formatted(dialect.quotedColumn(column.name())));
  }

  /**
   * Whether the column's name fits the field: the settings give the field this name, or the two
   * differ only in case and punctuation.
   */
  private boolean resembles(TableColumns table, FieldColumn column) {
    return isNamedAfterField(table, column)
        || letters(column.name()).equals(letters(column.field()));
  }

  private static String letters(String name) {
    return name.replaceAll("[^\\p{L}\\p{N}]", "").toLowerCase(Locale.ROOT);
  }

  private boolean isNamedAfterField(TableColumns table, FieldColumn column) {
    return new NewColumns(dialect, table.rules(), table.path("")).isAsConfigured(column);
  }

  /**
   * Orders the pairs of field and type that match a column's values, with the most likely first. It
   * prefers, in this order: a field whose configured column has this name; a real field over {@code
   * ID_AS_TEXT}, which stands for the {@code _id} converted to text; a type that agrees with the
   * settings. Among the remaining types, text comes first, because it accepts all values of the
   * other types that share its SQL type.
   */
  private Comparator<FieldColumn> mostLikelyFirst(TableColumns table) {
    return Comparator.comparing((FieldColumn it) -> !isNamedAfterField(table, it))
        .thenComparing(it -> it.field().equals(FieldRules.ID_AS_TEXT))
        .thenComparing(it -> table.rules().type(table.path(it.field()), it.type()) != it.type())
        .thenComparing(FieldColumn::type);
  }

  /**
   * Finds a column's field by name alone. This is for a column whose values are outdated, and so
   * match no field.
   *
   * @param taken the fields that already have a column
   */
  private FieldColumn byName(
      TableColumns table, Candidate column, Map<String, ColumnType> fields, Set<String> taken) {
    return fields.entrySet().stream()
        .filter(it -> !taken.contains(it.getKey()))
        .map(it -> new FieldColumn(it.getKey(), column.name(), column.type(it.getValue())))
        .filter(it -> isNamedAfterField(table, it))
        .map(it -> withConfiguredType(table, it))
        .findFirst()
        .orElseThrow(() ->
            Failure.fatal(
                dialect.code("TABLE"),
                "%1$s: column %2$s of table %3$s would keep its old values, because millrace_columns has lost its record, and no field has a column of this name and type under the settings. Use the settings that the table was written with, drop the column, or run UPDATE %4$s SET %5$s = NULL"
                    .formatted(
                        database,
                        column.name(),
                        table.name(),
                        dialect.printedTable(table.name()),
                        dialect.printed(dialect.quotedColumn(column.name())))));
  }

  /** A column whose SQL type the settings name is declared, and not altered. */
  private static FieldColumn withConfiguredType(TableColumns table, FieldColumn column) {
    return table.rules().sqlTypes().containsKey(table.path(column.field()))
        ? column.asDeclared()
        : column;
  }

  private List<Candidate> unclaimed(String table) throws SQLException {
    List<String> names = unclaimed.of(table);
    return names.isEmpty()
        ? List.of()
        : candidates(table).stream().filter(it -> names.contains(it.name())).toList();
  }

  /**
   * Assigns to each new field an unclaimed column whose name fits the field, if there is one.
   * Records and returns the assigned columns.
   *
   * @param fields in the order in which a new table would get their columns
   */
  List<FieldColumn> claim(TableColumns table, Map<String, ColumnType> fields) throws SQLException {
    if (!table.isEmpty() && catalog.of(table.name()).isEmpty()) {
      // The records were emptied while the table was open. Record the known columns again first.
      // Otherwise the new entries would look like the complete list, and the older columns would
      // never be recovered.
      record(table, table.present());
    }
    List<Candidate> free = new ArrayList<>(unclaimed(table.name()));
    if (free.isEmpty()) {
      return List.of();
    }
    Map<String, List<Candidate>> options = new LinkedHashMap<>();
    fields.forEach((field, type) ->
        options.put(
            field,
            free.stream()
                .filter(it -> it.isOriginal() || it.type(type).accepts(type))
                .filter(it -> isNamedAfterField(table, new FieldColumn(field, it.name(), type)))
                .toList()));
    List<String> order = new ArrayList<>(options.keySet());
    // A field with only one possible column chooses first, so that no other field takes that
    // column.
    order.sort(Comparator.comparing(it -> options.getOrDefault(it, List.of()).size() > 1));
    List<FieldColumn> claimed = new ArrayList<>();
    for (String field : order) {
      ColumnType type =
          table.rules().type(table.path(field), fields.getOrDefault(field, ColumnType.TEXT));
      List<Candidate> choices = new ArrayList<>(options.getOrDefault(field, List.of()));
      choices.retainAll(free);
      List<Candidate> wantedByOthers = new ArrayList<>(choices);
      wantedByOthers.removeIf(
          it -> options.values().stream().filter(other -> other.contains(it)).count() == 1);
      if (wantedByOthers.isEmpty() && choices.stream().noneMatch(Candidate::isOriginal)) {
        // Prefer the later column. If a user's column already had the field's name, Millrace added
        // its own after it, with a suffix.
        choices = choices.reversed();
      }
      Optional<Candidate> chosen =
          choices.stream().min(Comparator.comparing(it -> it.type(type) != type));
      if (chosen.isPresent() && tryClaim(table, chosen.get(), field, type, claimed)) {
        free.remove(chosen.get());
        if (choices.stream().filter(it -> it.type(type) == chosen.get().type(type)).count() > 1
            && !field.equals(FieldRules.ID_AS_TEXT)) {
          warnings.guessed(table, claimed.getLast(), names(choices));
        }
      }
    }
    claimed.replaceAll(it -> withConfiguredType(table, it));
    if (cannotMatchByValues(table) && !table.isEmpty() && !claimed.isEmpty()) {
      // The rows that were written while these columns had no fields still have old values in them.
      warnings.unfilled(table, "millrace_columns had no record of some of its columns");
    }
    return register(table.name(), claimed);
  }

  /**
   * Like {@link #claim}, for a history table. Its columns have the same types and names as those of
   * the collection's table. If a name was already in use, it has a suffix such as {@code _2}.
   */
  List<FieldColumn> claimInHistory(TableColumns history, List<FieldColumn> wanted)
      throws SQLException {
    List<Candidate> free = unclaimed(history.name());
    List<FieldColumn> claimed = new ArrayList<>();
    for (FieldColumn column : wanted) {
      Optional<Candidate> last =
          free.reversed().stream()
              .filter(it -> it.types().contains(column.valueType()))
              .filter(it ->
                  it.name().equals(column.name())
                      || (it.name().replaceFirst("_\\d+$", "").equals(column.name())
                          && wanted.stream().noneMatch(other -> other.name().equals(it.name()))))
              .findFirst();
      if (last.isPresent()) {
        tryClaim(history, last.get(), column.field(), column.valueType(), claimed);
      }
    }
    return register(history.name(), claimed);
  }

  /**
   * Adds the column to {@code claimed} and returns true, unless it is an appended column whose
   * values differ from the field's. Such a column may belong to a user.
   */
  private boolean tryClaim(
      TableColumns table,
      Candidate candidate,
      String field,
      ColumnType type,
      List<FieldColumn> claimed)
      throws SQLException {
    FieldColumn column = new FieldColumn(field, candidate.name(), candidate.type(type));
    if (!candidate.isOriginal() && !cannotMatchByValues(table)) {
      ColumnEvidence.Found found = evidence.of(table, column.name(), List.of(column.type()));
      if (found.hasValues() && !found.equal().contains(column)) {
        return false;
      }
    }
    return claimed.add(column);
  }

  private List<FieldColumn> register(String table, List<FieldColumn> claimed) throws SQLException {
    if (!claimed.isEmpty()) {
      catalog.add(table, claimed, catalog.of(table).size());
      unclaimed.remove(table, claimed.stream().map(FieldColumn::name).toList());
    }
    return claimed;
  }

  /**
   * Warns of the columns that no field has claimed, in this table and its related tables. Call it
   * when a snapshot is complete, because all existing fields have arrived by then. An unclaimed
   * column that was appended counts as a user's column from now on.
   */
  void swept(String table) throws SQLException {
    if (!unclaimed.exists()) {
      return;
    }
    releaseUnclaimed(table);
    for (RelatedTables.Related each : new RelatedTables(dialect, connection).all()) {
      if (!each.table().equals(table) || !dialect.metadata().exists(connection, each.name())) {
        continue;
      }
      if (each.path().equals(RelatedTables.HISTORY)) {
        // A history column stays unclaimed only if the collection's table has an unclaimed column
        // of the same name.
        List<String> left = new ArrayList<>(unclaimed.of(each.name()));
        left.removeAll(unclaimed.of(table));
        unclaimed.remove(each.name(), left);
      } else {
        releaseUnclaimed(each.name());
      }
    }
  }

  /** Warns of the unclaimed columns, and keeps only the original ones available to fields. */
  private void releaseUnclaimed(String table) throws SQLException {
    List<Candidate> left = unclaimed(table);
    warnings.unwritten(table, names(left));
    unclaimed.remove(table, names(left.stream().filter(it -> !it.isOriginal()).toList()));
  }
}
