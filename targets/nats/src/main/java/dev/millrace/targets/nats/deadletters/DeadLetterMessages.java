package dev.millrace.targets.nats.deadletters;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.StoredMessage;
import dev.millrace.targets.nats.message.Subjects;
import dev.millrace.targets.nats.stream.StreamAdmin;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;

/**
 * Reads the dead letters of a stream: the last message of each subject below {@code $dead}. A dead
 * letter counts as resolved if the stream has a later message of the same document other than a
 * patch, or a later drop of its collection. Resolved dead letters are ignored, even if they are
 * still in the stream.
 */
public final class DeadLetterMessages {
  private static final BsonInt32 ZERO = new BsonInt32(0);
  private static final BsonDocument EMPTY_DOCUMENT = new BsonDocument();
  private static final BsonString EMPTY = new BsonString("");

  private final StreamAdmin admin;
  private final Subjects subjects;

  public DeadLetterMessages(StreamAdmin admin, Subjects subjects) {
    this.admin = admin;
    this.subjects = subjects;
  }

  /** A dead letter with its sequence in the stream. */
  public record Stored(long sequence, DeadLetter letter) {}

  /** Returns the subjects of all dead letters; none if the stream does not exist. */
  public SortedSet<String> subjects() {
    SortedSet<String> all = new TreeSet<>();
    while (true) {
      BsonDocument info =
          admin.subjects(subjects.deadLetterWildcard(), all.size()).orElse(EMPTY_DOCUMENT);
      BsonDocument page =
          info.getDocument("state", EMPTY_DOCUMENT).getDocument("subjects", EMPTY_DOCUMENT);
      if (!all.addAll(page.keySet()) || all.size() >= info.getNumber("total", ZERO).intValue()) {
        return all;
      }
    }
  }

  /** Returns the dead letter of this subject, unless it is resolved. */
  public Optional<Stored> letter(String subject) {
    return admin.last(subject).flatMap(DeadLetterMessages::read).filter(it -> !isResolved(it));
  }

  public Optional<Stored> letter(DeadLetterId address) {
    return letter(subjects.deadLetter(address.namespace(), address.id()));
  }

  /** Returns whether the collection was renamed after this dead letter was written. */
  public boolean hasOldName(Stored it) {
    return isFollowedBy(it, () -> subjects.ofRename(it.letter().namespace()));
  }

  private boolean isResolved(Stored it) {
    Namespace namespace = it.letter().namespace();
    return isFollowedBy(it, () -> subjects.ofDrop(namespace))
        || it.letter().key().filter(key -> isReplaced(it, RawValue.of(key))).isPresent();
  }

  /** Asks for each operation, because a busy document can have too many patches to read them. */
  private boolean isReplaced(Stored it, RawValue id) {
    Namespace namespace = it.letter().namespace();
    return isFollowedBy(it, () -> subjects.ofAny(namespace, id))
        && Stream.of("update", "read", "delete", "replace", "insert")
            .anyMatch(operation ->
                later(it, () -> subjects.ofOperation(namespace, operation, id))
                    .filter(message -> !StoredMessage.of(message).isPatch())
                    .isPresent());
  }

  private boolean isFollowedBy(Stored it, Supplier<String> subject) {
    return later(it, subject).isPresent();
  }

  private Optional<BsonDocument> later(Stored it, Supplier<String> subject) {
    String encoded;
    try {
      encoded = subject.get();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    Optional<BsonDocument> last = admin.last(encoded).filter(one -> sequence(one) > it.sequence());
    if (last.filter(LastMessage::isByServer).isEmpty()) {
      return last;
    }
    // The NATS server itself wrote the last message, for example to mark an expiry. That does not
    // count, so look for another message after the dead letter.
    Optional<BsonDocument> next = admin.next(encoded, it.sequence() + 1);
    while (next.filter(LastMessage::isByServer).isPresent()) {
      next = admin.next(encoded, sequence(next.get()) + 1);
    }
    return next;
  }

  private static long sequence(BsonDocument message) {
    return message.getNumber("seq").longValue();
  }

  private static Optional<Stored> read(BsonDocument message) {
    long sequence = sequence(message);
    byte[] data = Base64.getDecoder().decode(message.getString("data", EMPTY).getValue());
    return LoggedDeadLetters.parse(data, sequence, "the stream")
        .map(letter -> new Stored(sequence, letter));
  }

  /**
   * Deletes the messages of a subject.
   *
   * @param subject may have wildcards
   * @param through the last sequence to delete; empty for all
   * @return the number of deleted messages
   */
  public long purge(String subject, OptionalLong through) {
    BsonDocument request = new BsonDocument("filter", new BsonString(subject));
    through.ifPresent(last -> request.append("seq", new BsonInt64(last + 1)));
    return admin.purge(request);
  }
}
