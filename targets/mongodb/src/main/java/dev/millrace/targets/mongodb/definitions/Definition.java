package dev.millrace.targets.mongodb.definitions;

import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import dev.millrace.targets.mongodb.client.BsonValues;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * The definition of a collection, view or time series: its options, indexes and shard key.
 *
 * @param uuid empty for views and time series, and for a collection that does not exist yet
 * @param options as {@code listCollections} returns them; never modified
 * @param indexes without the one on {@code _id}
 */
public record Definition(
    Namespace name,
    Kind kind,
    Optional<BsonBinary> uuid,
    BsonDocument options,
    List<IndexSpec> indexes,
    ShardKey shardKey) {
  static final String CLUSTERED = "clusteredIndex";
  static final String IMAGES = "changeStreamPreAndPostImages";
  public static final String TIME_SERIES = "timeseries";
  static final String VALIDATOR = "validator";
  public static final List<String> VALIDATION =
      List.of(VALIDATOR, "validationLevel", "validationAction");
  public static final List<String> CAP = List.of("capped", "size", "max");
  public static final List<String> VIEW_OPTIONS =
      List.of("viewOn", "pipeline", IndexSpec.COLLATION);

  /** Options that neither reject nor delete documents, and that a new collection gets at once. */
  public static final List<String> INITIAL_OPTIONS =
      List.of(
          IndexSpec.COLLATION,
          CLUSTERED,
          "storageEngine",
          "indexOptionDefaults",
          TIME_SERIES,
          IMAGES);

  public enum Kind {
    COLLECTION("collection"),
    VIEW("view"),
    TIME_SERIES("time series");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    @Override
    public String toString() {
      return word;
    }
  }

  public sealed interface ShardKey {
    record None() implements ShardKey {}

    /** The user may not read {@code config.collections}. */
    record Unknown() implements ShardKey {}

    record By(BsonDocument key) implements ShardKey {}
  }

  public Definition with(BsonDocument otherOptions, List<IndexSpec> otherIndexes, ShardKey key) {
    return new Definition(name, kind, uuid, otherOptions, List.copyOf(otherIndexes), key);
  }

  public Definition named(Namespace other) {
    return new Definition(other, kind, Optional.empty(), options, indexes, shardKey);
  }

  Optional<IndexSpec> index(String indexName) {
    return indexes.stream().filter(it -> it.name().equals(indexName)).findFirst();
  }

  /** Returns the index keys and the shard key as text, so that comparisons see the field order. */
  List<String> keys() {
    return Stream.concat(
            indexes.stream().map(index -> index.key().toJson()), Stream.of(shardKey.toString()))
        .toList();
  }

  public boolean isCapped() {
    return Subset.isTrue(options.getOrDefault("capped", BsonBoolean.FALSE));
  }

  /** After how long a clustered collection or a time series deletes its documents. */
  public Optional<Long> ttlSeconds() {
    return BsonValues.number(options, IndexSpec.TTL);
  }

  /**
   * Returns a command on this collection. It includes the UUID, so the server refuses it if the
   * collection was replaced.
   */
  BsonDocument command(String command) {
    BsonDocument begun = new BsonDocument(command, new BsonString(name.collection()));
    uuid.ifPresent(it -> begun.append("collectionUUID", it));
    return begun;
  }

  /**
   * Selects options for {@code create}. Removes the collation's version, which a server with
   * another ICU library would refuse.
   */
  static BsonDocument toCreate(BsonDocument options, List<String> names) {
    BsonDocument some = BsonValues.only(options, names);
    some.replace(IndexSpec.COLLATION, IndexSpec.collation(options));
    return some;
  }

  /** A hash of the validator's rules, whether validation is on or off; empty without rules. */
  public Optional<String> validatorFingerprint() {
    return Optional.of(options.getDocument(VALIDATOR, new BsonDocument()))
        .filter(it -> !it.isEmpty())
        .map(it -> "validator " + BsonValues.hash(BsonValues.text(it)));
  }

  /** A hash of the view's source collection, pipeline and collation. */
  String viewFingerprint() {
    return BsonValues.hash(
        BsonValues.text(
            BsonValues.only(options, VIEW_OPTIONS)
                .append(IndexSpec.COLLATION, IndexSpec.collation(options))));
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
