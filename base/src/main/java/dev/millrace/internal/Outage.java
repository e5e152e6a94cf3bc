package dev.millrace.internal;

import dev.millrace.model.Failure;
import java.time.Instant;

/**
 * The errors of a pipeline since it last delivered changes or caught up. Its starts can succeed
 * meanwhile, as when the target's disk is full.
 *
 * @param since the time of the first error
 */
public record Outage(Instant since, Failure lastError) {}
