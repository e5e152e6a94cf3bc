/**
 * Reads the documents that change events lack, such as the whole document after an update.
 *
 * <p>Start at {@code DocumentLookup}. {@code LookupQueue} runs the queries ahead of the delivery,
 * and {@code WindowReader} combines those of a series of consecutive events, called a window.
 */
package dev.millrace.source.mongo.lookup;
