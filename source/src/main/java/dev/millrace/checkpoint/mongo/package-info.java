/** Stores checkpoints in a MongoDB collection. Start at {@code MongoCheckpointStore}. */
package dev.millrace.checkpoint.mongo;
