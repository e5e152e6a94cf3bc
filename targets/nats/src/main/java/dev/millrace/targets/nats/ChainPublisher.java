package dev.millrace.targets.nats;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.Delivery;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Message by message, all of a parcel in flight, each expecting the sequence that the one before it
 * gets, and that one's id: after one that is refused all that follow are, so nothing is overtaken.
 * The sequence alone would not do: had somebody else written two messages, the third of ours would
 * find the sequence that it expects. A parcel may be cut anywhere; its messages carry the term, so
 * that the last one that got in is told from anybody else's.
 */
final class ChainPublisher implements Publisher {
  private static final Logger LOG = LoggerFactory.getLogger(ChainPublisher.class);

  private final NatsSession session;
  private final StreamAdmin admin;
  private final StreamEnd end;
  private final StateWriter states;
  private final HeaderWriter headers = new HeaderWriter();

  ChainPublisher(NatsSession session, StreamAdmin admin, StreamEnd end, StateWriter states) {
    this.session = session;
    this.admin = admin;
    this.end = end;
    this.states = states;
  }

  /**
   * Yes: each is expected by the one behind it, and after a cut the duplicate window drops those
   * that got in.
   */
  @Override
  public boolean identifiesRows() {
    return true;
  }

  @Override
  public Delivery send(MessageBatch load) {
    long first = publishFrom(load, 0);
    return () -> {
      settle(load, first);
      return end.marked(load);
    };
  }

  /** Publishes the messages from this one on; returns the number of the first one's reply. */
  private long publishFrom(MessageBatch load, int from) {
    long first = session.nextNumber();
    for (int i = from; i < load.size(); i++) {
      begin(load.get(i), end.sequence() + i - from);
      if (i > from) {
        headers.put(MessageHeader.EXPECTED_ID, load.get(i - 1).id());
      }
      publish(load, i);
    }
    return first;
  }

  private void settle(MessageBatch load, long number) {
    long first = number;
    int stored = 0;
    while (true) {
      for (Reply reply : session.repliesFrom(first, load.size() - stored)) {
        if (reply.errorCode() == NatsErrors.QUEUE_FULL) {
          oneByOne(load, stored, 0);
          return;
        }
        if (reply.isError()) {
          // So were all that follow.
          passServerMessages(reply);
          break;
        }
        if (reply.isDuplicate()) {
          passDuplicate(reply);
          // It took no sequence, so all that followed was refused.
          oneByOne(load, stored + 1, 1);
          return;
        }
        end.moveTo(reply.sequence());
        stored++;
      }
      if (stored == load.size()) {
        end.holds(load);
        return;
      }
      first = publishFrom(load, stored);
    }
  }

  /**
   * Sends messages that may be in the stream already, letting the server drop those that are. Only
   * for messages that are known not to be under way.
   *
   * @param dropped how many of this parcel were dropped so far: of those before {@code from} the
   *     last was, if any
   */
  void oneByOne(MessageBatch load, int from, int dropped) {
    int duplicates = dropped;
    boolean isLastDropped = dropped > 0;
    for (int i = from; i < load.size(); i++) {
      begin(load.get(i), end.sequence());
      Reply reply = session.reply(publish(load, i));
      while (reply.isError()) {
        passServerMessages(reply);
        begin(load.get(i), end.sequence());
        reply = session.reply(publish(load, i));
      }
      isLastDropped = reply.isDuplicate();
      if (isLastDropped) {
        passDuplicate(reply);
        duplicates++;
      } else {
        end.moveTo(reply.sequence());
      }
    }
    if (duplicates > 0) {
      LOG.info(
          "stream {}: {} of {} messages were already stored",
          end.stream(),
          duplicates,
          load.size());
    }
    if (!isLastDropped) {
      end.holds(load);
    } else if (load.place() != MessageBatch.Place.NOWHERE
        && states.isNews(load.state().checkpoint())) {
      // What it carried went with it, and must not.
      oneByOne(states.alone(load.state().checkpoint()), 0, 0);
    }
  }

  /**
   * After a message was refused: moves the end behind messages that the server itself wrote since.
   *
   * @throws MillraceException if it was refused for anything else
   */
  void passServerMessages(Reply refusal) {
    Optional<StreamView> view =
        NatsErrors.isWrongEnd(refusal.errorCode()) ? admin.find() : Optional.empty();
    boolean isMovedByServer =
        view.filter(it -> it.mark().isOfSameStream(end.mark()))
            .filter(it -> it.mark().sequence() > end.sequence())
            .filter(it -> admin.isWrittenByServer(it, end.sequence()))
            .isPresent();
    if (!isMovedByServer) {
      throw refused(refusal);
    }
    end.moveTo(view.get().mark().sequence());
  }

  /** A duplicate of what came in since we looked is another writer's. */
  private void passDuplicate(Reply reply) {
    if (reply.sequence() > end.sequence()) {
      throw wrongSequence();
    }
  }

  private void begin(OutgoingMessage message, long expected) {
    headers.begin().putId(message).put(MessageHeader.EXPECTED_SEQUENCE, expected);
  }

  private long publish(MessageBatch load, int index) {
    OutgoingMessage message = load.get(index);
    load.putStateOrTerm(index, headers, end.term());
    return session.publishForReply(message.subject(), headers.end(), message.body());
  }

  private MillraceException refused(Reply reply) {
    return NatsErrors.isWrongEnd(reply.errorCode())
        ? wrongSequence()
        : NatsErrors.refused(reply, end.stream(), session.where());
  }

  /** Whether another instance took the pipeline stands in what it wrote. */
  private MillraceException wrongSequence() {
    Optional<LastMessage> tail = admin.find().flatMap(admin::tail);
    if (tail.isPresent() && tail.get().term().compareTo(end.term()) > 0) {
      return Failure.fenced(
          "another instance has taken over the pipeline: the newest message of stream %s has term %s, and this instance has term %s"
              .formatted(end.stream(), tail.get().term(), end.term()));
    }
    return Failure.transientFailure(
        "MR-NATS-SEQUENCE",
        "stream %s at %s does not end at message %d as expected: another publisher wrote to it, or an acknowledgement was lost. Millrace reads the end of the stream again"
            .formatted(end.stream(), session.where(), end.sequence()),
        null);
  }
}
