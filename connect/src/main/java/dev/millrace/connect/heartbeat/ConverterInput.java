package dev.millrace.connect.heartbeat;

import dev.millrace.connect.record.TextForm;
import java.util.Optional;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** The type of a heartbeat's key or value. Some converters accept only one type. */
enum ConverterInput {
  ANY,
  BYTES,
  BOOLEAN,
  SHORT,
  INTEGER,
  LONG,
  FLOAT,
  DOUBLE;

  /**
   * @param converter the converter's class name or alias
   */
  static ConverterInput of(String converter) {
    return switch (converter.replaceAll("^.*\\.|Converter$", "")) {
      case "Boolean" -> BOOLEAN;
      case "Short" -> SHORT;
      case "Integer" -> INTEGER;
      case "Long" -> LONG;
      case "Float" -> FLOAT;
      case "Double" -> DOUBLE;
      default -> TextForm.acceptedBy(converter) == TextForm.BYTES ? BYTES : ANY;
    };
  }

  /**
   * As {@link #of}, for heartbeats that should be structs. Debezium's converters for bytes accept a
   * struct if they have a delegate.
   *
   * @param key the setting that names the converter
   */
  static ConverterInput forStructs(WorkerSettings settings, String key) {
    String converter = settings.text(key);
    if (converter.matches("io\\.debezium\\.converters\\.(BinaryData|ByteArray)Converter")) {
      return settings.text(key + ".delegate.converter.type").isEmpty() ? BYTES : ANY;
    }
    return of(converter);
  }

  /** Returns the struct if there is one and the converter accepts it, and otherwise the text. */
  SchemaAndValue wrap(Optional<Struct> struct, String text) {
    return struct
        .filter(any -> this == ANY)
        .map(it -> new SchemaAndValue(it.schema(), it))
        .orElseGet(() -> wrap(text));
  }

  /**
   * Returns the text, or zero if the type cannot hold text. A heartbeat's content does not matter.
   */
  SchemaAndValue wrap(String text) {
    return switch (this) {
      case ANY -> new SchemaAndValue(Schema.STRING_SCHEMA, text);
      case BYTES -> new SchemaAndValue(Schema.BYTES_SCHEMA, TextForm.BYTES.of(text));
      case BOOLEAN -> new SchemaAndValue(Schema.BOOLEAN_SCHEMA, false);
      case SHORT -> new SchemaAndValue(Schema.INT16_SCHEMA, (short) 0);
      case INTEGER -> new SchemaAndValue(Schema.INT32_SCHEMA, 0);
      case LONG -> new SchemaAndValue(Schema.INT64_SCHEMA, 0L);
      case FLOAT -> new SchemaAndValue(Schema.FLOAT32_SCHEMA, 0f);
      case DOUBLE -> new SchemaAndValue(Schema.FLOAT64_SCHEMA, 0d);
    };
  }

  boolean accepts(@Nullable Schema schema) {
    return this == ANY || (schema != null && schema.type() == wrap("").schema().type());
  }
}
