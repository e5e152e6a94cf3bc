package dev.millrace.source.mongo.lookup;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;

/**
 * Warns of documents that have the same {@code _id} on different shards, once for each collection.
 * Thread-safe.
 */
public final class SharedIds {
  private final WarnOnce warnings = new WarnOnce(SharedIds.class);

  public void found(Namespace namespace, RawValue id) {
    warnings.warn(
        namespace,
        () ->
            Warning.of(
                    "MR-SOURCE-SAME-ID",
                    "the target keeps only one of the documents with _id {id} in collection {collection}, because several shards have such a document. Other ids may be affected too",
                    CanonicalKey.of(id),
                    namespace)
                .advice("Give each document an _id of its own"));
  }
}
