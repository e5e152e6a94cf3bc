/**
 * Reads MongoDB; {@link MongoSourceOpener} is the entry point. Each package below this one uses
 * only those after it:
 *
 * <ul>
 *   <li>{@code scan} reads servers without a change stream, for {@link ScanningOpener}.
 *   <li>{@code stream} reads the change stream, and {@code snapshot} existing documents.
 *   <li>{@code holds} finds values that the settings are meant to hide, but do not.
 *   <li>{@code fields} finds misspelt field names in the settings.
 *   <li>{@code lookup} queries what events lack: documents, and facts about collections.
 *   <li>{@code protocol} builds commands and parses replies.
 *   <li>{@code options} says what to read.
 *   <li>{@code privacy} hides private fields.
 *   <li>{@code connection} creates clients and classifies errors.
 * </ul>
 */
package dev.millrace.source.mongo;
