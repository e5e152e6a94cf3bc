package dev.millrace.targets.nats.stream;

import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.MessageHeader;
import dev.millrace.targets.nats.message.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes a message that is left over from a batch that the server stored only in part.
 *
 * @param event the change stream position, if the message is a change event or its dead letter
 * @param generation the id of the snapshot, if the message is a snapshot row or its dead letter
 * @param batch the id of its atomic batch; empty if it was not sent atomically
 * @param impliedBatchStart its stream sequence minus its index in the batch
 * @param batchStart the stream's last sequence before the batch. Only the batch's last message
 *     records it; 0 for the others
 */
public record Leftover(
    long sequence,
    String subject,
    Optional<LastMessage.EventPosition> event,
    Optional<String> generation,
    String batch,
    long impliedBatchStart,
    long batchStart) {
  /**
   * Matches the start of a snapshot row in every JSON format, and captures the id of its snapshot.
   */
  private static final Pattern ROW = Pattern.compile("\\{\"_id\": \\{\"_copy\": \"([^\"]+)\"");

  public static Leftover of(StoredMessage message, LastMessage.Partial classified) {
    Matcher row = ROW.matcher(message.body());
    return new Leftover(
        message.sequence(),
        message.subject(),
        classified.eventPosition(),
        row.lookingAt() ? Optional.of(row.group(1)) : Optional.empty(),
        message.header(MessageHeader.BATCH_ID).orElse(""),
        message.impliedBatchStart(),
        message.number(MessageHeader.BATCH_AFTER).orElse(0));
  }

  boolean followsGap(List<LeftoverRange> ranges) {
    return ranges.stream().anyMatch(it -> it.followsGap() && it.contains(sequence));
  }
}
