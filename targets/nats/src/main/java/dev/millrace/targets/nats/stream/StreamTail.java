package dev.millrace.targets.nats.stream;

import dev.millrace.targets.nats.message.LastMessage;
import java.util.List;
import java.util.Optional;

/**
 * The end of the stream, as read at startup.
 *
 * @param last the pipeline's newest message, or else the stream's last; empty if there is neither
 * @param leftovers the messages after the newest checkpoint, in order. They belong to batches that
 *     were stored only in part
 * @param ranges the sequences of these messages, and of earlier partial batches that still need
 *     repair
 */
public record StreamTail(
    Optional<LastMessage> last, List<Leftover> leftovers, List<LeftoverRange> ranges) {}
