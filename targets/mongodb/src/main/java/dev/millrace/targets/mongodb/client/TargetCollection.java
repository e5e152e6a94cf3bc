package dev.millrace.targets.mongodb.client;

import dev.millrace.model.Namespace;
import java.util.Optional;
import org.bson.BsonBinary;

/**
 * An existing collection in the target.
 *
 * @param writtenIds the helper collection that lists the ids written during a snapshot over
 *     existing documents, so that all others can be deleted afterwards; empty if no such snapshot
 *     is running
 */
public record TargetCollection(
    Namespace name, BsonBinary uuid, Optional<TargetCollection> writtenIds) {}
