package dev.millrace.http;

import static dev.millrace.targets.TargetTraits.Flag.RETYPES_WHILE_RUNNING;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.ColumnType;

/** The advice of a verdict about one column. */
record RetypeAdvice(PipelineHandle pipeline, Namespace collection) {
  private static final String ACCEPT_TEXT =
      " To accept numbers in a text column, give the field the type text in the setting `types`.";

  private static final String KEEP_JSON =
      " To keep JSON, give the field the type json in the setting `types`.";

  /** For a field that lacks values. Only one of the causes is cured by a retype. */
  String forMissing(MissingField field) {
    return field.cause() == MissingField.Cause.OTHER_TYPE
        ? "If the field has a new type, %s. If its types are mixed, add =text or =json to its name."
                .formatted(steps(field.path()))
            + ACCEPT_TEXT
        : ColumnAdvice.phrase(collection, field) + ".";
  }

  String forNeeded(TypeNotice.Needed notice) {
    return "To give the column the type of its values, %s.".formatted(steps(notice.field()))
        + (notice.comparedAs() == ColumnType.JSON ? KEEP_JSON : ACCEPT_TEXT);
  }

  private String steps(String field) {
    boolean needsStop =
        !pipeline.config().target().traits().has(RETYPES_WHILE_RUNNING)
            && pipeline.requestedStop().isEmpty();
    return (needsStop ? "run `millrace stop`, %s and `millrace start`" : "run %s")
        .formatted(ColumnAdvice.retype(collection, field, ""));
  }
}
