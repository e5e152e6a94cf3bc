package dev.millrace.connect.changeover;

import org.apache.kafka.common.config.ConfigException;

/** An error of a configuration, with the key under which Kafka Connect's validation shows it. */
public final class InvalidKeyException extends ConfigException {
  private static final long serialVersionUID = 1L;

  private final String key;

  public InvalidKeyException(String key, String message) {
    super(message);
    this.key = key;
  }

  String key() {
    return key;
  }
}
