package dev.millrace.migrations;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.ObjectId;

/** The kinds of values between which fields migrate: one for each type of column. */
enum Kind {
  NUMBER,
  TEXT,
  OBJECT_ID,
  BOOLEAN,
  DATE,
  UUID,
  BINARY,
  OBJECT;

  private static final List<Kind> ALL = List.of(values());
  private static final DateTimeFormatter SQL_TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS").withZone(ZoneOffset.UTC);

  /** The name of the field that begins with this kind. */
  String field() {
    return "f" + ALL.indexOf(this);
  }

  Kind plus(int steps) {
    return ALL.get((ALL.indexOf(this) + steps) % ALL.size());
  }

  /** Numbers have up to three digits, so that their order as text is wrong. */
  BsonValue value(Random random) {
    int n = random.nextInt(300);
    return switch (this) {
      case NUMBER -> n % 5 == 0 ? new BsonDouble(n + 0.25) : new BsonInt32(n - 20);
      case TEXT -> new BsonString("code%03d".formatted(n));
      case OBJECT_ID -> new BsonObjectId(new ObjectId("%08x%016x".formatted(n * 7919, n)));
      case BOOLEAN -> BsonBoolean.valueOf(n % 3 == 0);
      case DATE -> new BsonDateTime(1_700_000_000_123L + n * 100_000_000L);
      case UUID -> new BsonBinary(new java.util.UUID(n * 0x9E3779B97F4A7C15L, n));
      case BINARY -> new BsonBinary(ByteBuffer.allocate(4).putInt(n * 0x9E3779B9).array());
      case OBJECT -> new BsonDocument("code", new BsonString("c" + n));
    };
  }

  /** The condition with which a user finds a value of this kind. */
  String equalsSql(String column, BsonValue value, Database.Product product) {
    boolean isPostgres = product == Database.Product.POSTGRES;
    return switch (this) {
      case NUMBER -> column + " = " + value.asNumber().doubleValue();
      case TEXT -> "%s = '%s'".formatted(column, value.asString().getValue());
      case OBJECT_ID -> "%s = '%s'".formatted(column, value.asObjectId().getValue());
      case BOOLEAN -> column + " = " + value.asBoolean().getValue();
      case DATE ->
          (isPostgres ? "%s = TIMESTAMPTZ '%sZ'" : "%s = '%s'")
              .formatted(
                  column, SQL_TIME.format(Instant.ofEpochMilli(value.asDateTime().getValue())));
      case UUID -> "%s = '%s'".formatted(column, value.asBinary().asUuid());
      case BINARY ->
          (isPostgres ? "%s = decode('%s', 'hex')" : "%s = x'%s'")
              .formatted(column, HexFormat.of().formatHex(value.asBinary().getData()));
      case OBJECT ->
          "%s ->> 'code' = '%s'".formatted(column, value.asDocument().getString("code").getValue());
    };
  }
}
