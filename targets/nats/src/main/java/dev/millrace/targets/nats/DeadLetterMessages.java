package dev.millrace.targets.nats;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;

/**
 * Reads the dead letters of a stream: the last message of each subject below {@code $dead}. A later
 * message of the document, or the drop of its collection, resolves a dead letter even if it is not
 * deleted.
 */
final class DeadLetterMessages {
  private static final BsonInt32 NONE = new BsonInt32(0);
  private static final BsonDocument NOTHING = new BsonDocument();
  private static final BsonString EMPTY = new BsonString("");

  private final StreamAdmin admin;
  private final Subjects subjects;

  DeadLetterMessages(StreamAdmin admin, Subjects subjects) {
    this.admin = admin;
    this.subjects = subjects;
  }

  /** A dead letter with its sequence in the stream. */
  record Stored(long sequence, DeadLetter letter) {}

  /** Returns the subjects of all dead letters; none if the stream does not exist. */
  SortedSet<String> subjects() {
    SortedSet<String> all = new TreeSet<>();
    while (true) {
      BsonDocument info = admin.subjects(subjects.allDead(), all.size()).orElse(NOTHING);
      BsonDocument page = info.getDocument("state", NOTHING).getDocument("subjects", NOTHING);
      if (!all.addAll(page.keySet()) || all.size() >= info.getNumber("total", NONE).intValue()) {
        return all;
      }
    }
  }

  /** Returns the dead letter of this subject, unless it is resolved. */
  Optional<Stored> letter(String subject) {
    return admin.last(subject).flatMap(DeadLetterMessages::read).filter(it -> !isResolved(it));
  }

  Optional<Stored> letter(DeadLetterId address) {
    return letter(subjects.dead(address.namespace(), address.id()));
  }

  /** Returns whether the collection was renamed after this dead letter was written. */
  boolean hasOldName(Stored it) {
    return isFollowedBy(it, () -> subjects.ofRename(it.letter().namespace()));
  }

  private boolean isResolved(Stored it) {
    Namespace namespace = it.letter().namespace();
    return isFollowedBy(it, () -> subjects.ofDrop(namespace))
        || it.letter()
            .key()
            .filter(key -> isFollowedBy(it, () -> subjects.ofAny(namespace, RawValue.of(key))))
            .isPresent();
  }

  private boolean isFollowedBy(Stored it, Supplier<String> subject) {
    String spelled;
    try {
      spelled = subject.get();
    } catch (IllegalArgumentException e) {
      return false;
    }
    Optional<BsonDocument> last = admin.last(spelled).filter(one -> sequence(one) > it.sequence());
    if (last.filter(LastMessage::isByServer).isEmpty()) {
      return last.isPresent();
    }
    // The server's markers for expired messages resolve nothing, so look for another message.
    Optional<BsonDocument> next = admin.next(spelled, it.sequence() + 1);
    while (next.filter(LastMessage::isByServer).isPresent()) {
      next = admin.next(spelled, sequence(next.get()) + 1);
    }
    return next.isPresent();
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
  long purge(String subject, OptionalLong through) {
    BsonDocument which = new BsonDocument("filter", new BsonString(subject));
    through.ifPresent(last -> which.append("seq", new BsonInt64(last + 1)));
    return admin.purge(which);
  }
}
