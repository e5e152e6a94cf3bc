package dev.millrace.views.plan;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.Subset;
import dev.millrace.source.Views;
import dev.millrace.source.mongo.lookup.PositionCollections;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * Caches what {@code listCollections} and {@code listIndexes} report about the collections and
 * views of one database. Entries are read when they are first needed. Not thread-safe.
 */
public final class Catalog {
  private static final BsonDocument ABSENT = new BsonDocument();

  private final MongoDatabase database;
  private final Map<String, BsonDocument> infoByName = new HashMap<>();
  private final Map<String, List<BsonDocument>> indexes = new HashMap<>();
  private final Set<String> asked = new TreeSet<>();

  /**
   * @param expected names that will probably be needed, so that one request gets them all
   */
  public Catalog(MongoDatabase database, Collection<String> expected) {
    this.database = database;
    list(expected);
  }

  private void list(Collection<String> names) {
    names.forEach(name -> infoByName.put(name, ABSENT));
    for (RawBsonDocument info :
        database
            .listCollections(RawBsonDocument.class)
            .filter(Filters.in("name", names))
            .into(new ArrayList<>())) {
      infoByName.put(info.getString("name").getValue(), ExactBson.document(RawValue.of(info)));
    }
  }

  private BsonDocument info(String name) {
    asked.add(name);
    if (!infoByName.containsKey(name)) {
      list(List.of(name));
    }
    return infoByName.getOrDefault(name, ABSENT);
  }

  /** The names of all collections and views that callers have looked up, even nonexistent ones. */
  public Set<String> asked() {
    return asked;
  }

  public boolean has(String name) {
    return !info(name).isEmpty();
  }

  /** The options with which a collection or a view was created. */
  BsonDocument options(String name) {
    return info(name).getDocument("options", ABSENT);
  }

  Optional<Views.Definition> view(String name) {
    BsonDocument options = options(name);
    if (!options.containsKey("viewOn")) {
      return Optional.empty();
    }
    return Optional.of(
        new Views.Definition(
            options.getString("viewOn").getValue(),
            options.getArray("pipeline", new BsonArray()).stream()
                .map(BsonValue::asDocument)
                .toList()));
  }

  boolean storesPreImages(String collection) {
    return PositionCollections.storesImages(info(collection));
  }

  /**
   * Whether {@code _id} or a unique index guarantees that no two documents have the same values in
   * all these fields.
   */
  boolean isUnique(String collection, List<FieldPath> fields) {
    Set<String> names = fields.stream().map(FieldPath::toString).collect(Collectors.toSet());
    return names.contains("_id")
        || indexes(collection).stream()
            .anyMatch(
                it -> isSet(it, "unique") && names.containsAll(it.getDocument("key").keySet()));
  }

  /** The indexes that are neither partial nor hidden. */
  public List<BsonDocument> indexes(String collection) {
    return indexes.computeIfAbsent(
        collection,
        name ->
            database
                .getCollection(name)
                .listIndexes(BsonDocument.class)
                .into(new ArrayList<>())
                .stream()
                .filter(it -> !it.containsKey("partialFilterExpression") && !isSet(it, "hidden"))
                .toList());
  }

  public static boolean isSet(BsonDocument options, String name) {
    return Subset.isTrue(options.getOrDefault(name, BsonBoolean.FALSE));
  }
}
