/**
 * Reads MongoDB's change stream, and turns its events into changes for the engine.
 *
 * <p>Start at {@code MongoSource}. {@code ResumingCursor} sends the commands, {@code ChangeDecoder}
 * decodes the events, and {@code StreamWatch} detects a stream that is stuck.
 */
package dev.millrace.source.mongo.stream;
