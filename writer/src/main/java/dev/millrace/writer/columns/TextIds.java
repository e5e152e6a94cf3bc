package dev.millrace.writer.columns;

import dev.millrace.internal.log.Warning;
import dev.millrace.source.internal.views.NumberedId;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.bson.BsonString;

/**
 * Decides whether a table needs an extra column with the {@code _id} as unquoted text ({@link
 * FieldRules#ID_AS_TEXT}).
 *
 * <p>The key column {@code id} holds ids of all BSON types as text, and must keep the types apart.
 * So it stores the string {@code "7"} with its quotes, unlike the number 7, and it stores dates and
 * binary values as Extended JSON. A column of another table that refers to the document holds the
 * <em>plain value</em>, without quotes or JSON. A join of that column with {@code id} therefore
 * misses such rows.
 */
public final class TextIds {
  /** The plan that adds only the column with the {@code _id} as text. */
  public static final ColumnPlan COLUMN =
      new ColumnPlan(Map.of(FieldRules.ID_AS_TEXT, ColumnType.TEXT), Set.of(), Map.of(), Set.of());

  private static final String QUOTE_PREFIX = "\"";
  private static final String BINARY_PREFIX = "{\"$binary\"";
  private static final String DATE_PREFIX = "{\"$date\"";

  private TextIds() {}

  /**
   * Whether a new table needs the extra text column, given the types of its documents' ids. If all
   * ids have the same type, such as UUID, the table gets an {@code _id} column of that type
   * instead. Ids that are strings always need the text column.
   */
  static boolean areNeededFor(Set<ColumnType> types) {
    return types.contains(ColumnType.TEXT)
        || (types.size() > 1
            && (types.contains(ColumnType.UUID) || types.contains(ColumnType.TIMESTAMP)));
  }

  /**
   * Whether an existing table needs the extra text column, because no column has the plain value of
   * one of these ids.
   *
   * @param ids values of the column {@code id}
   */
  public static boolean areNeededFor(TableColumns table, Collection<String> ids) {
    for (String prefix : unjoinable(table)) {
      for (String id : ids) {
        if (id.startsWith(prefix)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the prefixes of the values of {@code id} that a join would miss, because no other
   * column has their plain value. Each prefix ends with a double quote. To find such ids with a
   * range query, use the prefix as the lower bound. For the upper bound, replace its last quote by
   * {@code #}, the next character in ASCII.
   */
  public static List<String> unjoinable(TableColumns table) {
    // Report nothing if the extra column exists, or if the settings give _id no column.
    if (table.column(FieldRules.ID_AS_TEXT).isPresent()
        || !table.rules().hasColumn(FieldRules.ID)) {
      return List.of();
    }
    // A typed _id column already has the plain values of the ids of its own type.
    return switch (table.column(FieldRules.ID).map(FieldColumn::type).orElse(ColumnType.TEXT)) {
      case UUID, BINARY -> List.of(QUOTE_PREFIX, DATE_PREFIX);
      case TIMESTAMP -> List.of(QUOTE_PREFIX, BINARY_PREFIX);
      case TEXT, OBJECT_ID -> List.of(QUOTE_PREFIX);
      case NUMBER, BOOLEAN, JSON -> List.of(QUOTE_PREFIX, BINARY_PREFIX, DATE_PREFIX);
    };
  }

  public static String warning(TableColumns table) {
    return warning("JOIN", table).message().toString();
  }

  public static Warning warning(String code, TableColumns table) {
    return Warning.of(
            code,
            "a join with column id of table {table} misses some rows, because id has their `_id` in quotes or as JSON",
            table.name())
        .advice(
            "Run `millrace snapshot` for {collection}: it adds column {} to join by",
            table.namespace(),
            table.column(FieldRules.ID).isPresent() ? "_id_text" : "_id")
        .about(table.namespace());
  }

  /**
   * Whether text ids and ObjectIds must be stored in a typed column for {@code _id}, or be listed
   * as its mismatches. That is so if it is the first column. A column for {@code _id} in another
   * place was added for later ids of a new type, and the older rows know nothing of it. In a table
   * with a column for the ids as text, that one is responsible.
   */
  public static boolean belongInFirstColumn(List<FieldColumn> columns) {
    if (columns.isEmpty() || !columns.getFirst().field().equals(FieldRules.ID)) {
      return false;
    }
    return isText(columns.getFirst().type())
        || columns.stream().noneMatch(it -> it.field().equals(FieldRules.ID_AS_TEXT));
  }

  /**
   * Whether an id is text or an ObjectId from MongoDB. The numbered ids of a view's rows are made
   * by Millrace, so they are no reason to change a column's type.
   */
  public static boolean isTextOfSource(Cell id) {
    return isText(id.type())
        && NumberedId.of(new BsonString(String.valueOf(id.value()))).number() == 1;
  }

  private static boolean isText(ColumnType type) {
    return type == ColumnType.TEXT || type == ColumnType.OBJECT_ID;
  }
}
