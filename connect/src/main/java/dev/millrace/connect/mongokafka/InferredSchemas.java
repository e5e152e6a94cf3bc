package dev.millrace.connect.mongokafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Timestamp;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.jspecify.annotations.Nullable;

/**
 * Infers a schema from one document. Fields are sorted by name, with {@code _id} first. Nested
 * structs are named after their field path.
 */
final class InferredSchemas {
  private static final String ID = "_id";
  private static final String ROOT_NAME = "default";

  private InferredSchemas() {}

  static Schema of(BsonDocument document) {
    return struct(ROOT_NAME, document).required().build();
  }

  private static SchemaBuilder struct(String path, BsonDocument document) {
    SchemaBuilder builder = SchemaBuilder.struct().name(path);
    BsonValue id = document.get(ID);
    if (id != null) {
      builder.field(ID, orString(of(ID, id)));
    }
    Map<String, BsonValue> others = new TreeMap<>(document);
    others.remove(ID);
    others.forEach((name, value) ->
        builder.field(
            name, orString(of(path.equals(ROOT_NAME) ? name : path + "_" + name, value))));
    return builder;
  }

  /** Infers a value's schema; null for a BSON null, which is compatible with every type. */
  private static @Nullable Schema of(String path, BsonValue value) {
    return switch (value.getBsonType()) {
      case NULL -> null;
      case BOOLEAN -> Schema.OPTIONAL_BOOLEAN_SCHEMA;
      case INT32 -> Schema.OPTIONAL_INT32_SCHEMA;
      case INT64 -> Schema.OPTIONAL_INT64_SCHEMA;
      case DOUBLE -> Schema.OPTIONAL_FLOAT64_SCHEMA;
      case DECIMAL128 -> decimal(value.asDecimal128().getValue());
      case DATE_TIME, TIMESTAMP -> Timestamp.builder().optional().build();
      case BINARY -> Schema.OPTIONAL_BYTES_SCHEMA;
      case DOCUMENT -> struct(path, value.asDocument()).optional().build();
      case ARRAY -> array(path, value.asArray());
      default -> Schema.OPTIONAL_STRING_SCHEMA;
    };
  }

  private static Schema decimal(Decimal128 value) {
    return Decimal.builder(value.bigDecimalValue().scale()).optional().build();
  }

  private static Schema array(String path, BsonArray array) {
    Schema all = null;
    for (BsonValue value : array) {
      all = merge(all, of(path, value));
    }
    return SchemaBuilder.array(orString(all)).name(path).optional().build();
  }

  private static Schema orString(@Nullable Schema schema) {
    return schema == null ? Schema.OPTIONAL_STRING_SCHEMA : schema;
  }

  /** Merges two schemas. Falls back to string if they are incompatible. */
  private static @Nullable Schema merge(@Nullable Schema one, @Nullable Schema other) {
    if (one == null || other == null || one.equals(other)) {
      return one == null ? other : one;
    }
    if (one.type() != other.type()) {
      return Schema.OPTIONAL_STRING_SCHEMA;
    }
    return switch (one.type()) {
      case ARRAY ->
          SchemaBuilder.array(orString(merge(one.valueSchema(), other.valueSchema())))
              .name(one.name())
              .optional()
              .build();
      case STRUCT -> fields(one, other);
      default -> Schema.OPTIONAL_STRING_SCHEMA;
    };
  }

  private static Schema fields(Schema one, Schema other) {
    Map<String, Schema> all = new TreeMap<>();
    List<Field> fields = new ArrayList<>(one.fields());
    fields.addAll(other.fields());
    for (Field field : fields) {
      all.put(field.name(), orString(merge(all.get(field.name()), field.schema())));
    }
    SchemaBuilder builder = SchemaBuilder.struct().name(one.name()).optional();
    Schema id = all.remove(ID);
    if (id != null) {
      builder.field(ID, id);
    }
    all.forEach(builder::field);
    return builder.build();
  }
}
