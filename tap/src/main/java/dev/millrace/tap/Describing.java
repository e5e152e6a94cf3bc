package dev.millrace.tap;

/** Which streams get a schema with all their fields: the setting {@code describe_all_fields}. */
public enum Describing {
  /** The setting is true. A field that has several types at its first read becomes text. */
  ALWAYS,
  /** The setting is false. */
  NEVER,
  /**
   * The default with a connection string: those that {@link SchemaChoice} finds to be new. A field
   * gets the type of most of its values.
   */
  NEW_STREAMS,
  /** The default with {@code host}: none, because such a config can come from tap-mongodb. */
  AS_TAP_MONGODB;

  boolean listsFields() {
    return this == ALWAYS || this == NEW_STREAMS;
  }
}
