package dev.millrace.views.query;

/**
 * The rows that a change affects cannot be found, so all rows must be read. The message continues
 * "…, because", and quotes no value. It is empty if there is nothing to report.
 */
public final class AffectedRowsUnknownException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public AffectedRowsUnknownException(String reason) {
    super(reason);
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
