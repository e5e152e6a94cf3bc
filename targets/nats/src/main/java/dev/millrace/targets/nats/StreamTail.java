package dev.millrace.targets.nats;

import java.util.List;
import java.util.Optional;

/**
 * What a start finds at the end of the stream.
 *
 * @param last the newest message of ours, or the very last of anybody's; empty if there is neither
 * @param leftovers the messages after the newest state, in order
 * @param ranges where these are, and earlier leftovers that the pipeline has not passed yet
 */
record StreamTail(
    Optional<LastMessage> last, List<Leftover> leftovers, List<LeftoverRange> ranges) {}
