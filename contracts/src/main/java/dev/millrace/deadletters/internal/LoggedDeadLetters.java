package dev.millrace.deadletters.internal;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.model.Change;
import dev.millrace.model.Format;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.DocumentKey;
import dev.millrace.table.RowKey;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;

/**
 * Creates, writes and reads the dead letters of a message log. They are JSON in the shape of a
 * change event. They never contain the document, which may be too large for a message.
 */
public final class LoggedDeadLetters {
  /** The {@code operationType} of a dead letter. No change event has it. */
  public static final String OPERATION = "dead";

  /** Returns the id of a document's dead letter. A long {@code _id} is hashed, as in tables. */
  public static final Function<RawValue, String> ID = RowKey.within(2_000);

  private LoggedDeadLetters() {}

  /** Creates the dead letter of a change. It has no version until it is stored. */
  public static DeadLetter of(
      Change.OnDocument change, Optional<BsonValue> key, String code, String reason) {
    long time =
        switch (change) {
          case Change.Streamed it -> it.event().clusterTime();
          case Change.Read it -> it.copiedAt();
          case Change.Renewed it -> it.copiedAt();
          default -> throw new IllegalArgumentException("not a change of a document");
        };
    String operation =
        switch (change) {
          case Change.Streamed it -> it.event().operation().wireName();
          case Change.Renewed it when it.document() == null -> "delete";
          default -> "read";
        };
    return new DeadLetter(
        change.namespace(), ID.apply(change.id()), key, time, "", operation, code, reason, null);
  }

  /** Returns the dead letter under the new name of its collection. */
  public static DeadLetter renamed(DeadLetter old, Namespace to) {
    return new DeadLetter(
        to, old.id(), old.key(), old.time(), "", old.change(), old.code(), old.reason(), null);
  }

  public static BsonDocument toDocument(DeadLetter deadLetter) {
    BsonDocument ns =
        new BsonDocument("db", new BsonString(deadLetter.namespace().database()))
            .append("coll", new BsonString(deadLetter.namespace().collection()));
    BsonDocument body =
        new BsonDocument("operationType", new BsonString(OPERATION))
            .append("clusterTime", new BsonTimestamp(deadLetter.time()))
            .append("ns", ns);
    // Strict JSON parsers reject the escapes of an _id that is not UTF-8, so write it as the driver
    // reads it. The field "id" keeps the exact bytes.
    deadLetter
        .key()
        .map(key -> RawValue.of(key).toValue())
        .ifPresent(key -> body.append("documentKey", new BsonDocument("_id", key)));
    return body.append("id", new BsonString(deadLetter.id()))
        .append("change", new BsonString(deadLetter.change()))
        .append("code", new BsonString(deadLetter.code()))
        .append("reason", new BsonString(deadLetter.reason()));
  }

  /**
   * Reads a message. Returns empty if another program wrote it.
   *
   * @param offset the message's place in the log, which becomes the version
   * @param log names the log in the error about a newer format
   */
  public static Optional<DeadLetter> parse(byte[] json, long offset, String log) {
    try {
      BsonDocument body = BsonDocument.parse(new String(json, StandardCharsets.UTF_8));
      Format.demand("a dead letter in " + log, Format.of(body), Format.FIRST);
      BsonDocument ns = body.getDocument("ns");
      String id = body.getString("id").getValue();
      return Optional.of(
          new DeadLetter(
              new Namespace(ns.getString("db").getValue(), ns.getString("coll").getValue()),
              id,
              DocumentKey.of(id, body.getDocument("documentKey", new BsonDocument()).toJson()),
              body.getTimestamp("clusterTime").getValue(),
              Long.toString(offset),
              body.getString("change", new BsonString("")).getValue(),
              body.getString("code").getValue(),
              body.getString("reason").getValue(),
              null));
    } catch (JsonParseException | BsonInvalidOperationException e) {
      return Optional.empty();
    }
  }
}
