package dev.millrace.targets.nats;

import dev.millrace.model.Term;
import dev.millrace.targets.nats.OutgoingMessage.Role;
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

  /** The first messages; without the state, unless these are all. */
  MessageBatch first(int count) {
    return count == size()
        ? this
        : new MessageBatch(messages.subList(0, count), state, Place.NOWHERE);
  }

  /** As many first messages as fit; it divides a transaction only if that alone is too long. */
  MessageBatch atMost(int limit) {
    if (size() <= limit) {
      return this;
    }
    int count = limit;
    while (count > 0 && get(count).role() == Role.CONTINUES_TRANSACTION) {
      count--;
    }
    return first(count > 0 ? count : limit);
  }

  /** The first message, and those that follow it before the next {@link Role#BARRIER}. */
  MessageBatch untilBarrier() {
    int count = 1;
    while (count < size() && get(count).role() != Role.BARRIER) {
      count++;
    }
    return first(count);
  }

  boolean hasTransaction() {
    return messages.stream()
        .anyMatch(
            it -> it.role() == Role.BEGINS_TRANSACTION || it.role() == Role.CONTINUES_TRANSACTION);
  }

  /** At least as many bytes as the server counts for it. */
  long storageBytes() {
    long bytes = state.json().length;
    for (OutgoingMessage message : messages) {
      bytes += message.bytes() + StateWriter.HEADERS_REST;
    }
    return bytes;
  }

  /** With an id for each message, which a chain needs. */
  MessageBatch identified(MessageIds ids) {
    return new MessageBatch(
        messages.stream()
            .map(it -> it.id().length > 0 ? it : it.withId(ids.unique("read")))
            .toList(),
        state,
        place);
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
