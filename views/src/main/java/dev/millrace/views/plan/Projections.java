package dev.millrace.views.plan;

import dev.millrace.source.Subset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Reads the stages that add, keep or remove fields. */
final class Projections {
  private Projections() {}

  static Stage set(BsonDocument fields) {
    return new Stage.Assignment(flattened(fields), true);
  }

  static Stage unset(BsonValue fields) {
    List<BsonValue> names = fields.isArray() ? fields.asArray() : List.of(fields);
    return new Stage.Removal(
        names.stream().map(it -> FieldPath.of(it.asString().getValue())).toList());
  }

  static Stage project(BsonDocument projection) {
    Map<FieldPath, BsonValue> fields = flattened(projection);
    List<FieldPath> removed =
        fields.entrySet().stream()
            .filter(it -> isFlag(it.getValue()) && !Subset.isTrue(it.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    // Only _id may be removed by a projection that lists the fields to keep.
    if (!removed.isEmpty() && (!removed.equals(List.of(FieldPath.ID)) || fields.size() == 1)) {
      return new Stage.Removal(removed);
    }
    if (fields.keySet().stream().noneMatch(FieldPath.ID::overlaps)) {
      fields.put(FieldPath.ID, BsonBoolean.TRUE);
    }
    removed.forEach(fields::remove);
    fields.replaceAll((field, value) -> isFlag(value) ? new BsonString("$" + field) : value);
    return new Stage.Assignment(fields, false);
  }

  private static boolean isFlag(BsonValue value) {
    return value.isBoolean() || value.isNumber();
  }

  /** Turns {@code {a: {b: 1}}} into {@code {"a.b": 1}}, which means the same. */
  private static Map<FieldPath, BsonValue> flattened(BsonDocument fields) {
    Map<FieldPath, BsonValue> flat = new LinkedHashMap<>();
    fields.forEach((name, value) -> {
      FieldPath field = FieldPath.of(name);
      if (value instanceof BsonDocument nested
          && !nested.isEmpty()
          && !nested.getFirstKey().startsWith("$")) {
        flattened(nested).forEach((inner, it) -> flat.put(field.then(inner), it));
      } else {
        flat.put(field, value);
      }
    });
    return flat;
  }
}
