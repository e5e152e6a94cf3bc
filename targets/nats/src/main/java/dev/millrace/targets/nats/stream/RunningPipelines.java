package dev.millrace.targets.nats.stream;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.Reply;
import java.util.Optional;

/**
 * Shows whose a stream is while it has no message that would. A running pipeline answers requests
 * for its checkpoint. Nothing is stored, so the answers end with its connection.
 */
public final class RunningPipelines {
  private final NatsSession session;
  private boolean hasAnnounced;

  public RunningPipelines(NatsSession session) {
    this.session = session;
  }

  /** Answers later requests about the stream with this checkpoint. Only the first call counts. */
  public void announce(StreamMark stream, Checkpoint checkpoint) {
    if (!hasAnnounced) {
      hasAnnounced = true;
      session.answer(subject(stream), checkpoint.with(CopyState.NONE).toJson());
    }
  }

  public boolean hasAnnounced() {
    return hasAnnounced;
  }

  /**
   * Returns the checkpoint of the stream's pipeline; empty if none answers, or the user may not
   * ask.
   */
  public Optional<Checkpoint> of(StreamMark stream) {
    return session
        .ask(subject(stream))
        .map(Reply::body)
        .filter(it -> it.containsKey("token"))
        .map(Checkpoint::of);
  }

  /** Whether NATS confirms that no pipeline runs for this stream. */
  public boolean isNoneRunning(StreamMark stream) {
    return session.ask(subject(stream)).filter(Reply::hasNoResponders).isPresent();
  }

  /**
   * Every user of Millrace may subscribe to inboxes. The creation time tells streams of the same
   * name in different JetStream domains apart.
   */
  private static String subject(StreamMark stream) {
    return "_INBOX.millrace.%s.%s"
        .formatted(stream.stream(), stream.firstCreated().replaceAll("\\D", ""));
  }
}
