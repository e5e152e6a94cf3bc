package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Finds the BSON types of one field in all documents of a collection.
 *
 * @param filter the pipeline's filter
 */
public record TypeSearch(MongoClient client, Namespace collection, BsonDocument filter) {
  private static final long LIMIT_MINUTES = 30;

  /** Binary data sorts by length, subtype and bytes, so only UUIDs lie between two UUIDs. */
  private static final BsonDocument GROUP =
      BsonDocument.parse(
          """
          {$group: {_id: {$cond: [
            {$and: [{$gte: ['$v', {$uuid: '00000000-0000-0000-0000-000000000000'}]},
                    {$lte: ['$v', {$uuid: 'ffffffff-ffff-ffff-ffff-ffffffffffff'}]}]},
            'uuid',
            {$type: '$v'}]}}}
          """);

  /**
   * See {@link dev.millrace.table.DeclaredTypes#typesOf}.
   *
   * @throws MongoException if the server refuses the query, or exceeds its time limit
   */
  public Set<ColumnType> of(String array, String field) {
    List<BsonDocument> stages = new ArrayList<>(List.of(new BsonDocument("$match", filter)));
    if (!array.isEmpty()) {
      stages.add(selecting(array));
      stages.add(BsonDocument.parse("{$unwind: '$v'}"));
      stages.add(
          BsonDocument.parse(
              "{$replaceWith: {$cond: [{$eq: [{$type: '$v'}, 'object']}, '$v', {%s: '$v'}]}}"
                  .formatted(Item.VALUE)));
    }
    stages.add(selecting(field));
    stages.add(GROUP);
    Set<ColumnType> types = EnumSet.noneOf(ColumnType.class);
    client
        .getDatabase(collection.database())
        .withTimeout(LIMIT_MINUTES, TimeUnit.MINUTES)
        .getCollection(collection.collection(), BsonDocument.class)
        .aggregate(stages)
        .forEach(group -> types.addAll(typesIn(group)));
    return types;
  }

  /** Unlike a dotted path, $getField accepts any name, and does not look into arrays. */
  private static BsonDocument selecting(String path) {
    BsonValue value = new BsonString("$$ROOT");
    for (String name : FieldRules.steps(path)) {
      BsonDocument inside = BsonDocument.parse("{$cond: [{$eq: [{$type: '$$o'}, 'object']}]}");
      inside.getArray("$cond").addAll(List.of(fieldOfObject(name), BsonNull.VALUE));
      value =
          new BsonDocument(
              "$let", new BsonDocument("vars", new BsonDocument("o", value)).append("in", inside));
    }
    return new BsonDocument("$replaceWith", new BsonDocument("v", value));
  }

  private static BsonDocument fieldOfObject(String name) {
    return new BsonDocument(
        "$getField",
        new BsonDocument("field", new BsonDocument("$literal", new BsonString(name)))
            .append("input", new BsonString("$$o")));
  }

  private static List<ColumnType> typesIn(BsonDocument group) {
    return switch (group.getString("_id").getValue()) {
      case "missing", "null", "undefined" -> List.of();
      case "int", "long", "double", "decimal" -> List.of(ColumnType.NUMBER);
      case "string", "symbol", "javascript" -> List.of(ColumnType.TEXT);
      case "bool" -> List.of(ColumnType.BOOLEAN);
      case "date" -> List.of(ColumnType.TIMESTAMP);
      case "objectId" -> List.of(ColumnType.OBJECT_ID);
      case "uuid" -> List.of(ColumnType.UUID);
      case "binData" -> List.of(ColumnType.BINARY);
      default -> List.of(ColumnType.JSON);
    };
  }
}
