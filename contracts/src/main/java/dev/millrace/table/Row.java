package dev.millrace.table;

import org.jspecify.annotations.Nullable;

/** The final state of one document in a batch, which the target must apply to its row. */
public sealed interface Row {
  /** The row's version, in the format of {@link RowVersion}. */
  String version();

  /**
   * Inserts or replaces the row.
   *
   * @param json the document as JSON in UTF-8; empty if {@link RowFields#document} has it instead
   * @param fields the values for typed columns and child tables, if the table has any
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Put(String version, byte[] json, RowFields fields) implements Row {
    public Put(String version, byte[] json) {
      this(version, json, RowFields.NONE);
    }
  }

  /** The document was deleted. Its row is removed or, with soft deletes, marked as deleted. */
  record Gone(String version) implements Row {}

  /**
   * A rejected document: it cannot be stored as a row, and becomes a dead letter.
   *
   * @param code the {@code MR-} code of the error
   * @param reason the error message
   * @param json the document; null if it could not be converted
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Misfit(String version, String code, String reason, byte @Nullable [] json)
      implements Row {}

  /**
   * A soft delete that carries the document's last state. The target stores that state, and marks
   * the row as deleted.
   *
   * @param fields as in {@link Put}
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Marked(String version, byte[] json, RowFields fields) implements Row {
    public Marked(String version, byte[] json) {
      this(version, json, RowFields.NONE);
    }
  }
}
