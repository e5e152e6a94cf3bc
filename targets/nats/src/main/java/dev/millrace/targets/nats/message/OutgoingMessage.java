package dev.millrace.targets.nats.message;

/**
 * A message to publish, without the headers that depend on its position in the batch.
 *
 * @param id the message id in ASCII; empty if it has none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record OutgoingMessage(String subject, byte[] id, byte[] body, Role role) {
  /** Determines where a batch may be split. */
  public enum Role {
    INDEPENDENT,
    BEGINS_TRANSACTION,
    CONTINUES_TRANSACTION,
    /**
     * A rename, or the start or end of a snapshot. Consumers move or delete documents when they
     * receive it, so it must not be stored unless all earlier messages are.
     */
    BARRIER
  }

  public OutgoingMessage(String subject, byte[] id, byte[] body) {
    this(subject, id, body, Role.INDEPENDENT);
  }

  public OutgoingMessage as(Role other) {
    return other == role ? this : new OutgoingMessage(subject, id, body, other);
  }

  public OutgoingMessage withId(byte[] other) {
    return new OutgoingMessage(subject, other, body, role);
  }

  public int bytes() {
    return subject.length() + id.length + body.length;
  }
}
