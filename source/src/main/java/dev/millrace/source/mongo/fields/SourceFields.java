package dev.millrace.source.mongo.fields;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.internal.fields.NamedField.Use;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Lists the fields that private rules, projections and filters name. */
public final class SourceFields {
  private SourceFields() {}

  /**
   * Returns the source's fields, except those that the user has confirmed, and these of the target.
   */
  public static List<NamedField> with(List<NamedField> ofTarget, MongoSourceOptions options) {
    List<NamedField> fields = new ArrayList<>(ofTarget);
    for (PrivateFields.Field rule : options.privateFields().fields()) {
      fields.add(
          new NamedField(
              "source.private",
              rule.names().stream().filter(it -> !it.equals("*")).toList(),
              Use.PRIVATE,
              it -> options.privateFields().of(it, options.scope().isDeployment()).contains(rule)));
    }
    for (Part part : parts(options.subset(), "source.projection", Subset::projection)) {
      part.value()
          .forEach((path, flag) ->
              fields.add(part.field(path, Subset.isTrue(flag) ? Use.INCLUDED : Use.EXCLUDED)));
    }
    for (Part part : parts(options.subset(), "source.filter", Subset::filter)) {
      inQuery("", part.value()).distinct().forEach(it -> fields.add(part.field(it, Use.FILTER)));
    }
    fields.removeIf(it ->
        it.use().hides() && options.privateFields().isMeantAsWritten(String.join(".", it.path())));
    return fields;
  }

  /** A filter or a projection, with all collections that have or inherit it. */
  private record Part(String setting, BsonDocument value, Predicate<Namespace> appliesTo) {
    NamedField field(String path, Use use) {
      return new NamedField(setting, List.of(path.split("\\.", -1)), use, appliesTo);
    }
  }

  private static List<Part> parts(Subset all, String setting, Function<Subset, BsonDocument> part) {
    return Stream.concat(Stream.of(all), all.rules().stream().map(Subset.Rule::subset))
        .map(part)
        .distinct()
        .map(value ->
            new Part(
                value.equals(part.apply(all)) ? setting : "source.per_collection",
                value,
                it -> value.equals(part.apply(all.of(it)))))
        .toList();
  }

  private static Stream<String> inQuery(String prefix, BsonValue query) {
    return switch (query) {
      case BsonArray parts -> parts.stream().flatMap(it -> inQuery(prefix, it));
      case BsonDocument parts ->
          parts.entrySet().stream().flatMap(it -> inCondition(prefix, it.getKey(), it.getValue()));
      default -> Stream.empty();
    };
  }

  private static Stream<String> inCondition(String prefix, String key, BsonValue operand) {
    if (!key.startsWith("$")) {
      List<String> inner = inQuery(prefix + key + ".", operand).toList();
      return inner.isEmpty() ? Stream.of(prefix + key) : inner.stream();
    }
    return switch (key) {
      case "$and", "$or", "$nor", "$not", "$elemMatch", "$all" -> inQuery(prefix, operand);
      case "$expr" -> inExpression(operand);
      default -> Stream.empty();
    };
  }

  private static Stream<String> inExpression(BsonValue expression) {
    return switch (expression) {
      case BsonString text ->
          Stream.of(text.getValue().replace("$$CURRENT.", "$"))
              .filter(it -> it.startsWith("$") && !it.startsWith("$$"))
              .map(it -> it.substring(1));
      case BsonArray operands -> operands.stream().flatMap(SourceFields::inExpression);
      case BsonDocument operator when !operator.containsKey("$literal") ->
          operator.values().stream().flatMap(SourceFields::inExpression);
      default -> Stream.empty();
    };
  }
}
