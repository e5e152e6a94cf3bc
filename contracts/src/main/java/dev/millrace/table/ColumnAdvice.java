package dev.millrace.table;

import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Phrase;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;

/**
 * Builds the advice for a column whose type does not fit its values.
 *
 * <p>The advice names a command, not a type. A target sees only some values, whereas the command
 * reads every document before it chooses the type.
 */
public final class ColumnAdvice {
  private static final String RETYPE = "millrace tables upgrade --retype";
  private static final String SEARCH =
      "To find these documents, search for the field's name in _millrace.lacks";

  private ColumnAdvice() {}

  /**
   * Returns the last sentences of a warning, without a full stop.
   *
   * @param field its path, as in {@link FieldRules}
   */
  public static Phrase phrase(Namespace namespace, String field) {
    return phrase(namespace, MissingField.of(field));
  }

  /** Returns the advice for the cause of the missing values. */
  public static Phrase phrase(Namespace namespace, MissingField field) {
    String collection = Shell.name(namespace.toString());
    return switch (field.cause()) {
      case OTHER_TYPE ->
          Phrase.of(
              "If the field has a new type, run {}. It changes the column only if all documents agree on the type. For mixed types, try =text or =json after the field's name",
              retype(namespace, field.path(), ""));
      case UNKNOWN_TYPE -> Phrase.of("`millrace verify` shows whether another type would help");
      case NOT_CONVERTIBLE ->
          Phrase.of(
              "Millrace cannot convert these values to the type that you gave the column. Correct the documents. Or change the column's type, and run `millrace snapshot {collection}`",
              collection);
      case RIGHT_TYPE ->
          Phrase.of(
              "The type is right, but the database cannot store some values in the column, such as NaN, very distant dates, text with a NUL character, or those of too wide a row. Read them from the row's whole document");
      case ROUNDED ->
          Phrase.of(
              "The column stores doubles, which keep about 15 digits. The row's document has the exact numbers. To accept that, give the field the type number in `types`. To store all digits as text, run {}",
              retype(namespace, field.path(), "=text"));
      case MAPPING ->
          Phrase.of(
              "{}. If the field has a new type, run `millrace rebuild {collection}`",
              SEARCH,
              collection);
      case KEPT_MAPPING ->
          Phrase.of(
              "{}. Correct them, or define the field in a new file mapping.json and run `millrace rebuild {collection} --mapping mapping.json`",
              SEARCH,
              collection);
      case UNMAPPED ->
          Phrase.of(
              "{}. The index cannot map this field: its name is empty or reserved or has a dot, it lies inside a point, or it exceeds a limit. Rename or move it in a view. For more fields, raise index.mapping.total_fields.limit and take a new snapshot",
              SEARCH);
    };
  }

  /** Returns the command that gives a column the type of its values, quoted for a shell. */
  public static String command(String argument) {
    return RETYPE + " " + Shell.name(argument);
  }

  /**
   * Returns that command for a field, in backticks. It does not show a name that looks like data.
   *
   * @param type empty, or an equals sign and a type
   */
  public static Phrase retype(Namespace namespace, String field, String type) {
    String shown = MissingValues.shown(field);
    return Phrase.of(
        "`{} {name}{}`{}",
        RETYPE,
        Shell.name(namespace + "." + shown),
        type,
        FieldRules.steps(shown).contains(MissingValues.UNNAMED)
            ? " (replace * with the field's name)"
            : "");
  }
}
