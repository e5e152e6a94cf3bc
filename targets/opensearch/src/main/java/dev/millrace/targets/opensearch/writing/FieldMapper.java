package dev.millrace.targets.opensearch.writing;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.MissingValues;
import dev.millrace.table.Row;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.index.Index;
import dev.millrace.targets.opensearch.index.Indexes;
import dev.millrace.targets.opensearch.index.NativeIds;
import dev.millrace.targets.opensearch.mapping.FieldSurvey;
import dev.millrace.targets.opensearch.mapping.FieldType;
import dev.millrace.targets.opensearch.mapping.MappingPlan;
import dev.millrace.targets.opensearch.mapping.Value;
import dev.millrace.targets.opensearch.mapping.VectorType;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds new fields to the mapping of one index, and does without the types that its server lacks.
 */
final class FieldMapper {
  private final Indexes indexes;
  private final DeclaredTypes source;
  private final boolean replacesMonstache;
  private boolean hasSampled;
  private boolean hasMapType = true;
  private boolean hasVectorType = true;

  FieldMapper(Indexes indexes, DeclaredTypes source, boolean replacesMonstache) {
    this.indexes = indexes;
    this.source = source;
    this.replacesMonstache = replacesMonstache;
  }

  /**
   * Maps the fields of these rows and, the first time, those of a sample.
   *
   * @param choosesIds whether to choose the ids of a native index too, from the same documents
   * @return whether the index has changed
   */
  boolean add(Index index, Namespace collection, Map<String, Row> rows, boolean choosesIds) {
    List<RawValue> sample = hasSampled ? List.of() : source.sample(collection);
    hasSampled = true;
    if (choosesIds) {
      Set<String> keys = new HashSet<>(NativeIds.keysOf(sample));
      keys.addAll(rows.keySet());
      indexes.noteIds(index, NativeIds.chosenFor(keys));
    }
    FieldSurvey survey = new FieldSurvey();
    sample.forEach(survey::addSample);
    for (Row row : rows.values()) {
      if (row instanceof Row.Put put) {
        survey.add(Value.parse(put.json()));
      }
    }
    return addFields(index, collection, survey) || choosesIds;
  }

  private boolean addFields(Index index, Namespace collection, FieldSurvey survey) {
    ObjectNode fields = MappingPlan.newFields(index.mapping(), survey, options(index, collection));
    if (fields.isEmpty()) {
      return false;
    }
    Optional<String> refusal =
        indexes.putMapping(index.name(), Json.of("{'properties': %s}", fields));
    if (refusal.isEmpty()) {
      return true;
    }
    if (hasMapType && refusal.get().contains("[flat")) {
      Warning.of(
              "MR-SEARCH-MISMATCH",
              "the server has no field type for maps, so each key of a map becomes a field of index {index}",
              index.name())
          .risk(Warning.Risk.MISSES_VALUES)
          .log(FieldMapper.class);
      hasMapType = false;
    } else if (hasVectorType && fields.toString().matches("(?s).*\"(dense|knn)_vector\".*")) {
      Warning.of(
              "MR-SEARCH-MISMATCH",
              "embeddings become lists of numbers in index {index}, because the server refuses their vector field ({})",
              index.name(),
              refusal.get())
          .risk(Warning.Risk.MISSES_VALUES)
          .log(FieldMapper.class);
      hasVectorType = false;
    } else {
      throw Indexes.unsuitable(
          index.name(), "the server refuses its new fields (%s)".formatted(refusal.get()));
    }
    return addFields(index, collection, survey);
  }

  private MappingPlan.Options options(Index index, Namespace collection) {
    boolean isElasticsearch = indexes.client().isElasticsearch();
    boolean searchesVectors =
        hasVectorType
            && (isElasticsearch || index.settings().path(Index.KNN).asString("").equals("true"));
    return new MappingPlan.Options(
        index.isNative(),
        replacesMonstache,
        Optional.of(isElasticsearch ? FieldType.ELASTICSEARCH_MAP : FieldType.OPENSEARCH_MAP)
            .filter(any -> hasMapType),
        Optional.of(isElasticsearch ? VectorType.ELASTICSEARCH : VectorType.OPENSEARCH)
            .filter(any -> searchesVectors),
        path -> source.geoPaths(collection).contains(path),
        field ->
            Warning.of(
                    "MR-SEARCH-POINTS",
                    "searches by distance in field {field} of index {index} find other documents than MongoDB, because its points name the latitude first",
                    MissingValues.inSentence(field),
                    index.name())
                .advice(
                    "The index follows the names, but MongoDB reads the first number as the longitude. Store the longitude first")
                .log(FieldMapper.class));
  }
}
