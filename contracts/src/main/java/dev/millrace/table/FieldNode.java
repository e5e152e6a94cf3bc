package dev.millrace.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A field in a collection's documents, with the result of applying the column rules to it.
 * Immutable.
 */
final class FieldNode {
  private final FieldRules rules;
  private final @Nullable FieldNode parent;
  private final byte[] nameUtf8;

  /** The path from the root of the document. */
  private final String fullPath;

  private final boolean isExcluded;
  private final boolean isIncluded;

  /** The nesting level within its table; 1 for a top-level field. */
  private final int depth;

  /**
   * The path within its table: from the document's root or, in a child table, from the array
   * element.
   */
  final String path;

  /** Whether the rules allow a column for the field. For objects, see also {@code isFlattened}. */
  final boolean isColumn;

  /** See {@link FieldRules#isBesideId}. */
  final boolean isBesideId;

  /** Whether the fields of an object have columns instead of the object. */
  final boolean isFlattened;

  /**
   * Whether to descend into the object: it is flattened or the id, or a rule names a field inside
   * it.
   */
  final boolean isOpened;

  /** Whether its elements are rows of a child table. */
  final boolean isChildTable;

  /** Creates the root, which stands for the whole document. */
  FieldNode(FieldRules rules) {
    this.rules = rules;
    this.parent = null;
    this.nameUtf8 = new byte[0];
    this.fullPath = "";
    this.path = "";
    this.depth = 0;
    this.isExcluded = false;
    this.isIncluded = rules.include().isEmpty();
    this.isColumn = false;
    this.isBesideId = false;
    this.isFlattened = true;
    this.isOpened = true;
    this.isChildTable = false;
  }

  /**
   * @param nameUtf8 the name in UTF-8
   */
  FieldNode(FieldNode parent, byte[] nameUtf8, String name) {
    this.rules = parent.rules;
    this.parent = parent;
    this.nameUtf8 = nameUtf8;
    String step = FieldRules.escaped(name);
    this.fullPath = parent.parent == null ? step : parent.fullPath + "." + step;
    boolean isTop = parent.parent == null || parent.isChildTable;
    this.path = isTop ? step : parent.path + "." + step;
    this.depth = isTop ? 1 : parent.depth + 1;
    this.isExcluded = parent.isExcluded || rules.exclude().contains(fullPath);
    this.isIncluded =
        parent.isIncluded
            || parent.isChildTable
            || fullPath.equals(FieldRules.ID)
            || rules.include().contains(fullPath);
    this.isChildTable = !isExcluded && rules.childTables().contains(fullPath);
    boolean staysJson =
        rules.types().get(fullPath) == ColumnType.JSON || !(isTop || parent.isFlattened);
    this.isFlattened =
        (depth <= rules.flatten() && !staysJson)
            || (fullPath.equals(FieldRules.ID) && !rules.key().isEmpty());
    this.isOpened =
        !isExcluded
            && (isFlattened || fullPath.equals(FieldRules.ID) || rules.isAnyNamedIn(fullPath));
    boolean isAllowed = !isExcluded && !isChildTable && isIncluded;
    boolean isConfigured = isTop || parent.isFlattened || rules.isNamed(fullPath);
    this.isBesideId = isAllowed && !isConfigured && parent.isTop(FieldRules.ID);
    this.isColumn = isBesideId || (isAllowed && isConfigured);
  }

  boolean keepsHistory() {
    return rules.history();
  }

  boolean is(FieldNode parent, byte[] bson, int from, int end) {
    return this.parent == parent && Arrays.equals(nameUtf8, 0, nameUtf8.length, bson, from, end);
  }

  /** Whether this is the document's top-level field with this name. */
  boolean isTop(String name) {
    return parent != null && parent.parent == null && path.equals(name);
  }
}
