package dev.millrace.targets.nats.stream;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses the JetStream API to find, create and validate the stream, and to read and delete messages.
 */
public final class StreamAdmin {
  /** The first server version whose atomic batches may carry message ids. */
  public static final String ATOMIC_SINCE = "2.12.1";

  /** The server's default limit for the number of messages in an atomic batch. */
  public static final int MAX_BATCH_MESSAGES = 1_000;

  private static final String FAST_INGEST_SINCE = "2.14.0";

  /**
   * Limits the total size of the messages that are requested at once. The server drops a client
   * that lags by 64 MB.
   */
  private static final long MAX_FETCH_BYTES = 16 << 20;

  private static final BsonDocument EMPTY_DOCUMENT = new BsonDocument();
  private static final BsonInt32 ZERO = new BsonInt32(0);
  private static final Logger LOG = LoggerFactory.getLogger(StreamAdmin.class);

  private final NatsSession session;
  private final String stream;

  public StreamAdmin(NatsSession session, String stream) {
    this.session = session;
    this.stream = stream;
  }

  /** Returns the stream's current state; empty if it does not exist. */
  public Optional<StreamView> find() {
    Reply reply = session.read("STREAM.INFO." + stream, "");
    int error = reply.errorCode();
    if (error == NatsErrors.STREAM_NOT_FOUND) {
      return Optional.empty();
    }
    if (error != 0) {
      throw refused(reply);
    }
    return Optional.of(StreamView.of(stream, reply.body()));
  }

  /**
   * Creates the stream if it is missing, and enables atomic batches if possible.
   *
   * @throws MillraceException {@code Fatal} if the stream would lose or reject messages
   */
  public StreamView prepare(int replicas) {
    Optional<StreamView> found = find();
    StreamView view = found.isPresent() ? found.get() : create(replicas);
    Optional<MillraceException> settingsError = settingsError(view);
    if (settingsError.isPresent()) {
      throw settingsError.get();
    }
    return session.isAtLeast(ATOMIC_SINCE) && !view.isAtomic() ? allowAtomic(view) : view;
  }

  /** Returns an error if the stream's settings make it unusable. */
  public Optional<MillraceException> settingsError(StreamView view) {
    if (!view.capturesOwnSubjects()) {
      return Optional.of(
          Failure.fatal(
              "MR-NATS-SUBJECTS",
              "stream %s at %s has the subjects %s, which do not include %s.>: add that subject, or set another `sink.stream`"
                  .formatted(stream, session.where(), view.subjects(), stream)));
    }
    if (!view.retention().equals("limits")) {
      return Optional.of(
          Failure.fatal(
              "MR-NATS-RETENTION",
              "stream %s at %s has %s retention, which deletes acknowledged messages and, with them, the pipeline's resume position: use a stream with limits retention"
                  .formatted(stream, session.where(), view.retention())));
    }
    if (view.isNoAck()) {
      return Optional.of(
          Failure.fatal(
              "MR-NATS-NO-ACK",
              "stream %s at %s does not acknowledge messages, so Millrace cannot know whether they are stored: set no_ack to false"
                  .formatted(stream, session.where())));
    }
    return Optional.empty();
  }

  private StreamView create(int replicas) {
    if (!session.mayCall("STREAM.CREATE." + stream)) {
      throw mayNotCreate();
    }
    BsonDocument config =
        new BsonDocument("name", new BsonString(stream))
            .append("subjects", new BsonArray(List.of(new BsonString(stream + ".>"))))
            .append("storage", new BsonString("file"))
            .append("retention", new BsonString("limits"))
            .append("num_replicas", new BsonInt32(replicas));
    if (session.isAtLeast(ATOMIC_SINCE)) {
      config.append("allow_atomic", BsonBoolean.TRUE);
    }
    if (replicas == 1 && session.isAtLeast(FAST_INGEST_SINCE)) {
      config.append("allow_batched", BsonBoolean.TRUE);
    }
    Reply reply = session.change("STREAM.CREATE." + stream, config.toJson());
    int error = reply.errorCode();
    if (error == NatsErrors.STREAM_NAME_IN_USE) {
      // Another process has created the stream in the meantime.
      return find().orElseThrow(() -> refused(reply));
    }
    if (error == NatsErrors.SUBJECTS_OVERLAP) {
      throw Failure.fatal(
          "MR-NATS-SUBJECTS",
          "cannot create stream %s at %s: another stream already has some of the subjects %s.>. Set `sink.stream` to that stream, or narrow its subjects"
              .formatted(stream, session.where(), stream));
    }
    if (error == NatsErrors.NO_REPLICAS) {
      throw Failure.fatal(
          "MR-NATS-REPLICAS",
          "cannot create stream %s with %d replicas: NATS at %s is not a cluster. Set `replicas: 1`"
              .formatted(stream, replicas, session.where()));
    }
    if (NatsErrors.isAccountLimit(error)) {
      throw accountLimitError(reply.error());
    }
    if (error != 0) {
      throw refused(reply);
    }
    LOG.info("created stream {} with subjects {}.>, replicas {}", stream, stream, replicas);
    return StreamView.of(stream, reply.body());
  }

  private MillraceException mayNotCreate() {
    return Failure.transientFailure(
        "MR-NATS-PERMISSION",
        "stream %s does not exist at %s, and the NATS user of Millrace may not create it: allow \"$JS.API.STREAM.CREATE.%s\" in the user's `publish` permissions, or create the stream: `nats stream add %s --subjects '%s.>' --defaults`"
            .formatted(stream, session.where(), stream, stream, stream),
        null);
  }

  private MillraceException accountLimitError(String reason) {
    return Failure.transientFailure(
        "MR-NATS-ACCOUNT-LIMIT",
        "the limits of the NATS account at %s do not let Millrace create stream %s: %s. Raise the limits, or create the stream with a size limit: `nats stream add %s --subjects '%s.>' --max-bytes 10GB --defaults`"
            .formatted(session.where(), stream, reason, stream, stream),
        null);
  }

  /** Returns the error that would prevent creating the stream, if any. Creates nothing. */
  public Optional<MillraceException> creationError(int replicas) {
    if (!session.mayCall("STREAM.CREATE." + stream)) {
      return Optional.of(mayNotCreate());
    }
    if (!mayReadAccount()) {
      return Optional.empty();
    }
    BsonDocument account = account(replicas);
    BsonDocument limits = account.getDocument("limits", EMPTY_DOCUMENT);
    int streams = account.getNumber("streams", ZERO).intValue();
    int maxStreams = limits.getNumber("max_streams", ZERO).intValue();
    if (limits.getBoolean("max_bytes_required", BsonBoolean.FALSE).getValue()) {
      return Optional.of(accountLimitError("each stream needs a size limit"));
    }
    return maxStreams > 0 && streams >= maxStreams
        ? Optional.of(
            accountLimitError("it already has %d of %d streams".formatted(streams, maxStreams)))
        : Optional.empty();
  }

  public boolean mayReadAccount() {
    return session.mayCall("INFO");
  }

  /**
   * Returns the account's usage and limits, from the tier for this number of replicas if it has
   * one.
   */
  public BsonDocument account(int replicas) {
    BsonDocument all = session.read("INFO", "").body();
    return all.getDocument("tiers", EMPTY_DOCUMENT).getDocument("R" + replicas, all);
  }

  /** Whether the user may change the stream's settings. Changes nothing. */
  public boolean mayChange() {
    return session.mayCall("STREAM.UPDATE." + stream);
  }

  private StreamView allowAtomic(StreamView view) {
    if (!mayChange()) {
      LOG.warn(
          "stream {} does not allow atomic batches, and the NATS user of Millrace may not change the stream. Millrace sends single messages instead, so a failure can leave part of a batch in the stream. To allow atomic batches: `nats stream edit {} --allow-batch`",
          stream,
          stream);
      return view;
    }
    BsonDocument config = view.config().clone().append("allow_atomic", BsonBoolean.TRUE);
    Reply reply = update(config);
    if (reply.isError()) {
      LOG.warn(
          "stream {} does not allow atomic batches, and the server refuses to allow them ({}). Millrace sends single messages instead, so a failure can leave part of a batch in the stream",
          stream,
          reply.error());
      return view;
    }
    LOG.info("stream {}: set allow_atomic to true", stream);
    return StreamView.of(stream, reply.body());
  }

  /**
   * Updates the stream's settings. Returns an error reply if the server rejects them for good;
   * retries or throws if the error may be temporary.
   */
  private Reply update(BsonDocument config) {
    Attempts attempts = session.attempts();
    while (true) {
      Reply reply = session.change("STREAM.UPDATE." + stream, config.toJson());
      if (!reply.isError()) {
        return reply;
      }
      switch (attempts.after(NatsErrors.diagnose(reply))) {
        case REPEAT -> {}
        case RECONNECT -> throw refused(reply);
        case BLAME -> {
          return reply;
        }
      }
    }
  }

  /**
   * Returns the newest message on the pipeline's subjects, or else the stream's last message; empty
   * if neither exists. Skips messages that the server itself wrote.
   */
  public Optional<LastMessage> tail(StreamView view) {
    if (view.mark().sequence() == 0) {
      return Optional.empty();
    }
    LastMessage last = message(view.mark().sequence());
    if (last == null || last instanceof LastMessage.Foreign) {
      LastMessage ours = message(new BsonDocument("last_by_subj", new BsonString(stream + ".>")));
      last = ours == null ? last : ours;
    }
    return last != null && isByServer(last)
        ? before(last.sequence(), view.first())
        : Optional.ofNullable(last);
  }

  /** Returns the newest message before this sequence that the server did not write itself. */
  private Optional<LastMessage> before(long sequence, long first) {
    for (long next = sequence; next > first; next -= fetchSize()) {
      for (LastMessage message : messages(Math.max(first, next - fetchSize()), next).reversed()) {
        if (!isByServer(message)) {
          return Optional.of(message);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Whether all messages after the sequence {@code ours} come from the NATS server, rather than
   * from another publisher. If some of them no longer exist, message {@code ours} must still exist.
   * Retention would have deleted that older message first, so the missing ones are then assumed to
   * be markers of the server, which expire early.
   */
  public boolean hasOnlyServerMessagesAfter(StreamView view, long ours) {
    long last = view.mark().sequence();
    long existing = 0;
    for (long next = ours + 1; next <= last; next += fetchSize()) {
      List<LastMessage> page = messages(next, Math.min(last + 1, next + fetchSize()));
      if (!page.stream().allMatch(StreamAdmin::isByServer)) {
        return false;
      }
      existing += page.size();
    }
    return existing == last - ours || message(ours) != null;
  }

  private static boolean isByServer(LastMessage message) {
    return message instanceof LastMessage.Foreign it && it.isByServer();
  }

  /** How many messages to ask for at once: each may be as large as the server allows. */
  public long fetchSize() {
    return Math.clamp(MAX_FETCH_BYTES / session.maxPayload(), 1, 16);
  }

  private List<LastMessage> messages(long from, long to) {
    return stored(from, to).stream().map(LastMessage::of).toList();
  }

  /** Returns the existing messages in a range of sequences, in order. {@code to} is exclusive. */
  public List<StoredMessage> stored(long from, long to) {
    List<String> request =
        LongStream.range(from, to)
            .mapToObj(sequence -> new BsonDocument("seq", new BsonInt64(sequence)).toJson())
            .toList();
    return session.readAll("STREAM.MSG.GET." + stream, request).stream()
        .filter(reply -> found(reply, NatsErrors.NO_MESSAGE))
        .map(reply -> StoredMessage.of(reply.body().getDocument("message")))
        .toList();
  }

  /** Returns the message with this sequence; null if it does not exist. */
  @Nullable LastMessage message(long sequence) {
    return message(new BsonDocument("seq", new BsonInt64(sequence)));
  }

  private @Nullable LastMessage message(BsonDocument request) {
    Reply reply = session.read("STREAM.MSG.GET." + stream, request.toJson());
    int error = reply.errorCode();
    if (error == NatsErrors.NO_MESSAGE) {
      return null;
    }
    if (error != 0) {
      throw refused(reply);
    }
    return LastMessage.of(reply.body().getDocument("message"));
  }

  /**
   * Returns the stream's info with one page of matching subjects; empty if the stream is missing.
   */
  public Optional<BsonDocument> subjects(String filter, int offset) {
    BsonDocument request =
        new BsonDocument("subjects_filter", new BsonString(filter))
            .append("offset", new BsonInt32(offset));
    Reply reply = session.read("STREAM.INFO." + stream, request.toJson());
    return found(reply, NatsErrors.STREAM_NOT_FOUND) ? Optional.of(reply.body()) : Optional.empty();
  }

  /** Returns the last message that matches a subject or wildcard. */
  public Optional<BsonDocument> last(String subject) {
    BsonDocument request = new BsonDocument("last_by_subj", new BsonString(subject));
    Reply reply = session.read("STREAM.MSG.GET." + stream, request.toJson());
    return reply.errorCode() != NatsErrors.STREAM_NOT_FOUND && found(reply, NatsErrors.NO_MESSAGE)
        ? Optional.of(reply.body().getDocument("message"))
        : Optional.empty();
  }

  /** Returns the first message at or after this sequence that matches a subject or wildcard. */
  public Optional<BsonDocument> next(String subject, long from) {
    BsonDocument request =
        new BsonDocument("seq", new BsonInt64(from))
            .append("next_by_subj", new BsonString(subject));
    Reply reply = session.read("STREAM.MSG.GET." + stream, request.toJson());
    return found(reply, NatsErrors.NO_MESSAGE)
        ? Optional.of(reply.body().getDocument("message"))
        : Optional.empty();
  }

  private boolean found(Reply reply, int notFoundCode) {
    int error = reply.errorCode();
    if (error != 0 && error != notFoundCode) {
      throw refused(reply);
    }
    return error == 0;
  }

  /** Deletes the matching messages, and returns their number. */
  public long purge(BsonDocument request) {
    Reply reply = session.change("STREAM.PURGE." + stream, request.toJson());
    if (reply.errorCode() != 0) {
      throw refused(reply);
    }
    return reply.body().getNumber("purged").longValue();
  }

  public void delete(long sequence) {
    BsonDocument request =
        new BsonDocument("seq", new BsonInt64(sequence)).append("no_erase", BsonBoolean.TRUE);
    Reply reply = session.change("STREAM.MSG.DELETE." + stream, request.toJson());
    // The error is the same for a message that has expired and a stream that denies deletes. So
    // fail only if the message still exists.
    if (reply.errorCode() != 0 && message(sequence) != null) {
      throw refused(reply);
    }
  }

  private MillraceException refused(Reply reply) {
    return NatsErrors.refused(reply, stream, session.where());
  }
}
