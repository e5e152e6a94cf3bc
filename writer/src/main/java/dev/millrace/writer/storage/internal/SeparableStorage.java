package dev.millrace.writer.storage.internal;

/** A storage with a setting that gives a pipeline tables of its own. */
public interface SeparableStorage {
  /** Names the setting for messages, such as "another `sink.schema`". */
  String otherPlace();
}
