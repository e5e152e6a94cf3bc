package dev.millrace.writer.columns;

import java.util.List;
import java.util.Optional;

/**
 * Describes the columns of a target table, for the code that writes its rows. The column {@code
 * document} holds a MongoDB document as JSON.
 *
 * @param columns which of Millrace's own optional columns, such as {@code version}, the table has
 * @param softDeletes whether rows are marked in {@code deleted_at} instead of deleted
 * @param fields the field columns; an empty {@code Optional} if the table stores documents only as
 *     JSON. If present, the table also has the columns {@value #CHANGED_AT} and {@value
 *     #MISMATCHES}
 * @param waiting the field columns that could not be added to the table yet, for example because it
 *     was locked
 * @param storesRest whether the column {@code document} may hold only the rest of a document,
 *     without the values that are in the field columns
 */
public record TableShape(
    String name,
    OptionalColumns columns,
    boolean softDeletes,
    Optional<List<FieldColumn>> fields,
    List<FieldColumn> waiting,
    boolean storesRest) {
  /** The name of the column with the time of the document's last change. */
  public static final String CHANGED_AT = "changed_at";

  /** The name of the column that lists the fields whose values do not fit their columns. */
  public static final String MISMATCHES = "_mismatches";

  /** Describes a table whose column {@code document} always holds the whole document. */
  public TableShape(
      String name,
      OptionalColumns columns,
      boolean softDeletes,
      Optional<List<FieldColumn>> fields) {
    this(name, columns, softDeletes, fields, List.of(), false);
  }

  /** Returns a new converter from a document's field values to this table's column values. */
  public FieldValues newValues(ColumnStorage storage) {
    return new FieldValues(storage, fields.orElse(List.of()), waiting);
  }
}
