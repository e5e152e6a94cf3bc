package dev.millrace.writer.storage.internal;

/**
 * A storage in which a setting, such as the schema, can keep the tables of two pipelines apart.
 * Messages advise that setting if both want the same table.
 */
public interface SeparableStorage {
  /** Names the setting for messages, such as "another `sink.schema`". */
  String otherPlace();
}
