package dev.millrace.writer.records;

import dev.millrace.model.Failure;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.table.RowKey;
import dev.millrace.writer.storage.RowBatch;
import dev.millrace.writer.storage.StorageCalls;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * One of Millrace's own tables, such as {@code millrace_state}. Each row holds one JSON document,
 * called a <em>record</em>. Each row also has a <em>version</em>, a text that decides which of two
 * writes wins.
 */
final class RecordTable {
  /** The code of the error that {@code write} throws if the table rejects a record. */
  static final String REJECTED = "MR-TABLES-RECORD";

  private final StorageCalls calls;
  private final String name;
  private boolean isCreated;

  RecordTable(StorageCalls calls, String name) {
    this.calls = calls;
    this.name = name;
  }

  /**
   * Builds a row's key by joining a short hash of each part, so that every storage accepts its
   * length and characters. The key of the first parts alone is a prefix of the whole key, so {@link
   * #keys} can find, for example, all records of one pipeline.
   */
  static String key(String... parts) {
    return Stream.of(parts)
        .map(it -> RowKey.sha256(it).substring(0, 24))
        .collect(Collectors.joining());
  }

  private boolean exists() {
    return isCreated || calls.existingTables().test(name);
  }

  /** Returns the keys that start with this prefix, in the storage's order. */
  Stream<String> keys(String prefix) {
    return exists()
        ? calls.pagesOfKeys(name).flatMap(List::stream).filter(it -> it.startsWith(prefix))
        : Stream.empty();
  }

  /**
   * Reads the records with these keys. Each is converted as soon as it is read, so that large
   * records are not all in memory together.
   */
  <T> List<T> read(List<String> keys, Function<BsonDocument, T> convert) {
    Map<String, T> found = new HashMap<>();
    if (!keys.isEmpty() && exists()) {
      calls.readRows(
          name,
          keys,
          (key, json, version) -> {
            if (json != null) {
              found.put(
                  key, convert.apply(BsonDocument.parse(new String(json, StandardCharsets.UTF_8))));
            }
          });
    }
    return keys.stream().flatMap(key -> Stream.ofNullable(found.get(key))).toList();
  }

  Optional<BsonDocument> find(String key) {
    return read(List.of(key), it -> it).stream().findFirst();
  }

  List<BsonDocument> all(String prefix) {
    return read(keys(prefix).toList(), it -> it);
  }

  /** Replaces a record, or deletes it if it is null, unless the stored one has a higher version. */
  void write(String key, String version, @Nullable BsonDocument record) {
    write(
        Map.of(key, record == null ? new Row.Gone(version) : row(version, record)),
        Replacing.SAME_OR_LOWER);
  }

  void write(Map<String, Row> rows, Replacing replacing) {
    if (!isCreated) {
      calls.createTable(name);
      isCreated = true;
    }
    calls.writeRows(name, new RecordBatch(new Namespace("millrace", name), rows, replacing));
  }

  static Row row(String version, BsonDocument record) {
    return new Row.Put(version, record.toJson().getBytes(StandardCharsets.UTF_8));
  }

  /** The stored versions that a write replaces. */
  enum Replacing {
    /**
     * A storage that compares versions without {@link RowBatch#replaces} also replaces the same.
     */
    LOWER,
    SAME_OR_LOWER,
    ANY
  }

  /**
   * A batch that writes or deletes records. A batch must name a source collection, and records have
   * none, so {@code collection} is made up from the table's name.
   */
  private record RecordBatch(Namespace collection, Map<String, Row> rows, Replacing replacing)
      implements RowBatch {
    @Override
    public boolean isRefreshed(String key) {
      return replacing == Replacing.ANY;
    }

    @Override
    public boolean replaces(String key, String storedVersion) {
      boolean isSame = Objects.requireNonNull(rows.get(key)).version().equals(storedVersion);
      return isSame ? replacing != Replacing.LOWER : RowBatch.super.replaces(key, storedVersion);
    }

    @Override
    public void reject(String key, String reason) {
      rejectNow(key, reason);
    }

    /** Throws a fatal error, because Millrace cannot continue without storing its own state. */
    @Override
    public String rejectNow(String key, String reason) {
      throw Failure.fatal(
          REJECTED,
          "table %s rejected a record of Millrace (%s). Make it accept any document"
              .formatted(collection.collection(), reason));
    }

    /**
     * Ignores the report of values that do not fit their columns. Such values are counted only for
     * replicated documents.
     */
    @Override
    public List<String> reportMissingValues(String key, List<String> fields) {
      return List.of();
    }

    @Override
    public List<MissingField> reportMissingFields(String key, List<MissingField> fields) {
      return List.of();
    }
  }

  /** Starts a record with the fields that name its pipeline and collection. */
  static BsonDocument about(String pipeline, Namespace collection) {
    return new BsonDocument("pipeline", new BsonString(pipeline))
        .append("database_name", new BsonString(collection.database()))
        .append("collection_name", new BsonString(collection.collection()));
  }

  static Namespace collectionOf(BsonDocument record) {
    return new Namespace(text(record, "database_name"), text(record, "collection_name"));
  }

  static String text(BsonDocument record, String field) {
    return record.getString(field).getValue();
  }
}
