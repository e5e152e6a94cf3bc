package dev.millrace.connect.record;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;

/**
 * The type in which the worker's converter accepts text. {@code ByteArrayConverter} writes bytes
 * unchanged. All others require a string, so the UTF-8 bytes are decoded here and encoded again by
 * the converter.
 */
public enum TextForm {
  STRING,
  BYTES;

  /** Returns the type for the connector's key converter. */
  public static TextForm ofKeys(Map<String, String> connector) {
    return acceptedBy(connector.getOrDefault("key.converter", ""));
  }

  /** Returns the type for the connector's value converter. */
  public static TextForm ofValues(Map<String, String> connector) {
    return acceptedBy(connector.getOrDefault("value.converter", ""));
  }

  /**
   * Returns the type that a converter accepts. {@code converter} is its class name, or an alias
   * without the package or the suffix "Converter".
   */
  public static TextForm acceptedBy(String converter) {
    return converter.strip().matches(".*ByteArray(Converter)?") ? BYTES : STRING;
  }

  public Schema schema() {
    return this == BYTES ? Schema.BYTES_SCHEMA : Schema.STRING_SCHEMA;
  }

  public Object of(byte[] utf8) {
    return this == BYTES ? utf8 : new String(utf8, StandardCharsets.UTF_8);
  }

  public Object of(String text) {
    return this == BYTES ? text.getBytes(StandardCharsets.UTF_8) : text;
  }
}
