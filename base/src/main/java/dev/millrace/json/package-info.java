/**
 * Converts raw BSON to JSON, and to the texts that serve as keys and names in targets.
 *
 * <p>Start at {@code BsonJson} for Extended JSON, or at {@code PlainJson} for ordinary JSON. {@code
 * CanonicalKey} converts a document's id to text.
 */
package dev.millrace.json;
