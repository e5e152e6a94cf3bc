package dev.millrace.targets.nats.connection;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.sink.internal.Escalation.Cure;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.support.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.bson.BSONException;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * One connection to NATS, which never reconnects. Each request, and each publish that needs a
 * reply, gets a request number. All replies arrive in one inbox, with that number. Only {@link
 * #close} and {@code bytesReceived} are thread-safe.
 */
public final class NatsSession implements AutoCloseable {
  /**
   * How often a waiting session checks for reasons why no reply will come, such as a missing
   * permission or a new stream leader.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);

  private static final int POLLS_FOR_CLIENT = 3;
  private static final int NO_RESPONDERS = 503;
  private static final int TOO_MANY_REQUESTS = 429;

  private final Connection connection;
  private final LastErrorListener errors;
  private final LinkTraffic traffic;
  private final String where;
  private final String inbox;
  private final Subscription replies;
  private final ServerOrder order;
  private final Escalation escalation;
  private StreamAddress address;
  private long number;

  /** The stream's leader, as last reported by the server; null until then. */
  private @Nullable StreamLeader leader;

  private NatsSession(Dialer.Link link, StreamAddress address, Escalation escalation) {
    this.escalation = escalation;
    this.order = link.order();
    this.connection = link.connection();
    this.errors = link.errors();
    this.traffic = link.traffic();
    this.where = link.where();
    this.address = address;
    this.inbox = connection.createInbox() + ".";
    this.replies = connection.subscribe(inbox + ">");
  }

  /**
   * Connects to one of the servers.
   *
   * @param name shown in the server's list of connections
   * @throws MillraceException {@code Transient} if no server answers, {@code Fatal} if the login is
   *     rejected
   */
  public static NatsSession open(
      List<Secret> servers,
      Security security,
      StreamAddress address,
      String name,
      Escalation escalation) {
    Dialer.Link link = new Dialer(servers, security, name, escalation).dial();
    try {
      return new NatsSession(link, address, escalation);
    } catch (IllegalStateException e) {
      throw Failure.transientFailure(
          "MR-NATS-UNREACHABLE",
          "NATS at %s closed the new connection immediately".formatted(link.where()),
          e);
    }
  }

  public Attempts attempts() {
    return escalation.attempts();
  }

  /** Returns the number of bytes received on this connection so far. Thread-safe. */
  public long bytesReceived() {
    return traffic.bytesReceived();
  }

  public StreamAddress address() {
    return address;
  }

  /** Directs later requests to a stream that was found under another name or in another domain. */
  public void redirect(StreamAddress found) {
    address = found;
    leader = null;
    // The search may have tried subjects that the user lacks. That must not explain a later
    // timeout.
    if (String.valueOf(connection.getLastError()).contains("Violation for Publish")) {
      connection.clearLastError();
    }
  }

  private String infoSubject() {
    return address.api("STREAM.INFO." + address.name());
  }

  /** Requests the state of the stream, and does not wait for the reply. */
  public CompletableFuture<Reply> requestStreamInfo() {
    try {
      return connection.request(infoSubject(), new byte[0]).thenApply(it -> reply(0, it));
    } catch (IllegalStateException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Replies to each request on this subject, until the connection ends. */
  public void answer(String subject, String json) {
    try {
      connection
          .createDispatcher(request -> {
            if (request.getReplyTo() != null) {
              connection.publish(request.getReplyTo(), json.getBytes(StandardCharsets.UTF_8));
            }
          })
          .subscribe(subject);
    } catch (IllegalStateException e) {
      throw connectionLost(e);
    }
  }

  /**
   * Sends a request to another client. Returns empty if that is forbidden, or no reply comes in
   * time.
   */
  public Optional<Reply> ask(String subject) {
    long requestNumber = nextNumber();
    if (!mayPublish(subject, null, "")) {
      return Optional.empty();
    }
    // The wait is short, because the client may be a frozen leader that this one must replace.
    Reply reply = null;
    for (int i = 0; reply == null && i < POLLS_FOR_CLIENT; i++) {
      reply = pollFrom(requestNumber);
    }
    return Optional.ofNullable(reply);
  }

  /** Returns an error if the connection has ended. */
  public Optional<MillraceException> loss() {
    return connection.getStatus() == Connection.Status.CONNECTED
        ? Optional.empty()
        : Optional.of(connectionLost(null));
  }

  /** Whether the server can trace a message without delivering it. */
  public boolean canTrace() {
    return isAtLeast("2.11.0");
  }

  /**
   * Returns headers that make the server trace a message without delivering or storing it.
   *
   * @param reportTo the user must be allowed to publish to it, or nats-server 2.15 rejects that
   *     subject and does not test the message
   */
  public static Headers traceOnly(String reportTo) {
    return new Headers()
        .put("Nats-Trace-Only", "true")
        .put("Nats-Trace-Dest", reportTo)
        .put("Nats-Expected-Stream", "none");
  }

  /**
   * Returns the report of each server that a message would pass; none if the user may not trace.
   */
  public List<BsonDocument> trace(String subject) {
    long requestNumber = takeNumber();
    publish(subject, traceOnly(inbox + requestNumber), new byte[0]);
    List<BsonDocument> reports = new ArrayList<>();
    LinkTraffic.Wait wait = traffic.beginWait();
    // Each report gives the number of servers to which its server has forwarded the message.
    int forwarded = 0;
    boolean hasFirstReport = false;
    while ((!hasFirstReport || reports.size() <= forwarded)
        && !wait.isOver()
        && !isForbidden(subject)
        && !isForbidden(inbox)) {
      Reply report = pollFrom(requestNumber);
      if (report != null) {
        reports.add(report.body());
        forwarded += report.body().getNumber("hops", new BsonInt32(0)).intValue();
        hasFirstReport |= isOfConnectedServer(report.body());
      }
    }
    return reports;
  }

  private boolean isOfConnectedServer(BsonDocument report) {
    return report
        .getDocument("server")
        .getString("id")
        .getValue()
        .equals(connection.getServerInfo().getServerId());
  }

  public String where() {
    return where;
  }

  public boolean isAtLeast(String version) {
    return connection.getServerInfo().isSameOrNewerThanVersion(version);
  }

  public String version() {
    return connection.getServerInfo().getVersion();
  }

  boolean hasJetStream() {
    return connection.getServerInfo().isJetStreamAvailable();
  }

  /** Returns the server's size limit for headers and body together, in bytes. */
  public long maxPayload() {
    return connection.getMaxPayload();
  }

  /**
   * Returns the maximum length of a reply subject, which counts towards the protocol line's limit.
   */
  public int replySubjectLength() {
    return inbox.length() + Long.toString(Long.MAX_VALUE).length();
  }

  /** Returns the next request number, without allocating it. */
  public long nextNumber() {
    return number + 1;
  }

  /** Allocates a request number, as {@link #publishInBatch} needs. */
  public long takeNumber() {
    traffic.requestBegins(++number);
    return number;
  }

  /**
   * Publishes a message of a batch in JetStream's fast ingest protocol. Any number of replies may
   * come, all with the request number {@code batch}.
   *
   * @param control the end of the reply subject, from which the server reads what to do
   */
  public void publishInBatch(
      long batch, String control, String subject, Headers headers, byte[] body) {
    send(subject, inbox + batch + '.' + control, headers, body);
  }

  /** Publishes without asking for a reply. */
  public void publish(String subject, Headers headers, byte[] body) {
    send(subject, null, headers, body);
  }

  /** Publishes a message, and returns the request number that its reply will have. */
  public long publishForReply(String subject, @Nullable Headers headers, byte[] body) {
    send(subject, inbox + takeNumber(), headers, body);
    return number;
  }

  /**
   * Makes a read-only call of the JetStream API, such as {@code STREAM.INFO.name}. Repeats it
   * during a leader election of the stream or cluster, because the new leader never receives
   * earlier calls.
   *
   * @throws MillraceException if JetStream does not answer or is not enabled, or the user lacks the
   *     permission. Other errors are returned in the reply
   */
  public Reply read(String call, String body) {
    return withRetries(() -> readFromLeader(call, body));
  }

  private Reply withRetries(Supplier<Reply> call) {
    Attempts attempts = attempts();
    LinkTraffic.Wait wait = traffic.beginWait();
    Reply reply = call.get();
    while (isTransient(reply)
        && !wait.isOver()
        && attempts.after(Diagnosis.PASSING) == Cure.REPEAT) {
      reply = call.get();
    }
    return checked(reply);
  }

  private static boolean isTransient(Reply reply) {
    return reply.isError() && NatsErrors.diagnose(reply).equals(Diagnosis.PASSING);
  }

  /** Like {@link #read}, but returns a temporary error or a missing JetStream in the reply. */
  public Reply readFromLeader(String call, String body) {
    long first = nextNumber();
    LinkTraffic.Wait wait = traffic.beginWait();
    boolean isArriving = false;
    while (true) {
      // Do not repeat the call while a large reply is arriving: the server would send it again.
      if (!isArriving) {
        publishForReply(address.api(call), null, body.getBytes(StandardCharsets.UTF_8));
      }
      long received = traffic.bytesReceived();
      Reply reply = pollFrom(first);
      isArriving = reply == null && traffic.bytesReceived() > received;
      boolean isTimedOut = wait.isOver();
      if (reply != null && (isTimedOut || !isWithoutLeader(reply))) {
        return reply;
      }
      throwIfForbidden(address.api(call));
      if (isTimedOut) {
        throw timeoutError(wait);
      }
      if (reply != null) {
        // Pause for one poll interval before the retry: no reply has this request number.
        pollFrom(nextNumber());
      }
    }
  }

  /**
   * Makes an API call that changes something. Unlike {@link #read}, repeats it only after a reply
   * with a temporary error, and never because a reply is missing.
   */
  public Reply change(String call, String body) {
    return withRetries(() -> changeOnce(call, body));
  }

  private Reply changeOnce(String call, String body) {
    long requestNumber =
        publishForReply(address.api(call), null, body.getBytes(StandardCharsets.UTF_8));
    LinkTraffic.Wait wait = traffic.beginWait();
    while (true) {
      Reply reply = pollFrom(requestNumber);
      if (reply != null) {
        return reply;
      }
      throwIfForbidden(address.api(call));
      if (wait.isOver()) {
        throw timeoutError(wait);
      }
    }
  }

  /** Makes read-only API calls concurrently, and returns the replies in the order of the calls. */
  public List<Reply> readAll(String call, List<String> bodies) {
    long first = nextNumber();
    bodies.forEach(
        body -> publishForReply(address.api(call), null, body.getBytes(StandardCharsets.UTF_8)));
    List<Reply> all = repliesFrom(first, bodies.size());
    return IntStream.range(0, all.size())
        .mapToObj(i -> isTransient(all.get(i)) ? read(call, bodies.get(i)) : all.get(i))
        .toList();
  }

  /**
   * Tests a permission by publishing this message, which must have no effect. The server reports
   * only violations, and does so before it answers the next ping.
   */
  public boolean mayPublish(String subject, @Nullable Headers headers, String body) {
    publishForReply(subject, headers, body.getBytes(StandardCharsets.UTF_8));
    LinkTraffic.Wait wait = traffic.beginWait();
    try {
      connection.flush(wait.limit());
    } catch (TimeoutException e) {
      throw timeoutError(wait);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    return !isForbidden(subject);
  }

  /**
   * Whether the user may make this API call. The test sends an empty request, which changes
   * nothing.
   */
  public boolean mayCall(String call) {
    return mayPublish(address.api(call), null, "{}");
  }

  /** Returns the user's publish permissions. Assumes all if the server does not report them. */
  public PublishRights publishRights() {
    long requestNumber = nextNumber();
    if (!mayPublish("$SYS.REQ.USER.INFO", null, "")) {
      return PublishRights.ALL;
    }
    try {
      return PublishRights.of(reply(requestNumber).body());
    } catch (MillraceException | BSONException unavailable) {
      return PublishRights.ALL;
    }
  }

  private static boolean isWithoutLeader(Reply reply) {
    return NatsErrors.isWithoutLeader(reply.errorCode())
        || StreamLeader.of(reply).filter(it -> !it.isElected()).isPresent();
  }

  private Reply checked(Reply reply) {
    if (isTransient(reply) || isWithoutLeader(reply)) {
      order.advance();
    }
    if (reply.hasNoResponders() && !address.domain().isEmpty()) {
      throw NatsErrors.noDomain(address.domain(), where);
    }
    if (reply.hasNoResponders()) {
      throw hasJetStream()
          ? Failure.transientFailure(
              "MR-NATS-UNREACHABLE", "JetStream at %s does not answer".formatted(where), null)
          : NatsErrors.noJetStream(where);
    }
    if (NatsErrors.isNoJetStream(reply.errorCode())) {
      throw NatsErrors.noJetStream(where);
    }
    StreamLeader.of(reply).ifPresent(it -> leader = it);
    return reply;
  }

  /**
   * Returns the next reply with this request number or a higher one; null after a short timeout.
   */
  private @Nullable Reply pollFrom(long first) {
    long deadline = System.nanoTime() + POLL_INTERVAL.toNanos();
    while (true) {
      Reply reply = poll(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
      if (reply == null || reply.number() >= first) {
        return reply;
      }
    }
  }

  /** Waits for the reply to this request, and discards replies to earlier requests. */
  public Reply reply(long requestNumber) {
    return repliesFrom(requestNumber, 1).getFirst();
  }

  /**
   * Waits for the replies to publishes or requests with successive numbers.
   *
   * @throws MillraceException if no reply comes in time, if the connection is lost, or if the
   *     stream has a new leader, which may not have received these messages
   */
  public List<Reply> repliesFrom(long first, int count) {
    @Nullable Reply[] replies = new Reply[count];
    int missing = count;
    LinkTraffic.Wait wait = traffic.beginWait();
    while (missing > 0) {
      Reply reply = poll(POLL_INTERVAL);
      if (reply == null) {
        throwIfForbidden(address.prefix() + ".");
        if (wait.isOver()) {
          throw timeoutError(wait);
        }
        publishForReply(infoSubject(), null, new byte[0]);
      } else if (reply.number() >= first + count) {
        checkLeader(reply);
      } else if (reply.number() >= first) {
        replies[(int) (reply.number() - first)] = reply;
        missing--;
        wait = traffic.beginWait();
      }
    }
    return List.of(replies);
  }

  private void checkLeader(Reply info) {
    if (info.isError()) {
      throw NatsErrors.refused(info, address.name(), where);
    }
    StreamLeader known = leader;
    Optional<StreamLeader> now = StreamLeader.of(info);
    if (known != null && now.isPresent() && !now.get().isSame(known)) {
      throw Failure.transientFailure(
          "MR-NATS-NO-STREAM",
          "the leader of stream %s at %s changed before it acknowledged all messages. Millrace reads the end of the stream again"
              .formatted(address.name(), where),
          null);
    }
  }

  private @Nullable Reply poll(Duration timeout) {
    Message message;
    try {
      message = replies.nextMessage(timeout);
    } catch (IllegalStateException e) {
      throw connectionLost(e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    if (message == null) {
      return null;
    }
    String subject = message.getSubject();
    int control = subject.indexOf('.', inbox.length());
    int numberEnd = control < 0 ? subject.length() : control;
    long answered = Long.parseLong(subject, inbox.length(), numberEnd, 10);
    traffic.answered(answered);
    return reply(answered, message);
  }

  private void throwIfForbidden(String subject) {
    if (isForbidden(subject)) {
      String all = subject.endsWith(".") ? subject + ">" : subject;
      throw NatsErrors.forbidden("publish", all, all, where);
    }
    if (isForbidden(inbox)) {
      throw NatsErrors.forbidden("subscribe", "_INBOX.>", "_INBOX.>", where);
    }
  }

  /** Whether the server's last error was a permission violation for a subject with this prefix. */
  private boolean isForbidden(String subject) {
    String error = connection.getLastError();
    return error != null
        && error.contains("ermissions Violation")
        && error.contains("\"" + subject);
  }

  private MillraceException timeoutError(LinkTraffic.Wait wait) {
    traffic.timedOut();
    order.advance();
    return Failure.transientFailure(
        "MR-NATS-UNREACHABLE",
        "NATS at %s did not reply within %d s%s; Millrace connects again%s"
            .formatted(
                where,
                wait.limit().toSeconds(),
                errors.last(),
                hasJetStream() || !address.domain().isEmpty()
                    ? ""
                    : ". That server has no JetStream. If the stream is behind a leaf node connection, set `sink.domain` or NATS_JS_DOMAIN to its domain"),
        null);
  }

  private static MillraceException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return Failure.transientFailure("MR-NATS-UNREACHABLE", "interrupted while waiting for NATS", e);
  }

  private static Reply reply(long number, Message message) {
    Status status = message.isStatusMessage() ? message.getStatus() : null;
    if (status != null && status.getCode() == NO_RESPONDERS) {
      return new Reply(number, true, new BsonDocument());
    }
    if (status != null && status.getCode() == TOO_MANY_REQUESTS) {
      return Reply.ofError(number, NatsErrors.QUEUE_FULL, "too many requests");
    }
    try {
      String json = new String(message.getData(), StandardCharsets.UTF_8);
      return new Reply(number, false, BsonDocument.parse(json));
    } catch (JsonParseException e) {
      throw Failure.transientFailure("MR-NATS-REFUSED", "NATS sent a reply that is not JSON", e);
    }
  }

  private void send(
      String subject, @Nullable String replyTo, @Nullable Headers headers, byte[] body) {
    long payloadBytes = body.length + (headers == null ? 0L : headers.serializedLength());
    traffic.sent(subject.length() + payloadBytes);
    try {
      connection.publish(subject, replyTo, headers, body);
    } catch (IllegalArgumentException e) {
      if (payloadBytes <= maxPayload()) {
        throw e;
      }
      throw Failure.transientFailure(
          "MR-NATS-REFUSED",
          "NATS at %s has lowered max_payload to %d bytes; Millrace connects again"
              .formatted(where, maxPayload()),
          e);
    } catch (IllegalStateException e) {
      throw connectionLost(e);
    }
  }

  private MillraceException connectionLost(@Nullable IllegalStateException e) {
    return Failure.transientFailure(
        "MR-NATS-UNREACHABLE",
        "lost the connection to NATS at %s%s; Millrace connects again"
            .formatted(where, errors.last()),
        e);
  }

  @Override
  public void close() {
    order.remember(connection.getServerInfo());
    try {
      connection.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
