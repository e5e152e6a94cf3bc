package dev.millrace.targets.postgres.rows;

import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The objects and arrays that a row has twice: in {@code document}, and in a column of their own.
 * Parsing JSON is most of the server's work. So an upsert sends them only in the document, and the
 * server copies them from its parsed form. Immutable.
 */
final class NestedValues {
  /** Takes the place of such a value in its parameter. No JSON is empty. */
  private static final byte[] IN_DOCUMENT = {};

  /** A top-level name that needs no escape in a path, in JSON or in SQL, in any encoding. */
  private static final Pattern SIMPLE_NAME = Pattern.compile("[\\w -]+");

  private final List<FieldColumn> fields;

  /** The indexes of the {@code fields} whose values the server can copy. */
  private final int[] copied;

  NestedValues(TableShape shape) {
    this.fields = shape.fields().orElse(List.of());
    boolean isParsed = shape.columns().documentType().equals("jsonb") && !shape.storesRest();
    this.copied =
        IntStream.range(0, isParsed ? fields.size() : 0)
            .filter(it -> canBeCopied(fields.get(it)))
            .toArray();
  }

  private static boolean canBeCopied(FieldColumn column) {
    return column.type() == ColumnType.JSON
        && column.userType() == null
        && SIMPLE_NAME.matcher(column.field()).matches();
  }

  /** Adds the columns for the fields, after {@code document}. */
  void addColumnsTo(ArrayRows rows) {
    for (int i = 0, next = 0; i < fields.size(); i++) {
      if (next < copied.length && copied[next] == i) {
        rows.addPartOfDocument(fields.get(i));
        next++;
      } else {
        rows.addField(fields.get(i));
      }
    }
  }

  /** Removes the nested values of a row whose cells were cut from its {@code document}. */
  FieldValues.Fitted leftOut(FieldValues.Fitted row) {
    if (copied.length == 0) {
      return row;
    }
    @Nullable Object[] sent = row.stored().clone();
    for (int column : copied) {
      if (sent[column] instanceof byte[] json && (json[0] == '{' || json[0] == '[')) {
        sent[column] = IN_DOCUMENT;
      }
    }
    return new FieldValues.Fitted(sent, row.mismatches(), row.causes());
  }
}
