package dev.millrace.table.internal.rules;

import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import java.util.Collection;
import java.util.Map;

/** Decides on the names of a pipeline that has {@link TableName#UNDECIDED}. */
public final class DefaultNames {
  /** Compares a table's name with the one that a target derives from a template. */
  @FunctionalInterface
  public interface Naming {
    boolean gives(TableName template, Namespace collection, String table);
  }

  private DefaultNames() {}

  /**
   * Returns names with the database, unless the pipeline's collections have tables with other
   * names. Queries use those, and one pipeline should not mix two kinds of names.
   *
   * @param tables the existing tables, each with its collection
   */
  public static TableName given(Collection<Map.Entry<Namespace, String>> tables, Naming naming) {
    return tables.isEmpty()
            || (anyHas(TableName.WITH_DATABASE, tables, naming)
                && !anyHas(TableName.OF_COLLECTION, tables, naming))
        ? TableName.WITH_DATABASE
        : TableName.OF_COLLECTION;
  }

  private static boolean anyHas(
      TableName template, Collection<Map.Entry<Namespace, String>> tables, Naming naming) {
    return tables.stream().anyMatch(it -> naming.gives(template, it.getKey(), it.getValue()));
  }
}
