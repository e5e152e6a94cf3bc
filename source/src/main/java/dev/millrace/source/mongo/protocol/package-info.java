/**
 * Builds MongoDB commands, and reads their replies as raw BSON.
 *
 * <p>Start at {@code StreamCommands} and {@code ReadCommands} for the commands, and at {@code
 * RawReply} for the replies. {@code SubsetStages} applies a pipeline's filter and projection to a
 * change stream.
 */
package dev.millrace.source.mongo.protocol;
