package dev.millrace.table;

import dev.millrace.internal.MissingField;
import dev.millrace.internal.Unlisted;
import dev.millrace.internal.advice.Shell;
import dev.millrace.model.Namespace;

/**
 * Builds the advice for a column whose type does not fit its values.
 *
 * <p>The advice names a command, not a type. A target sees only some values, whereas the command
 * reads every document before it chooses the type.
 */
@Unlisted
public final class ColumnAdvice {
  private ColumnAdvice() {}

  /**
   * Returns the last sentences of a warning, without a full stop.
   *
   * @param field its path, as in {@link FieldRules}
   */
  public static String retyping(Namespace namespace, String field) {
    if (MissingValues.isOfIndex(field)) {
      return "To find these documents, search for the field's name in _millrace.lacks. "
          + remapping(Shell.name(namespace.toString()), field);
    }
    if (MissingValues.hasRightType(field)) {
      return "The type is right, but the database cannot store some values in the column, such as NaN, very distant dates, text with a NUL character, or those of too wide a row. Read them from the row's whole document";
    }
    if (MissingField.decode(field).cause() == MissingField.Cause.UNKNOWN_TYPE) {
      return "`millrace verify` shows whether another type would help";
    }
    return "If the field has a new type, stop the pipeline and run `%s`. It changes the column only if all documents agree on the type. For mixed types, try =text or =json after the field's name"
        .formatted(command(namespace, field));
  }

  private static String remapping(String collection, String field) {
    if (MissingValues.isOfUnmappedIndexField(field)) {
      return "The index cannot map this field: its name is empty or reserved or has a dot, it lies inside a point, or it exceeds a limit. Rename or move it in a view. For more fields, raise index.mapping.total_fields.limit and take a new snapshot";
    }
    return MissingField.decode(field).cause() == MissingField.Cause.KEPT_MAPPING
        ? "Correct them, or define the field in a file and run `millrace rebuild %s --mapping FILE`"
            .formatted(collection)
        : "If the field has a new type, run `millrace rebuild %s`".formatted(collection);
  }

  /** Returns the command that gives a column the type of its values. */
  public static String command(Namespace namespace, String field) {
    String shown = MissingValues.shown(field);
    boolean isNamed = !FieldRules.steps(shown).contains(MissingValues.UNNAMED);
    return command(namespace + "." + (isNamed ? shown : "FIELD"));
  }

  /** Returns the command with this argument, quoted for a shell. */
  public static String command(String argument) {
    return "millrace tables upgrade --retype " + Shell.name(argument);
  }
}
