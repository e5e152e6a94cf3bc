/**
 * Finds the <em>parts</em> of a view that changes affect, and lets MongoDB compute them. A part is
 * the rows of one root document, or of one group.
 *
 * <p>{@code KeyChanges} reduces events to keys. Start at {@code RootParts} and {@code GroupParts},
 * which turn keys into rows. {@code Aggregations} sends the queries.
 */
package dev.millrace.views.query;
