package dev.millrace.model;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The effect that a series of change events has on MongoDB views. MongoDB reports no events for a
 * view itself, so Millrace follows the underlying collections, and reads the affected rows of each
 * view again.
 *
 * @param lastEvent the cluster time and database of the newest event so far; null if the stream has
 *     had no event yet
 * @param rows the present state of the rows that may have changed, as read again from the views
 * @param outdated the views that need a snapshot, because Millrace cannot tell which of their rows
 *     the events affect
 */
public record ViewChanges(
    @Nullable Landmark lastEvent,
    List<Change.Renewed> rows,
    Set<Namespace> outdated,
    ViewProgress progress) {}
