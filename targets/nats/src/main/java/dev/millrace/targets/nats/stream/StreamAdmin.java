package dev.millrace.targets.nats.stream;

import dev.millrace.model.MillraceException;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.connection.StreamAddress;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/** Uses the JetStream API to find the stream, and to read and delete messages. */
public final class StreamAdmin {
  /** The first server version whose atomic batches may carry message ids. */
  public static final String ATOMIC_SINCE = "2.12.1";

  /** The server's default limit for the number of messages in an atomic batch. */
  public static final int MAX_BATCH_MESSAGES = 1_000;

  /**
   * Limits the total size of the messages that are requested at once. The server drops a client
   * that lags by 64 MB.
   */
  private static final long MAX_FETCH_BYTES = 16 << 20;

  private static final BsonDocument EMPTY_DOCUMENT = new BsonDocument();

  private final NatsSession session;
  private final NeededSubjects needed;
  private boolean isLocated;

  public StreamAdmin(NatsSession session, NeededSubjects needed) {
    this.session = session;
    this.needed = needed;
  }

  /** Returns the stream's address. The first call looks for the stream. */
  public StreamAddress address() {
    if (!isLocated) {
      session.redirect(new StreamLocator(session, needed).locate());
      isLocated = true;
    }
    return session.address();
  }

  private String name() {
    return address().name();
  }

  /** Returns the stream's current state; empty if it does not exist. */
  public Optional<StreamView> find() {
    Reply reply = session.read("STREAM.INFO." + name(), "");
    int error = reply.errorCode();
    if (error == NatsErrors.STREAM_NOT_FOUND) {
      return Optional.empty();
    }
    if (error != 0) {
      throw refused(reply);
    }
    return Optional.of(StreamView.of(name(), reply.body()));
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
      LastMessage ours =
          message(new BsonDocument("last_by_subj", new BsonString(address().allSubjects())));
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
    return session.readAll("STREAM.MSG.GET." + name(), request).stream()
        .filter(reply -> found(reply, NatsErrors.NO_MESSAGE))
        .map(reply -> StoredMessage.of(reply.body().getDocument("message")))
        .toList();
  }

  /** Returns the message with this sequence; null if it does not exist. */
  @Nullable LastMessage message(long sequence) {
    return message(new BsonDocument("seq", new BsonInt64(sequence)));
  }

  private @Nullable LastMessage message(BsonDocument request) {
    Reply reply = session.read("STREAM.MSG.GET." + name(), request.toJson());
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
    Reply reply = session.read("STREAM.INFO." + name(), request.toJson());
    return found(reply, NatsErrors.STREAM_NOT_FOUND) ? Optional.of(reply.body()) : Optional.empty();
  }

  /** Returns the last message that matches a subject or wildcard. */
  public Optional<BsonDocument> last(String subject) {
    BsonDocument request = new BsonDocument("last_by_subj", new BsonString(subject));
    Reply reply = session.read("STREAM.MSG.GET." + name(), request.toJson());
    return reply.errorCode() != NatsErrors.STREAM_NOT_FOUND && found(reply, NatsErrors.NO_MESSAGE)
        ? Optional.of(reply.body().getDocument("message"))
        : Optional.empty();
  }

  /** Returns the first message at or after this sequence that matches a subject or wildcard. */
  public Optional<BsonDocument> next(String subject, long from) {
    BsonDocument request =
        new BsonDocument("seq", new BsonInt64(from))
            .append("next_by_subj", new BsonString(subject));
    Reply reply = session.read("STREAM.MSG.GET." + name(), request.toJson());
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
    Reply reply = session.change("STREAM.PURGE." + name(), request.toJson());
    if (reply.errorCode() != 0) {
      throw refused(reply);
    }
    return reply.body().getNumber("purged").longValue();
  }

  public void delete(long sequence) {
    BsonDocument request =
        new BsonDocument("seq", new BsonInt64(sequence)).append("no_erase", BsonBoolean.TRUE);
    Reply reply = session.change("STREAM.MSG.DELETE." + name(), request.toJson());
    // The error is the same for a message that has expired and a stream that denies deletes. So
    // fail only if the message still exists.
    if (reply.errorCode() != 0 && message(sequence) != null) {
      throw refused(reply);
    }
  }

  MillraceException refused(Reply reply) {
    return NatsErrors.refused(reply, name(), session.where());
  }
}
