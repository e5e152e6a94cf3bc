package dev.millrace.targets.kafka.settings;

/** The content of a record's value. */
public enum ValueForm {
  /** The change event, with the document in it. */
  EVENT,
  /** The document alone, so that a compacted topic is a table. */
  DOCUMENT
}
