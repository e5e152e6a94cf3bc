package dev.millrace.model;

import java.util.Map;
import java.util.Set;

/**
 * How far the views are, if some of them lag. The position and the frontier of a batch stay before
 * the oldest event whose rows are missing, but snapshots and the other views need not wait for it.
 *
 * @param frontier all events before this cluster time were read, and no later row is dated earlier
 * @param unknown the views whose older rows the source does not know. They need a snapshot that
 *     began after this start of the pipeline.
 * @param completeUpTo the views whose age the position does not show, with their own cluster times
 */
public record ViewProgress(
    long frontier, Set<Namespace> unknown, Map<Namespace, Long> completeUpTo) {}
