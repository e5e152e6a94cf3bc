package dev.millrace.table.internal.rules;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;

/** What happens to the rows of a collection that was dropped, or replaced by a rename. */
public enum DropAction {
  KEEP,
  /** The rows stay, and are marked as deleted. */
  MARK,
  REMOVE;

  /** The rows of a failed {@code $out} are always removed: they were never the user's documents. */
  public static DropAction of(TableOptions options, Namespace dropped) {
    if (PrivateFields.isTemporary(dropped)) {
      return REMOVE;
    }
    if (options.keepOnDrop()) {
      return KEEP;
    }
    return options.softDeletes() ? MARK : REMOVE;
  }

  /** The action for the rows that had the new name. */
  public static DropAction of(TableOptions options, TableStep.Rename rename) {
    return rename.keepsRows() ? KEEP : of(options, rename.to());
  }
}
