package dev.millrace.targets.nats;

/** The names of the NATS headers that Millrace writes and reads. */
final class MessageHeader {
  static final String ID = "Nats-Msg-Id";
  static final String EXPECTED_SEQUENCE = "Nats-Expected-Last-Sequence";
  static final String EXPECTED_ID = "Nats-Expected-Last-Msg-Id";
  static final String BATCH_ID = "Nats-Batch-Id";
  static final String BATCH_SEQUENCE = "Nats-Batch-Sequence";
  static final String BATCH_COMMIT = "Nats-Batch-Commit";

  /** Set on the marker that the server writes when it removes the last message of a subject. */
  static final String MARKER_REASON = "Nats-Marker-Reason";

  /** On messages that the server published by a schedule: the schedule's subject. */
  static final String SCHEDULER = "Nats-Scheduler";

  /** The checkpoint's JSON, on the last message of a batch. */
  static final String STATE = "Millrace-State";

  /** Indicates that the message's body is the checkpoint's JSON. */
  static final String STATE_IN_BODY = "Millrace-State-In-Body";

  /**
   * The sequence of an earlier message with the complete checkpoint. This message omits the
   * snapshot progress that has not changed since then.
   */
  static final String COPY_AT = "Millrace-Copy-At";

  /** The writer's term, for fencing if the stream ends with a message that has no checkpoint. */
  static final String TERM = "Millrace-Term";

  /** On the last message of an atomic batch: the stream's last sequence before the batch. */
  static final String BATCH_AFTER = "Millrace-After";

  private MessageHeader() {}
}
