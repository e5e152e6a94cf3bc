package dev.millrace.targets.opensearch.mapping;

import dev.millrace.targets.opensearch.client.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Chooses the definitions of the fields that a survey has found, and a mapping lacks. */
public final class MappingPlan {
  /** An object that keeps getting keys must not use up the fields of the whole index. */
  private static final int MAX_FIELDS_OF_OBJECT = 300;

  /** A map gets its keywords from at most half of the room above this many fields. */
  private static final int RESERVED_FIELDS = 600;

  private final Mapping mapping;
  private final Options options;
  private int room;

  /**
   * The types that an index may get.
   *
   * @param replacesMonstache whether the application's queries were written for the mapping that a
   *     server guesses from JSON, in which each text has {@code NAME.keyword}
   * @param mapType empty if the server has none
   * @param vectorType empty if the server has none
   * @param hasGeoIndex tests a field's path, and may ask MongoDB
   * @param onLatitudeFirst gets the name of each new field whose points MongoDB reads differently
   */
  public record Options(
      boolean isNative,
      boolean replacesMonstache,
      Optional<FieldType> mapType,
      Optional<VectorType> vectorType,
      Predicate<String> hasGeoIndex,
      Consumer<String> onLatitudeFirst) {}

  private MappingPlan(Mapping mapping, Options options) {
    this.mapping = mapping;
    this.options = options;
    this.room = mapping.room;
  }

  /** Returns the {@code properties} to add. */
  public static ObjectNode newFields(Mapping mapping, FieldSurvey documents, Options options) {
    MappingPlan plan = new MappingPlan(mapping, options);
    ObjectNode properties = Json.of("{}");
    FieldSurvey id = documents.inner.get("_id");
    Field own = mapping.root.inner.get(StoredDocument.OWN);
    if (id != null && own != null) {
      List<String> path = List.of(StoredDocument.OWN, StoredDocument.ID);
      plan.define(own.inner.get(StoredDocument.ID), id, path, Field.NewFields.MILLRACE, false)
          .ifPresent(it ->
              properties.set(
                  StoredDocument.OWN, Json.of("{'properties': {%s: %s}}", StoredDocument.ID, it)));
    }
    return properties.setAll(plan.inside(mapping.root, documents, List.of(), false));
  }

  /** Whether the object can get a field with this path. */
  static boolean mayAdd(Mapping mapping, Field object, List<String> path) {
    String name = path.getLast();
    return mapping.room > 1
        && path.size() < mapping.maxDepth
        && name.indexOf('.') < 0
        && Mapping.isValid(name, path.size() == 1)
        && (path.size() == 1 || object.inner.size() < MAX_FIELDS_OF_OBJECT);
  }

  /** If there is no room for all fields, the most frequent get it. */
  private ObjectNode inside(Field object, FieldSurvey survey, List<String> outer, boolean isInMap) {
    ObjectNode properties = Json.of("{}");
    Map<String, FieldSurvey> fields =
        mapping.readsDotsAsSteps ? survey.innerWithDotsAsSteps() : survey.inner;
    fields.entrySet().stream()
        .sorted(Comparator.comparingInt(it -> -it.getValue().count()))
        .forEach(it -> {
          List<String> path = Stream.concat(outer.stream(), Stream.of(it.getKey())).toList();
          Field known = object.inner.get(it.getKey());
          if (known == null
              ? mayAdd(mapping, object, path)
              : Mapping.isValid(it.getKey(), outer.isEmpty())) {
            define(
                    known,
                    it.getValue(),
                    path,
                    StoredDocument.newFields(object, path),
                    isInMap || (!outer.isEmpty() && survey.isMap()))
                .ifPresent(definition -> properties.set(it.getKey(), definition));
          }
        });
    return properties;
  }

  private Optional<ObjectNode> define(
      @Nullable Field known,
      FieldSurvey survey,
      List<String> path,
      Field.NewFields rule,
      boolean isInMap) {
    if (known != null) {
      return Optional.of(known)
          .filter(Field::isObject)
          .map(it -> inside(it, survey, path, isInMap))
          .filter(it -> !it.isEmpty())
          .map(it -> Json.of("{'type': %s, 'properties': %s}", known.type, it));
    }
    FieldType type = survey.type().orElse(null);
    if (type == FieldType.DATE && !mapping.detectsDates && !survey.mayBeBsonDate()) {
      type = FieldType.TEXT;
    }
    if (type == null
        || room <= 1
        || rule == Field.NewFields.USER
        || (rule == Field.NewFields.MILLRACE_OR_SERVER && hasTemplate(type, path))) {
      return Optional.empty();
    }
    Optional<ObjectNode> leaf = pointOrVector(survey, path);
    if (leaf.isEmpty() && type != FieldType.OBJECT) {
      // Text in a map is a keyword, whether the map is one field or many.
      FieldType chosen = isInMap && type == FieldType.TEXT ? FieldType.KEYWORD : type;
      boolean isShort = options.isNative() && chosen == FieldType.TEXT && survey.isProse();
      leaf = Optional.of(chosen.definition(isShort, isQueriedAsText(chosen, survey)));
    }
    room -= 1 + leaf.map(it -> it.path("fields").size()).orElse(0);
    if (leaf.isPresent()) {
      return leaf;
    }
    if (survey.isMap() && !needsFieldForEachKey(survey) && options.mapType().isPresent()) {
      // OpenSearch adds two hidden fields.
      room -= 2;
      return options.mapType().filter(any -> room >= 0).map(FieldType::definition);
    }
    // An empty object may turn out to be a map, so it waits for its first key if it can.
    ObjectNode properties = inside(new Field(type.definition(), rule), survey, path, isInMap);
    return properties.isEmpty() && rule == Field.NewFields.MILLRACE && survey.inner.isEmpty()
        ? Optional.empty()
        : Optional.of(type.definition().set("properties", properties));
  }

  private boolean isQueriedAsText(FieldType type, FieldSurvey survey) {
    if (!options.replacesMonstache()) {
      return survey.mayBeText() && type != FieldType.BINARY;
    }
    // A server takes ObjectIds, UUIDs and Base64 for text, and dates too if it detects none.
    return type != FieldType.DATE || survey.mayBeText() || !mapping.detectsDates;
  }

  /**
   * A map's single field has no {@code KEY.keyword}, and compares numbers as text. But a key with
   * its keyword costs two fields, and maps must leave the index's other fields room.
   */
  private boolean needsFieldForEachKey(FieldSurvey map) {
    return map.hasNumbersUnderFixedKeys()
        || (options.replacesMonstache() && map.hasFixedKeys((room - RESERVED_FIELDS) / 4));
  }

  private Optional<ObjectNode> pointOrVector(FieldSurvey survey, List<String> path) {
    if (!options.isNative()) {
      return Optional.empty();
    }
    if (survey.shapes.arePoints(mapping.convertsPoints)
        && options.hasGeoIndex().test(String.join(".", path))) {
      if (survey.shapes.hasLatitudeFirst()) {
        options.onLatitudeFirst().accept(Mapping.shown(path));
      }
      return Optional.of(FieldType.POINT.definition());
    }
    return survey
        .shapes
        .dimensions()
        .map(length ->
            options
                .vectorType()
                .map(it -> it.definition(length))
                .orElseGet(FieldType.DOUBLE::definition));
  }

  private boolean hasTemplate(FieldType type, List<String> path) {
    return switch (type) {
      case OBJECT -> mapping.hasTemplateFor(path, "object");
      case DOUBLE, LONG ->
          mapping.hasTemplateFor(path, "long") || mapping.hasTemplateFor(path, "double");
      case DATE -> mapping.hasTemplateFor(path, "date");
      case BOOLEAN -> mapping.hasTemplateFor(path, "boolean");
      default -> mapping.hasTemplateFor(path, "string");
    };
  }
}
