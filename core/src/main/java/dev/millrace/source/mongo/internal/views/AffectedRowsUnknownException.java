package dev.millrace.source.mongo.internal.views;

/**
 * The rows that a change affects cannot be found, so all rows must be read. The message continues
 * "…, because", and quotes no value. It is empty if there is nothing to report.
 */
final class AffectedRowsUnknownException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  AffectedRowsUnknownException(String reason) {
    super(reason);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
