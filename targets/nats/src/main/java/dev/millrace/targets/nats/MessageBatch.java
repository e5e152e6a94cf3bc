package dev.millrace.targets.nats;

import dev.millrace.model.Term;
import java.util.List;

/**
 * A parcel's messages with the state that the last of them carries.
 *
 * @param messages not empty
 */
record MessageBatch(List<OutgoingMessage> messages, StateText state, Place place) {
  /** Where in the last message the state is. */
  enum Place {
    HEADER,
    /** It is the message. */
    BODY,
    /** Nowhere: it had no room, and the message's resume token says enough. */
    NOWHERE
  }

  int size() {
    return messages.size();
  }

  OutgoingMessage get(int index) {
    return messages.get(index);
  }

  boolean isLast(int index) {
    return index == messages.size() - 1;
  }

  /** The first message alone, without the state. */
  MessageBatch first() {
    return new MessageBatch(messages.subList(0, 1), state, Place.NOWHERE);
  }

  /** The messages from this one on. */
  MessageBatch from(int index) {
    return new MessageBatch(messages.subList(index, size()), state, place);
  }

  /** For a batch that may be cut: whichever message comes to be last tells who wrote it. */
  void putStateOrTerm(int index, HeaderWriter headers, Term term) {
    if (isLast(index)) {
      putState(headers, term);
    } else {
      headers.put(MessageHeader.TERM, term.number());
    }
  }

  /** Puts the headers of the last message by which its state is found. */
  void putState(HeaderWriter headers, Term term) {
    if (place == Place.NOWHERE) {
      headers.put(MessageHeader.TERM, term.number());
      return;
    }
    if (place == Place.HEADER) {
      headers.put(MessageHeader.STATE, state.json());
    } else {
      headers.put(MessageHeader.STATE_IN_BODY, 1).put(MessageHeader.TERM, term.number());
    }
    if (!state.isWhole()) {
      headers.put(MessageHeader.COPY_AT, state.copyAt());
    }
  }
}
