/**
 * Reads MongoDB; {@link MongoSourceOpener} is the entry point. Each package in {@code internal}
 * uses only those after it:
 *
 * <ul>
 *   <li>{@code scan} reads servers without a change stream, for {@link ScanningOpener}.
 *   <li>{@code stream} reads the change stream, and {@code snapshot} existing documents.
 *   <li>{@code lookup} queries what events lack: documents, and facts about collections.
 *   <li>{@code privacy} hides private fields.
 *   <li>{@code protocol} builds commands and parses replies.
 *   <li>{@code connection} creates clients and classifies errors.
 * </ul>
 */
package dev.millrace.source.mongo;
