package dev.millrace.writer.columns;

import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.RowKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Gives new columns their names, and the types that the settings ask for. */
public final class NewColumns {
  /**
   * The maximum length of a column name. SQLite has no such limit of its own, but it limits the
   * length of a statement, and an upsert contains each name three times.
   */
  private static final int MAX_NAME_BYTES = 200;

  /** A name longer than {@code MAX_NAME_BYTES} is cut to this many characters, plus a hash. */
  private static final int SHORTENED_LENGTH = 40;

  private static final int HASH_DIGITS = 8;

  /** The names of Millrace's own columns, including those that a table may get later. */
  private static final Set<String> MILLRACE_COLUMNS =
      Set.of(
          "id", "document", "version", "deleted_at", TableShape.CHANGED_AT, TableShape.MISMATCHES);

  private final ColumnNames names;
  private final FieldRules rules;
  private final String prefix;
  private final NamesakeColumns namesakes;

  /**
   * @param names the target's rules for names. Its {@code fitting} turns any name into an allowed
   *     name
   * @param prefix empty for a collection's table. For a child table, which has one row for each
   *     element of an array, it is the array's path and a dot, such as {@code items.}
   */
  public NewColumns(ColumnNames names, FieldRules rules, String prefix) {
    this(names, rules, prefix, NamesakeColumns.NONE);
  }

  /** As the other constructor, for columns that take the names of their namesakes. */
  public NewColumns(ColumnNames names, FieldRules rules, String prefix, NamesakeColumns namesakes) {
    this.namesakes = namesakes;
    this.names = names;
    this.rules = rules;
    this.prefix = prefix;
  }

  /**
   * Returns a new column with an unused name for each of these fields.
   *
   * @param fields the type that was detected for each field path. A configured type overrides it.
   *     The pseudo-path {@code ID_AS_TEXT} stands for an extra column with the {@code _id} as text
   * @param present the names of the columns that the table has
   */
  public List<FieldColumn> columns(Map<String, ColumnType> fields, Collection<String> present) {
    Set<String> taken = new HashSet<>(MILLRACE_COLUMNS);
    taken.addAll(present);
    List<FieldColumn> columns = new ArrayList<>();
    fields.forEach((field, type) -> {
      String wanted =
          field.equals(FieldRules.ID_AS_TEXT)
              ? nameOfTextId(fields.keySet(), taken)
              : rules.columnName(field, prefix);
      String name =
          namesakes
              .nameOf(field)
              .filter(it -> !isTaken(it, taken))
              .orElseGet(() -> freeName(field, shortened(wanted), avoidedBy(field, taken)));
      taken.add(name);
      columns.add(new FieldColumn(field, name, rules.type(prefix + field, type)));
    });
    return columns;
  }

  /**
   * Returns the columns for these fields, preferring the declared types to those in {@code fields}.
   *
   * @param declared the types that the collection's validator declares for top-level fields
   * @param present the names of the columns that the table has
   */
  public List<FieldColumn> columns(
      Map<String, ColumnType> fields,
      Map<String, ColumnType> declared,
      Collection<String> present) {
    Map<String, ColumnType> types = new LinkedHashMap<>(fields);
    declared.forEach((field, type) -> types.replace(FieldRules.escaped(field), type));
    return columns(types, present);
  }

  /**
   * Whether the column has the name that the settings give its field. The name may also have a
   * suffix that was added to avoid a collision: {@code _}, {@code _text} or a hash. No suffix is
   * accepted if the user has chosen the name with the setting {@code rename}.
   */
  public boolean isAsConfigured(FieldColumn column) {
    boolean isTextId = column.field().equals(FieldRules.ID_AS_TEXT);
    String wanted = shortened(rules.columnName(isTextId ? FieldRules.ID : column.field(), prefix));
    return column.name().equals(names.fitting(wanted))
        || (column.isDeclared() && names.isSameName(column.name(), plainName(column.field())))
        || (!rules.names().containsKey(prefix + column.field())
            && Stream.of(
                    "", isTextId ? "text" : RowKey.sha256(column.field()).substring(0, HASH_DIGITS))
                .anyMatch(suffix -> column.name().equals(names.fitting(wanted + "_" + suffix))));
  }

  /** Returns the name that a field's column gets if no other column has that name. */
  public String plainName(String field) {
    return columns(Map.of(field, ColumnType.TEXT), List.of()).getFirst().name();
  }

  /** Whether Millrace needs this name for a column that stores no field. */
  public static boolean isMillraces(String name) {
    return MILLRACE_COLUMNS.contains(name);
  }

  /**
   * Adds the names that other databases have for their fields, or a query over all of them would
   * mix two fields in one column. A name from the setting {@code rename} is used nevertheless.
   */
  private Set<String> avoidedBy(String field, Set<String> taken) {
    if (namesakes.names().isEmpty() || rules.names().containsKey(prefix + field)) {
      return taken;
    }
    Set<String> all = new HashSet<>(taken);
    all.addAll(namesakes.names());
    return all;
  }

  private boolean isTaken(String name, Set<String> taken) {
    return names.isReservedColumn(name)
        || taken.contains(name)
        || taken.stream().anyMatch(other -> names.isSameName(name, other));
  }

  /**
   * Names the column that stores the {@code _id} as text. It gets the suffix {@code _text} if the
   * plain name is taken, or if the table is also getting a column that stores the {@code _id} with
   * its own type, such as UUID.
   */
  private String nameOfTextId(Set<String> fields, Set<String> taken) {
    String name = rules.columnName(FieldRules.ID, prefix);
    return fields.contains(FieldRules.ID) || isTaken(name, taken) ? name + "_text" : name;
  }

  private String shortened(String name) {
    return names.fitting(name).getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES
        ? name
        : name.substring(0, name.offsetByCodePoints(0, SHORTENED_LENGTH))
            + "_"
            + RowKey.sha256(name).substring(0, HASH_DIGITS);
  }

  private String freeName(String field, String wanted, Set<String> taken) {
    String name = names.fitting(wanted);
    if (isTaken(name, taken) && !wanted.isEmpty()) {
      // Try a name such as id_ first, which is easier to type than a hash.
      name = names.fitting(wanted + "_");
    }
    for (int digits = HASH_DIGITS; isTaken(name, taken); digits++) {
      name = names.fitting(wanted + "_" + RowKey.sha256(field).substring(0, digits));
    }
    return name;
  }
}
