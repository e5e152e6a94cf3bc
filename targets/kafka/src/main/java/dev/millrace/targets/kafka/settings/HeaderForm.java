package dev.millrace.targets.kafka.settings;

/** The headers that a record has in addition to {@code version}. */
public enum HeaderForm {
  /** {@code operation} and {@code namespace}. */
  PLAIN,
  /** The attributes of CloudEvents, in its binary mode for Kafka. */
  CLOUDEVENTS
}
