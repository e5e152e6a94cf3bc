package dev.millrace.connect.heartbeat;

import dev.millrace.connect.record.TextForm;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.jspecify.annotations.Nullable;

/** What a converter gets as the key or value of a heartbeat. Some accept only one type. */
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
   * @param converter its class, or the short name that workers know it by
   */
  static ConverterInput of(String converter) {
    return switch (converter.replaceAll("^.*\\.|Converter$", "")) {
      case "Boolean" -> BOOLEAN;
      case "Short" -> SHORT;
      case "Integer" -> INTEGER;
      case "Long" -> LONG;
      case "Float" -> FLOAT;
      case "Double" -> DOUBLE;
      default -> TextForm.takenBy(converter) == TextForm.BYTES ? BYTES : ANY;
    };
  }

  /** The text if the type can hold it. No one needs to read a heartbeat, so zero will do too. */
  SchemaAndValue holding(String text) {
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
    return this == ANY || (schema != null && schema.type() == holding("").schema().type());
  }
}
