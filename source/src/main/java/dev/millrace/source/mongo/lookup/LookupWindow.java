package dev.millrace.source.mongo.lookup;

import java.util.Map;

/**
 * The looked-up documents for a <em>window</em>: a series of consecutive change events whose
 * documents are looked up together.
 *
 * @param from the place of the first event, as {@link ReadAhead} numbers it
 * @param until the place after the last event
 * @param lastTime the cluster time of the last event that has a document here
 * @param bytes the memory that the results hold
 * @param events the number of events that were examined
 */
record LookupWindow(
    long from,
    long until,
    long lastTime,
    Map<CollectionId, CollectionLookup> collections,
    long bytes,
    int events) {}
