package dev.millrace.source.mongo.internal.lookup;

import java.util.Map;

/**
 * What was looked up for consecutive events.
 *
 * @param from the {@linkplain ReadAhead place} of the first event
 * @param until the place after the last event
 * @param bytes the memory that the results hold
 * @param events the number of events that were examined
 */
record LookupWindow(
    long from,
    long until,
    Map<CollectionId, CollectionLookup> collections,
    long bytes,
    int events) {}
