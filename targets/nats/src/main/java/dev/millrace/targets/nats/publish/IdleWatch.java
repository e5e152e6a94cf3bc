package dev.millrace.targets.nats.publish;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.targets.nats.stream.StreamMark;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Notices that the stream may have lost messages while the pipeline has nothing to publish. NATS
 * acknowledges a message before it is on disk, so a power failure can lose it. The pipeline then
 * starts again, which delivers the lost changes. Only the sink's thread may use this class.
 */
public final class IdleWatch {
  /** How often to ask. The connection survives if the stream is on another server that fails. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final NatsSession session;
  private final WritePosition writePosition;
  private final LongSupplier nanoClock;
  private long askedAtNanos;
  private volatile Optional<MillraceException> streamError = Optional.empty();

  public IdleWatch(NatsSession session, WritePosition writePosition, LongSupplier nanoClock) {
    this.session = session;
    this.writePosition = writePosition;
    this.nanoClock = nanoClock;
    this.askedAtNanos = nanoClock.getAsLong();
  }

  /** Asks for the end of the stream if that is due. Does not wait for the reply. */
  public void poll() {
    long now = nanoClock.getAsLong();
    if (now - askedAtNanos >= INTERVAL.toNanos()) {
      askedAtNanos = now;
      StreamMark acknowledged = writePosition.mark();
      // A request without a reply needs no handling, because the next one follows.
      var _ = session.requestStreamInfo().thenAccept(it -> compare(acknowledged, it));
    }
  }

  private void compare(StreamMark acknowledged, Reply info) {
    if (info.errorCode() == NatsErrors.STREAM_NOT_FOUND) {
      streamError = Optional.of(NatsErrors.refused(info, acknowledged.stream(), session.where()));
    } else if (!info.isError()
        && info.body().getDocument("state").getNumber("last_seq").longValue()
            < acknowledged.sequence()) {
      streamError =
          Optional.of(
              Failure.transientFailure(
                  "MR-NATS-SEQUENCE",
                  "stream %s at %s no longer has message %d, which it had acknowledged. Millrace reads the end of the stream again"
                      .formatted(acknowledged.stream(), session.where(), acknowledged.sequence()),
                  null));
    }
  }

  /** Returns the reason to start the pipeline again, if there is one. */
  public Optional<MillraceException> error() {
    return streamError.or(session::loss);
  }
}
