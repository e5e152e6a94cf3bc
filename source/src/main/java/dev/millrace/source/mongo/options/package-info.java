/**
 * What a pipeline reads from MongoDB.
 *
 * <p>Start at {@link MongoSourceOptions}. {@link Scope} selects the collections.
 */
package dev.millrace.source.mongo.options;
