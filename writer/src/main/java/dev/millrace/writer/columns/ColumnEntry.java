package dev.millrace.writer.columns;

import java.util.List;
import java.util.Optional;

/**
 * Millrace's stored record of the column for one document field: the column itself, whether it may
 * lack values, and which private data it is known not to contain.
 *
 * @param isMissing whether the table was found to lack the column, for example because a user has
 *     dropped it. Rows that were written meanwhile have no value for the column
 * @param privatePaths the paths of the private fields whose real values are known not to be in this
 *     column. A field is private if the settings keep its real values out of the target. If the
 *     settings later make another field private, this list shows that the column may still hold
 *     that field's values. An empty {@code Optional} if an older Millrace did not record the paths
 */
public record ColumnEntry(
    FieldColumn column, boolean isMissing, Optional<List<String>> privatePaths) {}
