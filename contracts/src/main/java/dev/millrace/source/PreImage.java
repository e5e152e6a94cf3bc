package dev.millrace.source;

/** Whether events include the pre-image, which is the document before the change. */
public enum PreImage {
  OFF("off"),
  WHEN_AVAILABLE("whenAvailable"),
  /** An event without a pre-image stops the pipeline. */
  REQUIRED("required");

  private final String wireName;

  PreImage(String wireName) {
    this.wireName = wireName;
  }

  /** The value of the option {@code fullDocumentBeforeChange} of {@code $changeStream}. */
  public String wireName() {
    return wireName;
  }
}
