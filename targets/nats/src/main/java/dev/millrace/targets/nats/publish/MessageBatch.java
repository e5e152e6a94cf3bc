package dev.millrace.targets.nats.publish;

import dev.millrace.model.Term;
import dev.millrace.targets.nats.message.MessageHeader;
import dev.millrace.targets.nats.message.MessageIds;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.message.OutgoingMessage.Role;
import java.util.List;

/**
 * The messages of a batch, and the checkpoint that the last of them carries.
 *
 * @param messages not empty
 */
record MessageBatch(
    List<OutgoingMessage> messages,
    SerializedCheckpoint state,
    CheckpointLocation checkpointLocation) {
  /** The part of the last message that contains the checkpoint. */
  enum CheckpointLocation {
    HEADER,
    /** The checkpoint is the body of an extra message at the end of the batch. */
    BODY,
    /**
     * The checkpoint is left out, because it does not fit or a later part of the batch carries it.
     */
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

  /** Returns the first messages. They carry the checkpoint only if they are the whole batch. */
  MessageBatch first(int count) {
    return count == size()
        ? this
        : new MessageBatch(messages.subList(0, count), state, CheckpointLocation.NOWHERE);
  }

  /**
   * Returns up to {@code limit} messages. Splits a transaction only if it exceeds the limit by
   * itself.
   */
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

  /**
   * Returns the first message, whatever its role, and those that follow it before the next {@link
   * Role#BARRIER} message.
   */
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

  /** Returns an upper bound for the storage that the server needs for this batch. */
  long storageBytes() {
    long bytes = state.json().length;
    for (OutgoingMessage message : messages) {
      bytes += message.bytes() + CheckpointWriter.HEADER_OVERHEAD_BYTES;
    }
    return bytes;
  }

  /** Returns the batch with an id on every message, as {@code ChainPublisher} requires. */
  MessageBatch withIds(MessageIds ids) {
    return new MessageBatch(
        messages.stream()
            .map(it -> it.id().length > 0 ? it : it.withId(ids.unique("read")))
            .toList(),
        state,
        checkpointLocation);
  }

  /** Returns the messages from this index on. */
  MessageBatch from(int index) {
    return new MessageBatch(messages.subList(index, size()), state, checkpointLocation);
  }

  /**
   * Writes the checkpoint on the last message, and the term on all others. If the batch is
   * interrupted, the stream's last message then still identifies its writer.
   */
  void putCheckpointOrTerm(int index, HeaderWriter headers, Term term) {
    if (isLast(index)) {
      putCheckpoint(headers, term);
    } else {
      headers.put(MessageHeader.TERM, term.number());
    }
  }

  /** Writes the headers of the batch's last message, which contain or locate the checkpoint. */
  void putCheckpoint(HeaderWriter headers, Term term) {
    if (checkpointLocation == CheckpointLocation.NOWHERE) {
      headers.put(MessageHeader.TERM, term.number());
      return;
    }
    if (checkpointLocation == CheckpointLocation.HEADER) {
      headers.put(MessageHeader.STATE, state.json());
    } else {
      headers.put(MessageHeader.STATE_IN_BODY, 1).put(MessageHeader.TERM, term.number());
    }
    if (!state.isWhole()) {
      headers.put(MessageHeader.COPY_AT, state.baseSequence());
    }
  }
}
