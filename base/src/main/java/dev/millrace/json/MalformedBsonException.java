package dev.millrace.json;

/**
 * The bytes are not valid BSON. For example, a length exceeds its document, a string lacks its
 * terminator, or a type is unknown. A retry cannot help, so the document should become a dead
 * letter.
 */
public final class MalformedBsonException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isOfFailedRow;

  MalformedBsonException(String what, int offset) {
    this("Malformed BSON at byte " + offset + ": " + what, false);
  }

  private MalformedBsonException(String message, boolean isOfFailedRow) {
    super(message);
    this.isOfFailedRow = isOfFailedRow;
  }

  static MalformedBsonException ofFailedRow() {
    return new MalformedBsonException(FailedRow.REASON, true);
  }

  /** The code of the document's dead letter. */
  public String code() {
    return isOfFailedRow ? FailedRow.CODE : "MR-SINK-MALFORMED";
  }

  /** What is wrong, as it continues "the document is …". */
  public String reason() {
    return (isOfFailedRow ? "" : "not valid BSON: ") + getMessage();
  }
}
