package dev.millrace.targets.nats;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.CopyJson;
import dev.millrace.json.EventJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonSerializationException;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts a change to a JetStream message. Not thread-safe. */
final class MessageMaker {
  /** The limit of client and server for a message's protocol line, which contains the subject. */
  private static final int MAX_LINE = 4_096;

  /** The bytes of that line besides the subjects: verb, two lengths, spaces and line end. */
  private static final int LINE_REST = 32;

  private static final byte[] NO_ID = {};

  private static final Logger LOG = LoggerFactory.getLogger(MessageMaker.class);

  private final StreamEnd end;
  private final Subjects subjects;
  private final MessageIds ids;
  private final PartialBatches partial;
  private final JsonMode mode;
  private final boolean identifiesRows;
  private final boolean keepsMisfits;
  private final int maxSubject;
  private final JsonBuffer json = new JsonBuffer();

  /**
   * @param identifiesRows whether snapshot rows get message ids
   * @param keepsMisfits whether a document that no message can hold becomes a dead letter
   * @param replySubject the length of the reply subject, which shares the line with the subject
   */
  MessageMaker(
      StreamEnd end,
      Subjects subjects,
      MessageIds ids,
      PartialBatches partial,
      JsonMode mode,
      boolean identifiesRows,
      boolean keepsMisfits,
      int replySubject) {
    this.end = end;
    this.subjects = subjects;
    this.ids = ids;
    this.partial = partial;
    this.mode = mode;
    this.identifiesRows = identifiesRows;
    this.keepsMisfits = keepsMisfits;
    this.maxSubject = MAX_LINE - LINE_REST - replySubject;
  }

  /**
   * Returns the message of a change, or a dead letter in its place.
   *
   * @param before the previous message, whose id may need room in this one's headers
   * @throws MillraceException {@code Fatal} for a change that no message can hold
   */
  OutgoingMessage make(Change change, @Nullable OutgoingMessage before) {
    int idBefore = before == null ? 0 : before.id().length;
    try {
      OutgoingMessage message = whole(change);
      check(message, idBefore);
      return message;
    } catch (NoMessageException e) {
      Optional<OutgoingMessage> letter =
          keepsMisfits && change instanceof Change.OnDocument one
              ? letter(one, e, idBefore)
              : Optional.empty();
      return letter.orElseThrow(() -> fatal(change, e));
    }
  }

  private OutgoingMessage whole(Change change) throws NoMessageException {
    try {
      json.clear();
      return switch (change) {
        case Change.Streamed it -> event(it);
        case Change.Read it -> row(it);
        case Change.Renewed it -> renewed(it);
        case Change.Reset it -> {
          CopyJson.write(it, mode, json);
          yield announcement(subjects.reset(), "reset");
        }
        case Change.Swept it -> {
          CopyJson.write(it, json);
          yield announcement(subjects.swept(), "swept");
        }
        case Change.Committed it -> {
          CopyJson.write(it, mode, json);
          yield announcement(subjects.commit(), "commit");
        }
      };
    } catch (MalformedBsonException | IllegalArgumentException e) {
      throw new NoMessageException(
          "MR-NATS-UNSUITABLE", "cannot be converted to a message: " + e.getMessage(), "", e);
    }
  }

  /** Returns the dead letter of a change, or empty if the stream cannot store that either. */
  private Optional<OutgoingMessage> letter(
      Change.OnDocument change, NoMessageException why, int idBefore) {
    for (boolean withKey : new boolean[] {true, false}) {
      try {
        Optional<BsonValue> key =
            withKey ? Optional.of(ExactBson.value(change.id())) : Optional.empty();
        DeadLetter content = LoggedDeadLetters.of(change, key, why.code(), why.reason());
        OutgoingMessage letter =
            deadLetter(content, eventId(change), idOfLetter(change, content.id()));
        check(letter, idBefore);
        return Optional.of(letter);
      } catch (NoMessageException
          | MalformedBsonException
          | BsonSerializationException
          | IllegalArgumentException e) {
        LOG.debug("no dead letter of {}", change.namespace(), e);
      }
    }
    return Optional.empty();
  }

  /** Returns a dead letter under its collection's new name, or empty if it is too large then. */
  Optional<OutgoingMessage> renamed(DeadLetter old, Namespace to, int idBefore) {
    try {
      OutgoingMessage message =
          deadLetter(LoggedDeadLetters.renamed(old, to), snapshotId("renewed"), ids.unique("dead"));
      check(message, idBefore);
      return Optional.of(message);
    } catch (NoMessageException e) {
      LOG.warn("a dead letter of {} keeps the name {}: it {}", to, old.namespace(), e.reason());
      return Optional.empty();
    }
  }

  private OutgoingMessage deadLetter(DeadLetter letter, BsonDocument eventId, byte[] messageId) {
    BsonDocument body = new BsonDocument("_id", eventId);
    body.putAll(LoggedDeadLetters.toDocument(letter));
    String subject = subjects.dead(letter.namespace(), letter.id());
    return new OutgoingMessage(subject, messageId, body.toJson().getBytes(StandardCharsets.UTF_8));
  }

  private static BsonDocument eventId(Change.OnDocument change) {
    return switch (change) {
      case Change.Streamed it -> it.event().token().toDocument();
      case Change.Read it -> snapshotId(it.generation().id());
      default -> snapshotId("renewed");
    };
  }

  private static BsonDocument snapshotId(String generation) {
    return new BsonDocument("_copy", new BsonString(generation));
  }

  /** A dead letter has the id of the message that it replaces. */
  private byte[] idOfLetter(Change.OnDocument change, String id) {
    return switch (change) {
      case Change.Streamed it -> partial.idOf(it.event());
      case Change.Read it ->
          identifiesRows ? ids.row(it.namespace(), it.generation(), Subjects.token(id)) : NO_ID;
      default -> ids.unique("dead");
    };
  }

  private OutgoingMessage event(Change.Streamed change) {
    String subject = subjects.of(change);
    byte[] id = partial.idOf(change.event());
    EventJson.write(change.event(), mode, json);
    return new OutgoingMessage(subject, id, json.toByteArray());
  }

  private OutgoingMessage row(Change.Read row) {
    String key = Subjects.key(row);
    byte[] id = identifiesRows ? ids.row(row.namespace(), row.generation(), key) : NO_ID;
    CopyJson.write(row, mode, json);
    return new OutgoingMessage(subjects.ofRow(row.namespace(), key), id, json.toByteArray());
  }

  private OutgoingMessage renewed(Change.Renewed again) {
    CopyJson.write(again, mode, json);
    String subject = subjects.ofRow(again.namespace(), Subjects.key(again));
    return new OutgoingMessage(subject, ids.unique("renewed"), json.toByteArray());
  }

  private OutgoingMessage announcement(String subject, String kind) {
    return new OutgoingMessage(subject, ids.unique(kind), json.toByteArray());
  }

  private void check(OutgoingMessage message, int idBefore) throws NoMessageException {
    long size =
        (long) message.body().length + message.id().length + idBefore + StateWriter.HEADERS_REST;
    if (size > end.maxMessage()) {
      throw tooLarge(
          "a message of %d bytes with headers".formatted(size),
          end.maxMessage(),
          "Raise the server's max_payload (and the stream's max_msg_size or max_bytes)");
    }
    if (message.subject().length() > maxSubject) {
      throw tooLarge(
          "a subject of %d characters".formatted(message.subject().length()),
          maxSubject,
          "Shorten the _id");
    }
  }

  private NoMessageException tooLarge(String what, long limit, String remedy) {
    return new NoMessageException(
        "MR-NATS-TOO-LARGE",
        "needs %s, but stream %s accepts at most %d".formatted(what, end.stream(), limit),
        remedy,
        null);
  }

  private static MillraceException fatal(Change change, NoMessageException why) {
    String wayOut =
        change instanceof Change.Streamed
            ? "skip it with `millrace position skip`"
            : "remove the collection from the pipeline";
    if (why.remedy().isEmpty()) {
      return Failure.fatal(
          why.code(),
          "the %s %s. To continue without it, %s"
              .formatted(described(change), why.reason(), wayOut),
          why);
    }
    String id =
        change instanceof Change.OnDocument it ? abbreviated(CanonicalKey.of(it.id())) : "(none)";
    return Failure.fatal(
        why.code(),
        "the %s with _id %s %s. %s, or %s"
            .formatted(described(change), id, why.reason(), why.remedy(), wayOut),
        why);
  }

  private static String described(Change change) {
    return switch (change) {
      case Change.Streamed it ->
          "%s in %s at %s"
              .formatted(
                  it.event().operation().wireName(),
                  it.namespace(),
                  ClusterTime.text(it.event().clusterTime()));
      case Change.Read it -> "snapshot document of %s".formatted(it.namespace());
      case Change.Renewed it -> "refreshed document of %s".formatted(it.namespace());
      case Change.Reset it -> "$reset message of %s".formatted(it.namespace());
      case Change.Swept it -> "$swept message of %s".formatted(it.namespace());
      case Change.Committed it -> "commit point %s".formatted(ClusterTime.text(it.point().time()));
    };
  }

  private static String abbreviated(String text) {
    return text.length() <= 100 ? text : text.substring(0, 100) + "…";
  }
}
