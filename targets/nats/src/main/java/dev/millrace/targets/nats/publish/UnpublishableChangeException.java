package dev.millrace.targets.nats.publish;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a change cannot become a message that the stream accepts. The caller writes a dead
 * letter or stops the pipeline.
 */
final class UnpublishableChangeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String code;
  private final String remedy;

  /**
   * @param code the {@code MR-…} error code
   * @param reason continues a sentence about the change, such as "needs a message of … bytes"
   * @param remedy what the user can do; may be empty
   */
  UnpublishableChangeException(
      String code, String reason, String remedy, @Nullable Throwable cause) {
    super(reason, cause);
    this.code = code;
    this.remedy = remedy;
  }

  String code() {
    return code;
  }

  String reason() {
    return String.valueOf(getMessage());
  }

  String remedy() {
    return remedy;
  }
}
