/** Replicates indexes, collection options, views and shard keys. */
package dev.millrace.targets.mongodb.definitions;
