package dev.millrace.connect.record;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;

/**
 * What a converter of the worker takes for text. {@code ByteArrayConverter} writes the bytes that
 * it gets; all others want a string, which costs two conversions.
 */
public enum TextForm {
  STRING,
  BYTES;

  /** That of a connector's keys. */
  public static TextForm ofKeys(Map<String, String> connector) {
    return takenBy(connector.getOrDefault("key.converter", ""));
  }

  /** That of a connector's values. */
  public static TextForm ofValues(Map<String, String> connector) {
    return takenBy(connector.getOrDefault("value.converter", ""));
  }

  /** Workers know converters by their class, also without its package and without "Converter". */
  public static TextForm takenBy(String converter) {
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
