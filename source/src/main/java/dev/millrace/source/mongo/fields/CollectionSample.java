package dev.millrace.source.mongo.fields;

import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.DocumentReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.conversions.Bson;

/**
 * The fields of a collection's documents with the highest {@code _id}s, which are usually the
 * newest. MongoDB returns only names and counts, so no value leaves it.
 */
public record CollectionSample(DocumentReads reads, Namespace collection) implements FieldSample {
  private static final int DOCUMENTS = 1_000;
  private static final Duration TIME_LIMIT = Duration.ofSeconds(5);

  /** Only an object that is used as a map has more names. */
  private static final int MAX_NAMES = 5_000;

  private static final Bson ROOT = BsonDocument.parse("{$project: {field: {v: '$$ROOT'}}}");
  private static final Bson EACH_ELEMENT = Aggregates.unwind("$field.v");

  /** Replaces each value by its fields. Unlike a path, this works for names with dots too. */
  private static final List<Bson> EACH_FIELD =
      List.of(
          BsonDocument.parse(
              """
              {$project: {field: {$cond: [
                {$eq: [{$type: '$field.v'}, 'object']}, {$objectToArray: '$field.v'}, [{k: '%s'}]]}}}
              """
                  .formatted(NOT_AN_OBJECT)),
          Aggregates.unwind("$field"));

  @Override
  public Optional<Set<String>> namesIn(List<String> path) {
    List<Bson> stages =
        new ArrayList<>(
            List.of(Aggregates.sort(Sorts.descending("_id")), Aggregates.limit(DOCUMENTS), ROOT));
    stages.addAll(EACH_FIELD);
    for (String name : path) {
      // The second $unwind is for arrays of arrays.
      stages.addAll(
          List.of(Aggregates.match(Filters.eq("field.k", name)), EACH_ELEMENT, EACH_ELEMENT));
      stages.addAll(EACH_FIELD);
    }
    stages.addAll(List.of(Aggregates.group("$field.k"), Aggregates.limit(MAX_NAMES)));
    return aggregate(stages, TIME_LIMIT)
        .filter(groups -> groups.size() < MAX_NAMES)
        .map(groups ->
            groups.stream().map(it -> it.getString("_id").getValue()).collect(Collectors.toSet()));
  }

  @Override
  public Search search(List<String> path, Duration limit) {
    if (!path.stream().allMatch(it -> it.matches("(?!\\$)[^.\\x00]+"))) {
      // A query cannot name this field.
      return Search.INCOMPLETE;
    }
    Bson hasField = Aggregates.match(Filters.exists(String.join(".", path)));
    return aggregate(List.of(hasField, Aggregates.limit(1), Aggregates.count()), limit)
        .map(counts -> counts.isEmpty() ? Search.ABSENT : Search.FOUND)
        .orElse(Search.INCOMPLETE);
  }

  private Optional<List<BsonDocument>> aggregate(List<Bson> stages, Duration limit) {
    try {
      return MongoRefusals.preferred(
          "a look at the names of fields",
          "it cannot warn of misspelt fields in the settings",
          () ->
              reads
                  .database(collection.database())
                  .getCollection(collection.collection(), BsonDocument.class)
                  .aggregate(stages)
                  .maxTime(limit.toMillis(), TimeUnit.MILLISECONDS)
                  .into(new ArrayList<>()));
    } catch (MongoExecutionTimeoutException e) {
      return Optional.empty();
    }
  }
}
