package dev.millrace.targets.nats.publish;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.CopyJson;
import dev.millrace.json.EventJson;
import dev.millrace.json.FailedRow;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.targets.nats.message.MessageIds;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.message.Subjects;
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
public final class MessageMaker {
  /** The limit of client and server for a message's protocol line, which contains the subject. */
  private static final int MAX_LINE_BYTES = 4_096;

  /** The bytes of a protocol line besides the subjects: verb, two lengths, spaces and line end. */
  private static final int LINE_OVERHEAD_BYTES = 32;

  private static final byte[] NO_ID = {};

  private static final Logger LOG = LoggerFactory.getLogger(MessageMaker.class);

  private final WritePosition writePosition;
  private final Subjects subjects;
  private final MessageIds ids;
  private final PartialBatches partial;
  private final JsonMode mode;
  private final boolean needsRowIds;
  private final boolean writesDeadLetters;
  private final int maxSubjectLength;
  private final JsonBuffer json = new JsonBuffer();

  /**
   * @param needsRowIds whether snapshot rows get message ids
   * @param writesDeadLetters whether a document that no message can hold becomes a dead letter
   * @param replySubjectLength the length of the reply subject, which shares the line with the
   *     subject
   */
  public MessageMaker(
      WritePosition writePosition,
      Subjects subjects,
      MessageIds ids,
      PartialBatches partial,
      JsonMode mode,
      boolean needsRowIds,
      boolean writesDeadLetters,
      int replySubjectLength) {
    this.writePosition = writePosition;
    this.subjects = subjects;
    this.ids = ids;
    this.partial = partial;
    this.mode = mode;
    this.needsRowIds = needsRowIds;
    this.writesDeadLetters = writesDeadLetters;
    this.maxSubjectLength = MAX_LINE_BYTES - LINE_OVERHEAD_BYTES - replySubjectLength;
  }

  /**
   * Returns the message of a change, or a dead letter in its place.
   *
   * @param previous the previous message, whose id may need room in this one's headers
   * @throws MillraceException {@code Fatal} if the change cannot be published, and cannot become a
   *     dead letter either
   */
  OutgoingMessage make(Change change, @Nullable OutgoingMessage previous) {
    int previousIdBytes = previous == null ? 0 : previous.id().length;
    try {
      OutgoingMessage message = convert(change);
      checkSize(message, previousIdBytes);
      return message;
    } catch (UnpublishableChangeException e) {
      Optional<OutgoingMessage> deadLetter =
          writesDeadLetters && change instanceof Change.OnDocument document
              ? tryDeadLetter(document, e, previousIdBytes)
              : Optional.empty();
      return deadLetter.orElseThrow(() -> fatal(change, e));
    }
  }

  private OutgoingMessage convert(Change change) throws UnpublishableChangeException {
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
      if (e instanceof MalformedBsonException row && row.code().equals(FailedRow.CODE)) {
        throw new UnpublishableChangeException(row.code(), "is " + row.reason(), "", e);
      }
      throw new UnpublishableChangeException(
          "MR-NATS-UNSUITABLE", "cannot be converted to a message: " + e.getMessage(), "", e);
    }
  }

  /** Returns the dead letter of a change, or empty if the stream cannot store that either. */
  private Optional<OutgoingMessage> tryDeadLetter(
      Change.OnDocument change, UnpublishableChangeException cause, int previousIdBytes) {
    for (boolean withKey : new boolean[] {true, false}) {
      try {
        Optional<BsonValue> key =
            withKey ? Optional.of(ExactBson.value(change.id())) : Optional.empty();
        DeadLetter content = LoggedDeadLetters.of(change, key, cause.code(), cause.reason());
        OutgoingMessage deadLetter =
            deadLetter(content, eventId(change), deadLetterMessageId(change, content.id()));
        checkSize(deadLetter, previousIdBytes);
        return Optional.of(deadLetter);
      } catch (UnpublishableChangeException
          | MalformedBsonException
          | BsonSerializationException
          | IllegalArgumentException e) {
        LOG.debug("no dead letter of {}", change.namespace(), e);
      }
    }
    return Optional.empty();
  }

  /** Returns a dead letter under its collection's new name, or empty if it is too large then. */
  Optional<OutgoingMessage> renamed(DeadLetter old, Namespace to, int previousIdBytes) {
    try {
      OutgoingMessage message =
          deadLetter(LoggedDeadLetters.renamed(old, to), snapshotId("renewed"), ids.unique("dead"));
      checkSize(message, previousIdBytes);
      return Optional.of(message);
    } catch (UnpublishableChangeException e) {
      Warning.of(
              "MR-NATS-TOO-LARGE",
              "a dead letter of {collection} keeps the name {name}: it {}",
              to,
              old.namespace(),
              e.reason())
          .log(MessageMaker.class);
      return Optional.empty();
    }
  }

  private OutgoingMessage deadLetter(
      DeadLetter deadLetter, BsonDocument eventId, byte[] messageId) {
    BsonDocument body = new BsonDocument("_id", eventId);
    body.putAll(LoggedDeadLetters.toDocument(deadLetter));
    String subject = subjects.deadLetter(deadLetter.namespace(), deadLetter.id());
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

  /**
   * Returns the message id of a dead letter. It is built like the id of the event or snapshot row
   * that the dead letter replaces. A refreshed document gets a unique id.
   */
  private byte[] deadLetterMessageId(Change.OnDocument change, String id) {
    return switch (change) {
      case Change.Streamed it -> partial.idOf(it.event());
      case Change.Read it ->
          needsRowIds ? ids.row(it.namespace(), it.generation(), Subjects.token(id)) : NO_ID;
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
    byte[] id = needsRowIds ? ids.row(row.namespace(), row.generation(), key) : NO_ID;
    CopyJson.write(row, mode, json);
    return new OutgoingMessage(subjects.ofRow(row.namespace(), key), id, json.toByteArray());
  }

  private OutgoingMessage renewed(Change.Renewed refreshed) {
    CopyJson.write(refreshed, mode, json);
    String subject = subjects.ofRow(refreshed.namespace(), Subjects.key(refreshed));
    return new OutgoingMessage(subject, ids.unique("renewed"), json.toByteArray());
  }

  private OutgoingMessage announcement(String subject, String kind) {
    return new OutgoingMessage(subject, ids.unique(kind), json.toByteArray());
  }

  private void checkSize(OutgoingMessage message, int previousIdBytes)
      throws UnpublishableChangeException {
    long size =
        (long) message.body().length
            + message.id().length
            + previousIdBytes
            + CheckpointWriter.HEADER_OVERHEAD_BYTES;
    if (size > writePosition.maxMessageBytes()) {
      throw tooLarge(
          "a message of %d bytes with headers".formatted(size),
          writePosition.maxMessageBytes(),
          "Raise the server's max_payload (and the stream's max_msg_size or max_bytes)");
    }
    if (message.subject().length() > maxSubjectLength) {
      throw tooLarge(
          "a subject of %d characters".formatted(message.subject().length()),
          maxSubjectLength,
          "Shorten the _id");
    }
  }

  private UnpublishableChangeException tooLarge(String what, long limit, String remedy) {
    return new UnpublishableChangeException(
        "MR-NATS-TOO-LARGE",
        "needs %s, but stream %s accepts at most %d".formatted(what, writePosition.stream(), limit),
        remedy,
        null);
  }

  private static MillraceException fatal(Change change, UnpublishableChangeException cause) {
    String workaround =
        change instanceof Change.Streamed
            ? "skip it with `millrace position skip`"
            : "remove the collection from the pipeline";
    if (cause.remedy().isEmpty()) {
      return Failure.fatal(
          cause.code(),
          "the %s %s. To continue without it, %s"
              .formatted(described(change), cause.reason(), workaround),
          cause);
    }
    String id =
        change instanceof Change.OnDocument it ? abbreviated(CanonicalKey.of(it.id())) : "(none)";
    return Failure.fatal(
        cause.code(),
        "the %s with _id %s %s. %s, or %s"
            .formatted(described(change), id, cause.reason(), cause.remedy(), workaround),
        cause);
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
