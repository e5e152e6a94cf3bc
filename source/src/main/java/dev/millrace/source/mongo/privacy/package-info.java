/**
 * Masks, hashes or removes private fields before a document reaches the engine.
 *
 * <p>Start at {@code PrivateFieldRewriter}.
 */
package dev.millrace.source.mongo.privacy;
