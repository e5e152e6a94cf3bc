package dev.millrace.verify.audit;

import dev.millrace.model.Format;
import dev.millrace.model.MissingField;
import dev.millrace.table.Proof;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Place;
import dev.millrace.verify.RepairObstacle;
import dev.millrace.verify.audit.CollectionAudit.Pass;
import dev.millrace.verify.audit.CollectionAudit.Result;
import dev.millrace.verify.audit.CollectionAudit.Urgency;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/** The stored form of a {@link CollectionAudit}: canonical Extended JSON. */
final class AuditJson {
  private static final JsonWriterSettings LOSSLESS =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  private AuditJson() {}

  static String write(CollectionAudit audit) {
    BsonDocument stored =
        new BsonDocument("format", new BsonInt32(Format.FIRST))
            .append("identity", new BsonString(audit.identity()))
            .append("urgency", new BsonString(audit.urgency().name()))
            .append("differences", array(audit.differences()))
            .append("repaired", array(audit.repaired()));
    if (audit.retypedMillis() > 0) {
      stored.append("retyped_millis", new BsonInt64(audit.retypedMillis()));
    }
    audit
        .pass()
        .ifPresent(it ->
            stored.append(
                "pass", document(it.tally(), it.proof()).append("at", document(it.place()))));
    audit
        .last()
        .ifPresent(it ->
            stored.append(
                "last", document(it.tally(), it.proof()).append("ended", date(it.ended()))));
    return stored.toJson(LOSSLESS);
  }

  /**
   * Returns empty for a damaged text, and for one of a newer format. Nothing is lost by that: the
   * next pass finds the same differences.
   */
  static Optional<CollectionAudit> read(String json) {
    try {
      BsonDocument stored = BsonDocument.parse(json);
      if (Format.of(stored) > Format.FIRST) {
        return Optional.empty();
      }
      return Optional.of(
          new CollectionAudit(
              stored.getString("identity").getValue(),
              Urgency.valueOf(stored.getString("urgency").getValue()),
              part(stored, "pass")
                  .map(it -> new Pass(place(it.getDocument("at")), tally(it), proof(it))),
              part(stored, "last")
                  .map(it -> new Result(instant(it, "ended"), tally(it), proof(it))),
              differences(stored.getArray("differences")),
              differences(stored.getArray("repaired")),
              stored.getNumber("retyped_millis", new BsonInt64(0)).longValue()));
    } catch (RuntimeException e) {
      // The driver throws many kinds of exception for a damaged text.
      return Optional.empty();
    }
  }

  private static Optional<BsonDocument> part(BsonDocument stored, String name) {
    return Optional.ofNullable(stored.get(name)).map(BsonValue::asDocument);
  }

  private static BsonDocument document(Place place) {
    return switch (place) {
      case Place.Documents(BsonValue after) -> place("documents", Optional.ofNullable(after));
      case Place.Rows(String after) ->
          place("rows", Optional.ofNullable(after).map(BsonString::new));
    };
  }

  private static BsonDocument place(String part, Optional<BsonValue> after) {
    BsonDocument place = new BsonDocument("part", new BsonString(part));
    after.ifPresent(it -> place.append("after", it));
    return place;
  }

  private static Place place(BsonDocument stored) {
    BsonValue after = stored.get("after");
    return stored.getString("part").getValue().equals("documents")
        ? new Place.Documents(after)
        : new Place.Rows(after == null ? null : after.asString().getValue());
  }

  private static Optional<Proof> proof(BsonDocument stored) {
    return part(stored, "proof").flatMap(Proof::of);
  }

  private static BsonDocument document(Tally tally, Optional<Proof> proof) {
    BsonDocument stored = document(tally);
    proof.ifPresent(it -> stored.append("proof", it.toDocument()));
    return stored;
  }

  private static BsonDocument document(Tally tally) {
    // A list, because a field named like "$date" would not be read back as a key.
    BsonArray missing = new BsonArray();
    tally
        .missingValues()
        .forEach((field, count) ->
            missing.add(
                new BsonDocument("field", new BsonString(field.encoded()))
                    .append("count", new BsonInt64(count))));
    return new BsonDocument("documents", new BsonInt64(tally.documents()))
        .append("rows", new BsonInt64(tally.rows()))
        .append("undecided", new BsonInt64(tally.undecided()))
        .append("dead_letters", new BsonInt64(tally.deadLetters()))
        .append("unlisted_stale", new BsonInt64(tally.unlistedStale()))
        .append("unlisted_extra", new BsonInt64(tally.unlistedExtra()))
        .append("missing_values", missing)
        .append("noted", document(tally.noted()));
  }

  private static BsonDocument document(NotedRows noted) {
    return new BsonDocument("rejected", texts(noted.rejected()))
        .append("lacking", texts(noted.lacking()))
        .append("has_all_lacking", BsonBoolean.valueOf(noted.hasAllLacking()));
  }

  private static NotedRows noted(BsonDocument stored) {
    return new NotedRows(
        texts(stored.getArray("rejected")),
        texts(stored.getArray("lacking")),
        stored.getBoolean("has_all_lacking").getValue());
  }

  private static BsonArray texts(List<String> texts) {
    return new BsonArray(texts.stream().map(BsonString::new).toList());
  }

  private static List<String> texts(BsonArray stored) {
    return stored.stream().map(it -> it.asString().getValue()).toList();
  }

  private static Tally tally(BsonDocument stored) {
    Map<MissingField, Long> missing = new TreeMap<>();
    for (BsonValue each : stored.getArray("missing_values", new BsonArray())) {
      BsonDocument one = each.asDocument();
      missing.put(
          MissingField.decode(one.getString("field").getValue()),
          one.getNumber("count").longValue());
    }
    Tally counts =
        new Tally(
            stored.getNumber("documents").longValue(),
            stored.getNumber("rows").longValue(),
            stored.getNumber("undecided").longValue(),
            stored.getNumber("dead_letters").longValue(),
            stored.getNumber("unlisted_stale").longValue(),
            stored.getNumber("unlisted_extra").longValue(),
            missing);
    // Earlier releases have noted no rows.
    return part(stored, "noted").map(it -> counts.with(noted(it))).orElse(counts);
  }

  private static BsonArray array(List<ConfirmedDifference> differences) {
    BsonArray array = new BsonArray();
    for (ConfirmedDifference each : differences) {
      BsonDocument stored =
          new BsonDocument("key", new BsonString(each.key()))
              .append("id", each.id())
              .append("how", new BsonString(each.how().name()))
              .append("fields", texts(each.fields()))
              .append("found", date(each.found()));
      each.obstacle().ifPresent(it -> stored.append("obstacle", new BsonString(it.name())));
      array.add(stored);
    }
    return array;
  }

  private static List<ConfirmedDifference> differences(BsonArray stored) {
    return stored.stream()
        .map(BsonValue::asDocument)
        .map(it ->
            new ConfirmedDifference(
                it.getString("key").getValue(),
                Optional.ofNullable(it.get("id")).orElseThrow(),
                Difference.valueOf(it.getString("how").getValue()),
                texts(it.getArray("fields")),
                instant(it, "found"),
                Optional.ofNullable(it.get("obstacle"))
                    .map(kind -> RepairObstacle.Kind.valueOf(kind.asString().getValue()))))
        .toList();
  }

  private static BsonDateTime date(Instant instant) {
    return new BsonDateTime(instant.toEpochMilli());
  }

  private static Instant instant(BsonDocument stored, String name) {
    return Instant.ofEpochMilli(stored.getDateTime(name).getValue());
  }
}
