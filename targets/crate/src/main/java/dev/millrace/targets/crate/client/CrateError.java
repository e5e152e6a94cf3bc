package dev.millrace.targets.crate.client;

/**
 * CrateDB's error for a statement, or for one row of a bulk request.
 *
 * @param code its error code
 */
public record CrateError(int code, String message) {
  /**
   * CrateDB reports a reason only for the first ten rows of a bulk request that a shard rejects.
   */
  public static final int MAX_ROW_REASONS = 10;

  static final int NO_REASON = 0;
  static final int DUPLICATE_KEY = 4091;
  static final int VERSION_CONFLICT = 4092;
  static final int DOCUMENT_MISSING = 40411;

  private static final int MAX_MESSAGE_CHARS = 300;

  /** The server's exception: a message has the form {@code Name[text]}. */
  String exception() {
    return message.substring(0, Math.max(0, message.indexOf('[')));
  }

  boolean isBlock() {
    return exception().equals("ClusterBlockException");
  }

  /** Whether the table is blocked for writes. CrateDB 5.7 shows that only in the message. */
  boolean isTableBlock() {
    return code == 5000 && isBlock() && message.contains("FORBIDDEN");
  }

  /** Whether the row was inserted, changed or deleted since it was read. */
  public boolean isConflict() {
    return code == DUPLICATE_KEY || code == VERSION_CONFLICT || code == DOCUMENT_MISSING;
  }

  public boolean hasNoReason() {
    return code == NO_REASON;
  }

  /** Whether the statement names a schema, table or column that the node does not know. */
  public boolean isOfUnknownName() {
    return code == 4041 || code == 4043 || code == 4045;
  }

  /** Returns the code and a shortened message, because CrateDB may quote the whole request. */
  public String summary() {
    String text =
        message.length() <= MAX_MESSAGE_CHARS
            ? message
            : message.substring(0, MAX_MESSAGE_CHARS) + "…";
    return "%d: %s".formatted(code, text);
  }
}
