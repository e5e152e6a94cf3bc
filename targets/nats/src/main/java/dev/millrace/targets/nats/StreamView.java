package dev.millrace.targets.nats;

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
record StreamView(StreamMark mark, long first, BsonDocument config) {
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

  /** Whether every subject that begins with the stream's name comes here. */
  boolean coversItsName() {
    String all = mark.stream() + ".>";
    return subjects().stream().anyMatch(s -> s.equals(all) || s.equals(">") || s.equals("*.>"));
  }

  /** {@code limits}, {@code interest} or {@code workqueue}. */
  String retention() {
    return config.getString("retention", new BsonString("limits")).getValue();
  }

  boolean isAtomic() {
    return is("allow_atomic");
  }

  boolean allowsFastIngest() {
    return is("allow_batched");
  }

  /** Whether the server holds an atomic batch in files until its commit, rather than in memory. */
  boolean stagesBatchesOnDisk() {
    return hasOneReplica() && isInFiles();
  }

  /**
   * Whether an atomic batch is not atomic if the storage runs out. Without replication the server
   * checks its limits for each message while it commits ({@code processJetStreamAtomicBatchMsg}).
   * 2.14 leaves out those that do not fit. 2.15 stops at the first without a reply, and stores the
   * rest like 2.14 when it is restarted.
   */
  boolean mayStorePartOfBatch() {
    return hasOneReplica();
  }

  private boolean hasOneReplica() {
    return replicas() == 1;
  }

  int replicas() {
    return config.getNumber("num_replicas", NONE).intValue();
  }

  boolean isInFiles() {
    return config.getString("storage", new BsonString("")).getValue().equals("file");
  }

  /** Whether a new message can push old ones out, and so needs no further storage. */
  boolean makesRoom() {
    return discardsOld()
        && Stream.of("max_bytes", "max_msgs", "max_msgs_per_subject")
            .anyMatch(it -> limit(it) < Long.MAX_VALUE);
  }

  private boolean discardsOld() {
    return config.getString("discard", new BsonString("old")).getValue().equals("old");
  }

  /** Whether a batch cannot push the state of the one before it out of the stream. */
  boolean keepsRecentMessages() {
    return limit("max_msgs_per_subject") == Long.MAX_VALUE
        && limit("max_msgs") >= AMPLE_MESSAGES
        && limit("max_bytes") >= AMPLE_BYTES;
  }

  /** How long a delta may refer to a message; 0 if the stream can remove that at any time. */
  long deltaBaseNanos() {
    return keepsRecentMessages() && retention().equals("limits") ? limit("max_age") / 10 : 0;
  }

  private long limit(String setting) {
    long limit = config.getNumber(setting, NONE).longValue();
    return limit > 0 ? limit : Long.MAX_VALUE;
  }

  /** Whether the server writes into it of its own accord; such messages often expire soon. */
  boolean isWrittenByServer() {
    return config.getNumber("subject_delete_marker_ttl", NONE).longValue() > 0
        || is("allow_msg_schedules");
  }

  boolean isSilent() {
    return is("no_ack");
  }

  /**
   * The largest message in bytes, headers included. The server acknowledges one that is larger than
   * the whole stream, and discards it together with all others.
   */
  long maxMessage() {
    return Math.min(limit("max_msg_size"), discardsOld() ? limit("max_bytes") : Long.MAX_VALUE);
  }

  long duplicateWindowNanos() {
    return config.getNumber("duplicate_window", NONE).longValue();
  }

  private boolean is(String setting) {
    return config.getBoolean(setting, BsonBoolean.FALSE).getValue();
  }
}
