package dev.millrace.targets.mongodb.definitions;

import dev.millrace.source.Subset;
import dev.millrace.targets.mongodb.client.BsonValues;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * An index as {@code listIndexes} describes it.
 *
 * @param document never modified
 */
public record IndexSpec(BsonDocument document) {
  public static final String UNIQUE = "unique";
  public static final String PREPARE_UNIQUE = "prepareUnique";
  public static final String TTL = "expireAfterSeconds";
  static final String HIDDEN = "hidden";
  public static final String FILTER = "partialFilterExpression";
  static final String COLLATION = "collation";
  static final BsonDocument SIMPLE = new BsonDocument("locale", new BsonString("simple"));

  private static final String PROJECTION = "wildcardProjection";
  private static final String SPHERE_VERSION = "2dsphereIndexVersion";

  /** The newest format of {@code 2dsphere} indexes that MongoDB 6.0 can build. */
  private static final int COMMON_SPHERE_VERSION = 3;

  /** Options that change which entries an index has. Servers list others that have no effect. */
  private static final List<String> STRUCTURE =
      List.of(FILTER, "weights", "default_language", "language_override", "bits", "min", "max");

  public String name() {
    return document.getString("name").getValue();
  }

  /** Rewrites legacy directions, such as 0 or "", which count as 1 and which new indexes refuse. */
  public BsonDocument key() {
    BsonDocument key = document.getDocument("key").clone();
    key.replaceAll((field, kind) -> {
      boolean valid =
          kind.isNumber()
              ? kind.asNumber().doubleValue() != 0
              : kind.isString() && !kind.asString().getValue().isEmpty();
      return valid ? kind : new BsonInt32(1);
    });
    return key;
  }

  /**
   * Whether MongoDB creates this index with the collection: the index on {@code _id}, or the
   * clustered index.
   */
  boolean isBuiltIn() {
    return name().equals("_id_") || document.containsKey("clustered");
  }

  /** Whether an option is on. Old drivers stored numbers for these. */
  public boolean is(String option) {
    return Subset.isTrue(document.getOrDefault(option, BsonBoolean.FALSE));
  }

  public Optional<Long> ttlSeconds() {
    return BsonValues.number(document, TTL);
  }

  public IndexSpec without(String... options) {
    BsonDocument rest = document.clone();
    Arrays.stream(options).forEach(rest::remove);
    return new IndexSpec(rest);
  }

  /**
   * Returns the index without unique constraint and TTL, for use during replication. A unique
   * constraint could reject documents that swap a value, because they may arrive in either order. A
   * TTL is unnecessary, because an expiry in the source arrives as a delete.
   */
  public IndexSpec withoutConstraints() {
    return without(UNIQUE, PREPARE_UNIQUE, TTL);
  }

  /** Whether both differ at most in their names and in what {@code collMod} can change. */
  boolean hasStructureOf(IndexSpec other) {
    return structure().equals(other.structure());
  }

  /** A hash that is equal for the index as Millrace requests it and as the server lists it. */
  public String fingerprint() {
    return BsonValues.hash(
        String.join(" ", name(), structure(), "" + is(UNIQUE), "" + ttlSeconds().isPresent()));
  }

  private String structure() {
    BsonDocument structure =
        new BsonDocument("key", key())
            .append("sparse", BsonBoolean.valueOf(is("sparse")))
            .append(COLLATION, collation(document));
    STRUCTURE.stream()
        .filter(document::containsKey)
        .forEach(it -> structure.append(it, document.get(it)));
    Map<String, Boolean> projected = new TreeMap<>();
    flatten("", document.getDocument(PROJECTION, new BsonDocument()), projected);
    projected.remove("_id", false);
    return BsonValues.text(structure) + projected;
  }

  /**
   * Flattens a wildcard projection to dotted paths, because MongoDB 6.0 lists it as nested
   * documents, and newer versions as it was given.
   */
  private static void flatten(String prefix, BsonDocument projection, Map<String, Boolean> paths) {
    projection.forEach((name, value) -> {
      if (value.isDocument()) {
        flatten(prefix + name + ".", value.asDocument(), paths);
      } else {
        paths.put(prefix + name, Subset.isTrue(value));
      }
    });
  }

  /**
   * The collation in options of an index or collection, without the version of the server's ICU.
   */
  static BsonDocument collation(BsonDocument options) {
    BsonDocument collation = options.getDocument(COLLATION, SIMPLE).clone();
    collation.remove("version");
    return collation;
  }

  /** The specification for {@code createIndexes}. */
  BsonDocument toCreate(Definition on) {
    BsonDocument create = without("v", "ns", "dropDups").document();
    if (BsonValues.number(create, SPHERE_VERSION).orElse(0L) > COMMON_SPHERE_VERSION) {
      create.remove(SPHERE_VERSION);
    }
    create.append("key", key());
    if (on.kind() == Definition.Kind.TIME_SERIES && create.containsKey(FILTER)) {
      // A partial index of a time series always inherits its collation, and the server refuses an
      // explicit one.
      create.remove(COLLATION);
      return create;
    }
    // Without a collation, the index would inherit that of its collection.
    return create.append(COLLATION, collation(document));
  }
}
