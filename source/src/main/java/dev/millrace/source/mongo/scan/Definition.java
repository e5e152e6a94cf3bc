package dev.millrace.source.mongo.scan;

import dev.millrace.model.Namespace;
import dev.millrace.model.internal.CollectionUuids;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * A collection, view or time series, as {@code listCollections} describes it.
 *
 * @param isNameOnly whether the user may see only the name and the type, and neither the UUID nor
 *     the options
 */
record Definition(Namespace name, BsonDocument info, boolean isNameOnly) {
  private static final String BUCKETS = "system.buckets.";

  /** The keys with which a view and the stages of its pipeline name other collections. */
  private static final Set<String> REFERENCES = Set.of("viewOn", "from", "coll", "$unionWith");

  static Optional<UUID> serverUuid(BsonDocument info) {
    return info.getDocument("info", new BsonDocument()).get("uuid") instanceof BsonBinary uuid
        ? Optional.of(uuid.asUuid())
        : Optional.empty();
  }

  String type() {
    return info.getString("type", new BsonString("collection")).getValue();
  }

  boolean isCollection() {
    return type().equals("collection");
  }

  BsonDocument options() {
    return info.getDocument("options", new BsonDocument());
  }

  boolean mayHaveCollation() {
    return isNameOnly || options().containsKey("collation");
  }

  /**
   * The server's UUID of a collection. A view or a time series has none, so this returns a hash
   * instead. The hash changes if the definition changes, or if an underlying collection or view is
   * replaced.
   *
   * @param database all definitions of the database; not needed for a collection
   */
  UUID uuid(Map<String, Definition> database) {
    if (isCollection()) {
      return isNameOnly
          ? CollectionUuids.ofName(name.toString())
          : serverUuid(info).orElseGet(() -> hash(name.toString()));
    }
    StringBuilder text = new StringBuilder();
    for (String input : inputs(database)) {
      Definition it = database.get(input);
      text.append(input);
      if (it != null) {
        text.append(it.isCollection() ? it.uuid(database) : it.options().toJson());
      }
    }
    return hash(text.toString());
  }

  private static UUID hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns this definition's name, and the names of all collections and views that it reads,
   * directly or through other views.
   */
  Set<String> inputs(Map<String, Definition> database) {
    Set<String> names = new TreeSet<>();
    addInput(name.collection(), database, names);
    return names;
  }

  private static void addInput(String name, Map<String, Definition> database, Set<String> names) {
    if (!names.add(name)) {
      return;
    }
    Definition it = database.get(name);
    if (name.startsWith(BUCKETS)) {
      addInput(name.substring(BUCKETS.length()), database, names);
    } else if (it != null && it.type().equals("timeseries")) {
      addInput(BUCKETS + name, database, names);
    } else if (it != null && !it.isCollection()) {
      references(it.options()).forEach(other -> addInput(other, database, names));
    }
  }

  /**
   * Finds the names of the collections that a view's definition refers to, at any depth and in
   * stages of any kind. The result may include texts that only look like such references, which
   * does no harm.
   */
  private static Stream<String> references(BsonValue value) {
    return switch (value) {
      case BsonArray array -> array.stream().flatMap(Definition::references);
      case BsonDocument document ->
          document.entrySet().stream()
              .flatMap(it ->
                  REFERENCES.contains(it.getKey()) && it.getValue() instanceof BsonString name
                      ? Stream.of(name.getValue())
                      : references(it.getValue()));
      default -> Stream.empty();
    };
  }
}
