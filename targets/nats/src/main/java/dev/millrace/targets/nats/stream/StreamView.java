package dev.millrace.targets.nats.stream;

import dev.millrace.targets.nats.connection.SubjectPatterns;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * A stream as {@code STREAM.INFO} describes it.
 *
 * @param first the sequence of the oldest message
 * @param config the whole configuration, also the settings that only newer servers know
 */
public record StreamView(StreamMark mark, long first, BsonDocument config) {
  private static final BsonInt32 NONE = new BsonInt32(-1);
  private static final long AMPLE_MESSAGES = 100_000;
  private static final long AMPLE_BYTES = 256L << 20;

  static StreamView of(String name, BsonDocument info) {
    return new StreamView(
        new StreamMark(
            name,
            info.getString("created").getValue(),
            info.getDocument("state").getNumber("last_seq").longValue()),
        info.getDocument("state").getNumber("first_seq").longValue(),
        info.getDocument("config"));
  }

  List<String> subjects() {
    return config.getArray("subjects", new BsonArray()).stream()
        .map(subject -> subject.asString().getValue())
        .toList();
  }

  /** Whether the stream stores all messages that match this subject or wildcard. */
  public boolean captures(String subject) {
    return subjects().stream().anyMatch(it -> SubjectPatterns.covers(it, subject));
  }

  boolean capturesAnyOf(String wildcard) {
    return subjects().stream().anyMatch(it -> SubjectPatterns.overlap(it, wildcard));
  }

  /** Adds subjects to the stream's, and omits those that they cover. NATS rejects overlaps. */
  List<String> subjectsWith(List<String> added) {
    return Stream.concat(
            subjects().stream()
                .filter(it -> added.stream().noneMatch(one -> SubjectPatterns.covers(one, it))),
            added.stream())
        .toList();
  }

  /** Returns this view for a stream that Millrace first saw with that creation time. */
  StreamView knownAs(String firstCreated) {
    return new StreamView(mark.knownAs(firstCreated), first, config);
  }

  /**
   * Whether the stream has had a message with this sequence, and has removed it and all older ones.
   */
  boolean hasRemovedThrough(long sequence) {
    return first > sequence && config.getNumber("first_seq", NONE).longValue() <= sequence;
  }

  /** {@code limits}, {@code interest} or {@code workqueue}. */
  String retention() {
    return config.getString("retention", new BsonString("limits")).getValue();
  }

  public boolean isAtomic() {
    return is("allow_atomic");
  }

  public boolean allowsFastIngest() {
    return is("allow_batched");
  }

  /** Whether the server holds an atomic batch in files until its commit, rather than in memory. */
  public boolean stagesBatchesOnDisk() {
    return hasOneReplica() && isInFiles();
  }

  /**
   * Whether an atomic batch may be stored incompletely if the storage runs out. Without
   * replication, the server checks its limits for each message during the commit ({@code
   * processJetStreamAtomicBatchMsg}). Version 2.14 leaves out the messages that do not fit. Version
   * 2.15 stops at the first of them without a reply, and stores the rest like 2.14 when it
   * restarts.
   */
  public boolean mayStorePartOfBatch() {
    return hasOneReplica();
  }

  private boolean hasOneReplica() {
    return replicas() == 1;
  }

  public int replicas() {
    return config.getNumber("num_replicas", NONE).intValue();
  }

  public boolean isInFiles() {
    return config.getString("storage", new BsonString("")).getValue().equals("file");
  }

  /** Whether a new message can push old ones out, and so needs no further storage. */
  public boolean makesRoom() {
    return discardsOld()
        && Stream.of("max_bytes", "max_msgs", "max_msgs_per_subject")
            .anyMatch(it -> limit(it) < Long.MAX_VALUE);
  }

  private boolean discardsOld() {
    return config.getString("discard", new BsonString("old")).getValue().equals("old");
  }

  /**
   * Whether the limits are high enough that a batch cannot evict the previous batch's checkpoint.
   */
  public boolean keepsRecentMessages() {
    return limit("max_msgs_per_subject") == Long.MAX_VALUE
        && limit("max_msgs") >= AMPLE_MESSAGES
        && limit("max_bytes") >= AMPLE_BYTES;
  }

  /**
   * A checkpoint can refer to an earlier message for its unchanged parts. Returns the stream's
   * limits that decide how long such a message is kept. A retention other than {@code limits}
   * allows no reference, because it can delete that message at any time.
   */
  public DeltaLimits deltaLimits() {
    return retention().equals("limits")
        ? new DeltaLimits(
            limit("max_msgs"),
            limit("max_bytes"),
            limit("max_age"),
            limit("max_msgs_per_subject") < Long.MAX_VALUE)
        : DeltaLimits.NONE;
  }

  private long limit(String setting) {
    long limit = config.getNumber(setting, NONE).longValue();
    return limit > 0 ? limit : Long.MAX_VALUE;
  }

  /** Whether the server writes its own messages to the stream. Such messages often expire soon. */
  public boolean isWrittenByServer() {
    return config.getNumber("subject_delete_marker_ttl", NONE).longValue() > 0
        || is("allow_msg_schedules");
  }

  boolean isNoAck() {
    return is("no_ack");
  }

  /**
   * Returns the size limit of a message in bytes, including headers. If the stream discards old
   * messages, its total limit {@code max_bytes} counts too: the server would acknowledge a larger
   * message, and then discard it along with all others.
   */
  public long maxMessageBytes() {
    return Math.min(limit("max_msg_size"), discardsOld() ? limit("max_bytes") : Long.MAX_VALUE);
  }

  public long duplicateWindowNanos() {
    return config.getNumber("duplicate_window", NONE).longValue();
  }

  private boolean is(String setting) {
    return config.getBoolean(setting, BsonBoolean.FALSE).getValue();
  }
}
