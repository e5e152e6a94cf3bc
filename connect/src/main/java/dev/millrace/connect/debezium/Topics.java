package dev.millrace.connect.debezium;

import dev.millrace.model.Namespace;

/**
 * Which topic a collection's records go to, and how their schemas are named.
 *
 * @param avroNames whether schemas have names that Avro allows
 */
record Topics(String prefix, String delimiter, boolean avroNames) {
  /** Kafka's limit for the length of a topic name. */
  private static final int MAX_LENGTH = 249;

  String of(Namespace namespace) {
    String name = withValidCharacters(namespace);
    return name.length() > MAX_LENGTH ? name.substring(0, MAX_LENGTH) : name;
  }

  private String withValidCharacters(Namespace namespace) {
    return String.join(delimiter, prefix, namespace.database(), namespace.collection())
        .replaceAll("[^a-zA-Z0-9._-]", "_");
  }

  String schemaName(String topic) {
    if (!avroNames) {
      return topic;
    }
    String valid = topic.replaceAll("[^a-zA-Z0-9._]", "_");
    return Character.isDigit(valid.charAt(0)) ? "_" + valid : valid;
  }
}
