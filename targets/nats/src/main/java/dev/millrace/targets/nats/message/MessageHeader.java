package dev.millrace.targets.nats.message;

/** The names of the NATS headers that Millrace writes and reads. */
public final class MessageHeader {
  public static final String ID = "Nats-Msg-Id";
  public static final String EXPECTED_SEQUENCE = "Nats-Expected-Last-Sequence";
  public static final String EXPECTED_ID = "Nats-Expected-Last-Msg-Id";
  public static final String BATCH_ID = "Nats-Batch-Id";
  public static final String BATCH_SEQUENCE = "Nats-Batch-Sequence";
  public static final String BATCH_COMMIT = "Nats-Batch-Commit";

  /** Set on the marker that the server writes when it removes the last message of a subject. */
  static final String MARKER_REASON = "Nats-Marker-Reason";

  /** On messages that the server published by a schedule: the schedule's subject. */
  static final String SCHEDULER = "Nats-Scheduler";

  /** The checkpoint's JSON, on the last message of a batch. */
  public static final String STATE = "Millrace-State";

  /** Indicates that the message's body is the checkpoint's JSON. */
  public static final String STATE_IN_BODY = "Millrace-State-In-Body";

  /**
   * The sequence of an earlier message with the complete checkpoint. This message omits the
   * snapshot progress that has not changed since then.
   */
  public static final String COPY_AT = "Millrace-Copy-At";

  /** The writer's term, for fencing if the stream ends with a message that has no checkpoint. */
  public static final String TERM = "Millrace-Term";

  /** On the last message of an atomic batch: the stream's last sequence before the batch. */
  public static final String BATCH_AFTER = "Millrace-After";

  private MessageHeader() {}
}
