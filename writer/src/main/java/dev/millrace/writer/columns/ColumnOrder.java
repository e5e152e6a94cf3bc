package dev.millrace.writer.columns;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Infers from the order of a table's columns what kind of table it is, and which columns Millrace
 * created. This is needed when Millrace's own list of columns is lost. The order is reliable,
 * because neither PostgreSQL nor SQLite can insert a column between others, and a dump and restore
 * keeps the order.
 *
 * @param original the columns that store document fields and were part of Millrace's {@code CREATE
 *     TABLE}
 * @param appended the columns that Millrace or a user has added later
 */
public record ColumnOrder(Kind kind, List<String> original, List<String> appended) {
  /**
   * What the rows are: a collection's documents, the elements of an array ({@code CHILD}), or the
   * states that documents have had over time ({@code HISTORY}).
   */
  public enum Kind {
    COLLECTION,
    CHILD,
    HISTORY
  }

  /**
   * Classifies a table by its column names, which must be in the table's order. Returns empty
   * unless this is a table in which Millrace stores fields in columns of their own.
   *
   * <p>Each such table has the column {@code _mismatches}, which lists a row's fields whose values
   * did not fit their columns. The columns before and after {@code _mismatches} show the table's
   * kind.
   */
  public static Optional<ColumnOrder> of(Collection<String> columns) {
    // Ignore deleted_at. It is added when the user turns soft deletes on, so it can be at any
    // position.
    List<String> names = columns.stream().filter(it -> !it.equals("deleted_at")).toList();
    int mismatchesIndex = names.indexOf(TableShape.MISMATCHES);
    if (mismatchesIndex < 2) {
      return Optional.empty();
    }
    List<String> before = names.subList(0, mismatchesIndex);
    List<String> after = names.subList(mismatchesIndex + 1, names.size());
    if (before.equals(List.of("id", "document")) && startsWith(after, "valid_from", "valid_to")) {
      return Optional.of(new ColumnOrder(Kind.HISTORY, List.of(), after.subList(2, after.size())));
    }
    if (startsWith(before, "parent_id", "position")) {
      return Optional.of(new ColumnOrder(Kind.CHILD, before.subList(2, mismatchesIndex), after));
    }
    if (!before.containsAll(List.of("id", "document", TableShape.CHANGED_AT))) {
      return Optional.empty();
    }
    return Optional.of(
        new ColumnOrder(
            Kind.COLLECTION,
            isMillraces(names) ? before.subList(1, mismatchesIndex - 2) : List.of(),
            after.stream().filter(it -> !it.equals("version")).toList()));
  }

  /**
   * Whether these are the columns of a collection's table as Millrace creates it for fields: id,
   * the fields, document, changed_at, _mismatches, version, and any that were added later.
   */
  public static boolean isMillraces(Collection<String> columns) {
    List<String> names = columns.stream().filter(it -> !it.equals("deleted_at")).toList();
    return startsWith(names, "id")
        && Collections.indexOfSubList(
                names, List.of("document", TableShape.CHANGED_AT, TableShape.MISMATCHES, "version"))
            > 0;
  }

  private static boolean startsWith(List<String> names, String... first) {
    return names.size() >= first.length && names.subList(0, first.length).equals(List.of(first));
  }
}
