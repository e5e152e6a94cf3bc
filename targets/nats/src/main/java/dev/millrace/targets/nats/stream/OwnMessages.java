package dev.millrace.targets.nats.stream;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.StoredMessage;
import java.util.Optional;

/**
 * Finds the newest message whose position is this pipeline's. The stream may also have messages of
 * another pipeline, or of a mongodb-nats-connector for other collections. Resuming from one of them
 * would skip changes.
 */
public final class OwnMessages {
  private final StreamAdmin admin;
  private final RunningPipelines running;
  private final Optional<Checkpoint> stored;
  private final Optional<StreamMark> storedMark;
  private final Optional<PipelineIdentity> identity;
  private boolean maySucceed = true;

  /**
   * @param stream the stream, with the creation time by which the pipeline's checkpoints know it
   */
  public record Found(StreamView stream, StreamTail tail) {}

  /**
   * @param stored the checkpoint from the checkpoint store
   * @param identity empty for a command that does not start the pipeline. Only the stored
   *     checkpoint can then show whose a message is
   */
  public OwnMessages(
      StreamAdmin admin,
      RunningPipelines running,
      Optional<Checkpoint> stored,
      Optional<PipelineIdentity> identity) {
    this.admin = admin;
    this.running = running;
    this.stored = stored;
    this.storedMark = stored.flatMap(it -> StreamMark.of(it.mark()));
    this.identity = identity;
  }

  /** Notes that the pipeline has been started before, so that it has not just been renamed. */
  public void ruleOutSuccession() {
    maySucceed = false;
  }

  /**
   * @throws MillraceException {@code Fatal} if another pipeline publishes to the stream
   */
  public Found find(StreamView stream) {
    Optional<LastMessage> newest = newestCandidate(stream);
    StreamTail tail = new LastMessageReader(admin, stream, stored).read(newest);
    StreamView known = StreamRecognition.recognize(stream, tail.last(), stored);
    LastMessage last = tail.last().orElse(null);
    boolean isOfOtherPipeline = last != null && !isOwn(last, known);
    if (last == null || isOfOtherPipeline || !isByMillrace(last)) {
      identity.filter(it -> !it.overwrites()).ifPresent(it -> refuseRunningPipeline(known, it));
    }
    if (last != null && isOfOtherPipeline) {
      identity.filter(it -> !mayIgnore(last, known, it)).ifPresent(it -> refuse(last, it));
      newest = Optional.of(new LastMessage.Foreign(last.sequence()));
    } else if (known.equals(stream)) {
      return new Found(stream, tail);
    }
    return new Found(known, new LastMessageReader(admin, known, stored).read(newest));
  }

  /** Returns the newest message of Millrace, or of the connector that this pipeline replaces. */
  private Optional<LastMessage> newestCandidate(StreamView stream) {
    Optional<LastMessage> tail = admin.tail(stream);
    if (tail.isEmpty() || isByMillrace(tail.get())) {
      return tail;
    }
    long last = tail.get().sequence();
    long first = Math.max(Math.max(1, stream.first()), last - LastMessageReader.MAX_MESSAGES_BACK);
    if (isCoveredByStore(first, stream)) {
      // The stored checkpoint is at least as new as the messages before its mark.
      first = Math.min(last, storedMark.orElseThrow().sequence());
    }
    for (long next = last + 1; next > first; next -= admin.fetchSize()) {
      for (StoredMessage message :
          admin.stored(Math.max(first, next - admin.fetchSize()), next).reversed()) {
        LastMessage kind = LastMessage.of(message);
        if (isByMillrace(kind)
            || (kind instanceof LastMessage.Connector it
                && isOfOwnConnector(message, it.position()))) {
          return Optional.of(kind);
        }
      }
    }
    return Optional.of(new LastMessage.Foreign(last));
  }

  private static boolean isByMillrace(LastMessage message) {
    return message instanceof LastMessage.WithCheckpoint || message instanceof LastMessage.Partial;
  }

  private boolean isOfOwnConnector(StoredMessage message, Position position) {
    Namespace collection = message.namespace().orElse(null);
    if (identity.isEmpty()) {
      return collection == null || isFollowed(collection);
    }
    // Without a stored position, the pipeline would start from now, so an earlier one skips
    // nothing.
    boolean isSafe = stored.isEmpty() || stored.get().position().data().equals(position.data());
    return collection != null
        && isFollowed(collection)
        && !hasUnwantedOperation(message)
        && (isSafe || identity.get().hasEvent(collection, position));
  }

  private boolean isOwn(LastMessage message, StreamView stream) {
    if (!isByMillrace(message)) {
      return true;
    }
    // Checkpoints do not name the operations, so only the message shows that its pipeline has
    // others.
    boolean mayHaveOtherOperations =
        identity.filter(it -> it.omitsOperations() && !it.overwrites()).isPresent()
            && !isCoveredByStore(message.sequence(), stream);
    if (mayHaveOtherOperations && read(message).filter(this::hasUnwantedOperation).isPresent()) {
      return false;
    }
    return checkpointOf(message)
        .map(it -> isOwn(it) || isOfPredecessor(it, stream))
        .orElseGet(() -> namespaceOf(message).map(this::isFollowed).orElse(true));
  }

  private boolean isOwn(Checkpoint found) {
    return stored.filter(it -> PipelineIdentity.haveSameWriter(found, it)).isPresent()
        || identity
            .map(it -> (it.overwrites() && stored.isEmpty()) || it.hasSettingsOf(found))
            .orElseGet(this::hasNoStoredScope);
  }

  /**
   * A pipeline loses its checkpoint store if it gets another name, or follows all databases instead
   * of one. If it also gets more collections, it differs from a second pipeline only in that the
   * first no longer runs.
   */
  private boolean isOfPredecessor(Checkpoint found, StreamView stream) {
    return maySucceed
        && hasNoStoredScope()
        && identity.filter(it -> it.deliversAllOf(found)).isPresent()
        && running.isNoneRunning(stream.mark());
  }

  private boolean hasUnwantedOperation(StoredMessage message) {
    return identity.isPresent()
        && message.operation().filter(it -> !identity.get().delivers(it)).isPresent();
  }

  private boolean isFollowed(Namespace collection) {
    return stored.filter(it -> PipelineIdentity.hasFollowed(it, collection)).isPresent()
        || identity.map(it -> it.follows(collection)).orElseGet(this::hasNoStoredScope);
  }

  private boolean hasNoStoredScope() {
    return stored.map(it -> it.scope().isEmpty()).orElse(true);
  }

  /** Whether the stream is this pipeline's, although its last message has another's position. */
  private boolean mayIgnore(LastMessage other, StreamView stream, PipelineIdentity self) {
    // `position set` removes the mark, which would show that the message is from before an edit of
    // the pipeline or a move of its database.
    boolean isSetByOperator =
        storedMark.isEmpty()
            && !hasNoStoredScope()
            && checkpointOf(other)
                .filter(it -> PipelineIdentity.nameSameDatabase(it, stored.orElseThrow()))
                .isPresent();
    return self.overwrites() || isSetByOperator || isCoveredByStore(other.sequence(), stream);
  }

  /** Whether the pipeline has stored its checkpoint after this message was published. */
  private boolean isCoveredByStore(long sequence, StreamView stream) {
    return storedMark
        .filter(it -> it.isOfSameStream(stream.mark()))
        .filter(it -> sequence <= it.sequence() && it.sequence() <= stream.mark().sequence())
        .isPresent();
  }

  private void refuseRunningPipeline(StreamView stream, PipelineIdentity self) {
    Optional<Checkpoint> other = running.of(stream.mark()).filter(it -> !isOwn(it));
    if (other.isPresent()) {
      throw self.refusal(other.get(), place(), remedy());
    }
  }

  private String place() {
    return "stream " + admin.address().name();
  }

  /** A pipeline that has already run would lose its position along with its stream or its name. */
  private String remedy() {
    String keepPosition =
        hasNoStoredScope()
            ? ""
            : ", and then run `millrace position set --token %s`"
                .formatted(stored.orElseThrow().position().data());
    return "give this pipeline another `sink.stream` or NATS_STREAM_NAME%s. Consumers can still read one stream: see \"Several pipelines\" in the manual of the NATS target"
        .formatted(keepPosition);
  }

  private void refuse(LastMessage other, PipelineIdentity self) {
    throw checkpointOf(other)
        .map(it -> self.refusal(it, place(), remedy()))
        .orElseGet(() ->
            PipelineIdentity.refusal(namespaceOf(other).orElse(Namespace.NONE), place(), remedy()));
  }

  private static Optional<Checkpoint> checkpointOf(LastMessage message) {
    return message.state().map(LastMessage.WithCheckpoint::checkpoint);
  }

  private Optional<Namespace> namespaceOf(LastMessage message) {
    return read(message).flatMap(StoredMessage::namespace);
  }

  private Optional<StoredMessage> read(LastMessage message) {
    return admin.stored(message.sequence(), message.sequence() + 1).stream().findFirst();
  }
}
