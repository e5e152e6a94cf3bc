package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.bson.BsonArray;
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

  /**
   * Binary data sorts by length, subtype and bytes, so only UUIDs lie between two UUIDs. The
   * example is the last document, because a migration or an expiry usually reaches that one last.
   */
  private static final BsonDocument GROUP =
      BsonDocument.parse(
          """
          {$group: {_id: {$cond: [
            {$and: [{$gte: ['$v', {$uuid: '00000000-0000-0000-0000-000000000000'}]},
                    {$lte: ['$v', {$uuid: 'ffffffff-ffff-ffff-ffff-ffffffffffff'}]}]},
            'uuid',
            {$type: '$v'}]},
            example: {$last: '$_id'}}}
          """);

  /**
   * See {@link dev.millrace.table.DeclaredTypes#typesOf}. Returns each type with the id of a
   * document that has it.
   *
   * @param earlier the last result for this field. If it has several types, and its documents still
   *     have these, it is returned again, and no other document is read
   * @throws MongoException if the server refuses the query, or exceeds its time limit
   */
  public Map<ColumnType, BsonValue> of(
      String array, String field, Map<ColumnType, BsonValue> earlier) {
    if (earlier.size() > 1) {
      BsonDocument ids = new BsonDocument("$in", new BsonArray(List.copyOf(earlier.values())));
      if (among(new BsonDocument("_id", ids), array, field).keySet().equals(earlier.keySet())) {
        return earlier;
      }
    }
    return among(new BsonDocument(), array, field);
  }

  private Map<ColumnType, BsonValue> among(BsonDocument documents, String array, String field) {
    List<BsonDocument> stages = new ArrayList<>();
    stages.add(new BsonDocument("$match", documents));
    stages.add(new BsonDocument("$match", filter));
    if (array.isEmpty()) {
      stages.add(selecting("$$ROOT", field));
    } else {
      stages.add(selecting("$$ROOT", array));
      stages.add(BsonDocument.parse("{$unwind: '$v'}"));
      stages.add(
          BsonDocument.parse(
              "{$replaceWith: {_id: '$_id', v: {$cond: [{$eq: [{$type: '$v'}, 'object']}, '$v', {%s: '$v'}]}}}"
                  .formatted(Item.VALUE)));
      stages.add(selecting("$v", field));
    }
    stages.add(GROUP);
    Map<ColumnType, BsonValue> examples = new EnumMap<>(ColumnType.class);
    client
        .getDatabase(collection.database())
        .withTimeout(LIMIT_MINUTES, TimeUnit.MINUTES)
        .getCollection(collection.collection(), BsonDocument.class)
        .aggregate(stages)
        .forEach(group ->
            typesIn(group).forEach(it -> examples.put(it, group.get("example", BsonNull.VALUE))));
    return examples;
  }

  /** Unlike a dotted path, $getField accepts any name, and does not look into arrays. */
  private static BsonDocument selecting(String from, String path) {
    BsonValue value = new BsonString(from);
    for (String name : FieldRules.steps(path)) {
      BsonDocument inside = BsonDocument.parse("{$cond: [{$eq: [{$type: '$$o'}, 'object']}]}");
      inside.getArray("$cond").addAll(List.of(fieldOfObject(name), BsonNull.VALUE));
      value =
          new BsonDocument(
              "$let", new BsonDocument("vars", new BsonDocument("o", value)).append("in", inside));
    }
    return new BsonDocument(
        "$replaceWith", new BsonDocument("_id", new BsonString("$_id")).append("v", value));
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
