package dev.millrace.verify;

import org.bson.BsonValue;

/**
 * A row that differs from its document.
 *
 * @param id the document's {@code _id}
 */
public record Differing(Difference how, BsonValue id) {}
