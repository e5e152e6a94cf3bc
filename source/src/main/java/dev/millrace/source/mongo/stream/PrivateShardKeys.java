package dev.millrace.source.mongo.stream;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.Arrays;

/**
 * Warns of a shard key with a private field. MongoDB encodes the key in the resume token of each
 * event, and Millrace cannot hide it there, because it resumes from that token.
 */
final class PrivateShardKeys {
  /** Static, because each start of a pipeline creates a decoder. */
  private static final WarnOnce WARNINGS = new WarnOnce(PrivateShardKeys.class);

  private PrivateShardKeys() {}

  /** Compares the key of an event before and after its private fields were hidden. */
  static void warnIfChanged(Namespace collection, RawValue before, RawValue after) {
    if (!Arrays.equals(
        before.bytes(),
        before.offset(),
        before.offset() + before.length(),
        after.bytes(),
        after.offset(),
        after.offset() + after.length())) {
      WARNINGS.warn(collection, () -> warning(collection));
    }
  }

  private static Warning warning(Namespace collection) {
    return Warning.of(
            "MR-PRIVATE-SHARD-KEY",
            "values of a private field of {collection} are readable in resume tokens, because the field is part of the shard key. Change events in NATS, Kafka or stdout contain these tokens, and the stored resume position can be one",
            collection)
        .advice(
            "If their readers must not see the values, add the collection to `source.exclude`, or shard it by another key")
        .risk(Warning.Risk.EXPOSES);
  }
}
