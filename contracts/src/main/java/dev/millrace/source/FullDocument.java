package dev.millrace.source;

/** Where the document of an update comes from. */
public enum FullDocument {
  /**
   * The current document, looked up when the event is read. There is none if it was deleted since.
   */
  LOOKUP("updateLookup"),
  /** The stored post-image; an event without one stops the pipeline. */
  POST_IMAGE("required"),
  /** The stored post-image if there is one, and otherwise as {@link #LOOKUP}. */
  POST_IMAGE_WHEN_AVAILABLE("whenAvailable"),
  /** No document: an update has only its changed fields. */
  DELTA("default");

  private final String wireName;

  FullDocument(String wireName) {
    this.wireName = wireName;
  }

  /** The value of the option {@code fullDocument} of {@code $changeStream}. */
  public String wireName() {
    return wireName;
  }
}
