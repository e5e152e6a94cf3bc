package dev.millrace.targets.nats;

/**
 * One message, but for the headers that depend on its place.
 *
 * @param id ASCII; empty for one without
 */
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
record OutgoingMessage(String subject, byte[] id, byte[] body, Role role) {
  /** What matters when its batch is divided. */
  enum Role {
    INDEPENDENT,
    BEGINS_TRANSACTION,
    CONTINUES_TRANSACTION,
    /** A consumer would lose documents if it received this while an earlier message is missing. */
    BARRIER
  }

  OutgoingMessage(String subject, byte[] id, byte[] body) {
    this(subject, id, body, Role.INDEPENDENT);
  }

  OutgoingMessage as(Role other) {
    return other == role ? this : new OutgoingMessage(subject, id, body, other);
  }

  OutgoingMessage withId(byte[] other) {
    return new OutgoingMessage(subject, other, body, role);
  }

  int bytes() {
    return subject.length() + id.length + body.length;
  }
}
