package dev.millrace.targets.mongodb.cutover;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.targets.mongodb.client.BsonValues;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Records what a cut-over has moved, with one document in {@code moved} for each collection, view
 * and time series. The reverse pipeline ("way back") reads these records from the new MongoDB, to
 * learn which originals it may change in the old one.
 */
final class MovedNames {
  private static final String AT = "at";

  private final MongoCollection<BsonDocument> records;

  /**
   * @param uuid the UUID in the target; empty for a view or a time series
   * @param marks the fingerprints that identify the original's definitions, such as its indexes and
   *     validator, as {@code OwnDefinitions} stores them
   * @param expires whether the original has a TTL
   * @param count the number of measurements, for a time series
   */
  record Moved(
      Namespace name,
      Optional<BsonBinary> uuid,
      Namespace original,
      Optional<BsonBinary> originalUuid,
      Set<String> marks,
      boolean expires,
      Optional<TimeSeriesCopy.Count> count) {}

  MovedNames(MongoClient client, String ownDatabase) {
    this.records =
        client
            .getDatabase(ownDatabase)
            .getCollection("moved", BsonDocument.class)
            .withWriteConcern(WriteConcern.MAJORITY);
  }

  void store(String pipeline, List<Moved> all) {
    records.deleteMany(Filters.eq("_id.pipeline", pipeline));
    if (!all.isEmpty()) {
      records.insertMany(all.stream().map(it -> document(pipeline, it)).toList());
    }
  }

  List<Moved> read(String pipeline) {
    return records
        .find(Filters.eq("_id.pipeline", pipeline))
        .map(MovedNames::moved)
        .into(new ArrayList<>());
  }

  private static BsonDocument document(String pipeline, Moved it) {
    BsonDocument id =
        new BsonDocument("pipeline", new BsonString(pipeline))
            .append("name", new BsonString(it.name().toString()));
    BsonDocument record =
        new BsonDocument("_id", id)
            .append("original", new BsonString(it.original().toString()))
            .append("expires", BsonBoolean.valueOf(it.expires()))
            .append("marks", new BsonArray(it.marks().stream().map(BsonString::new).toList()));
    it.uuid().ifPresent(uuid -> record.append("uuid", uuid));
    it.originalUuid().ifPresent(uuid -> record.append("originalUuid", uuid));
    it.count()
        .ifPresent(count -> {
          record.append("count", new BsonInt64(count.measurements()));
          record.append(AT, new BsonDateTime(count.at().toEpochMilli()));
          count.newest().ifPresent(time -> record.append("newest", new BsonInt64(time)));
        });
    return record;
  }

  private static Moved moved(BsonDocument record) {
    return new Moved(
        Namespace.parse(record.getDocument("_id").getString("name").getValue()),
        Optional.ofNullable(record.get("uuid")).map(BsonValue::asBinary),
        Namespace.parse(record.getString("original").getValue()),
        Optional.ofNullable(record.get("originalUuid")).map(BsonValue::asBinary),
        record.getArray("marks").stream()
            .map(it -> it.asString().getValue())
            .collect(Collectors.toSet()),
        record.getBoolean("expires").getValue(),
        BsonValues.number(record, "count")
            .map(it ->
                new TimeSeriesCopy.Count(
                    it,
                    Instant.ofEpochMilli(record.getDateTime(AT).getValue()),
                    BsonValues.number(record, "newest"))));
  }

  /** Records in the old MongoDB when the reverse pipeline started to write to it. */
  void recordWayBack(Position start) {
    if (wayBackSince(start).isEmpty()) {
      records.updateOne(
          wayBack(start),
          BsonDocument.parse("{$currentDate: {at: {$type: 'timestamp'}}}"),
          new UpdateOptions().upsert(true));
    }
  }

  /** The cluster time at which the reverse pipeline first started; empty if it has not. */
  Optional<Long> wayBackSince(Position start) {
    return Optional.ofNullable(records.find(wayBack(start)).first())
        .map(it -> it.getTimestamp(AT).getValue());
  }

  private static BsonDocument wayBack(Position start) {
    return new BsonDocument("_id", new BsonDocument("wayBackFrom", new BsonString(start.data())));
  }
}
