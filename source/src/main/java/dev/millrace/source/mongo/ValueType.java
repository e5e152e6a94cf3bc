package dev.millrace.source.mongo;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonType;
import org.bson.BsonValue;

/** BSON types that a query compares with each other. Values of two such groups never match. */
enum ValueType {
  TEXT("text", "put the value in quotes"),
  NUMBER("a number", "write a number without quotes, such as 1000 or 2.5"),
  BOOLEAN("a Boolean", "write true or false without quotes (yes, no, on and off are text)"),
  DATE("a date", "write {$date: \"YYYY-MM-DDThh:mm:ssZ\"}"),
  OBJECT_ID("an ObjectId", "write {$oid: \"…\"}"),
  BINARY("binary data", "write {$uuid: \"…\"} or {$binary: {base64: \"…\", subType: \"00\"}}"),
  TIMESTAMP("a timestamp", "write {$timestamp: {t: SECONDS, i: 1}}"),
  DOCUMENT("a document", "compare one of its fields, with a path such as address.city"),
  ARRAY("an array", "write {$in: […]} or {$nin: […]} for one of several values");

  final String noun;
  final String howToWrite;

  ValueType(String noun, String howToWrite) {
    this.noun = noun;
    this.howToWrite = howToWrite;
  }

  /** Empty for a null, a MinKey and other values that are meant for fields of any type. */
  static Optional<ValueType> of(BsonValue value) {
    return Stream.of(values()).filter(it -> it.members().contains(value.getBsonType())).findFirst();
  }

  /** A query for documents that have one of the types at the path, or in an array there. */
  static BsonDocument query(String path, List<ValueType> types) {
    BsonArray codes = new BsonArray();
    types.forEach(type -> type.members().forEach(it -> codes.add(new BsonInt32(it.getValue()))));
    return new BsonDocument(path, new BsonDocument("$type", codes));
  }

  private List<BsonType> members() {
    return switch (this) {
      case TEXT -> List.of(BsonType.STRING, BsonType.SYMBOL, BsonType.REGULAR_EXPRESSION);
      case NUMBER -> List.of(BsonType.INT32, BsonType.INT64, BsonType.DOUBLE, BsonType.DECIMAL128);
      case BOOLEAN -> List.of(BsonType.BOOLEAN);
      case DATE -> List.of(BsonType.DATE_TIME);
      case OBJECT_ID -> List.of(BsonType.OBJECT_ID);
      case BINARY -> List.of(BsonType.BINARY);
      case TIMESTAMP -> List.of(BsonType.TIMESTAMP);
      case DOCUMENT -> List.of(BsonType.DOCUMENT);
      case ARRAY -> List.of(BsonType.ARRAY);
    };
  }
}
