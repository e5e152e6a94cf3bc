package dev.millrace.source.mongo;

import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.internal.connection.SecondaryMembers;
import java.util.Optional;

/** The part of {@link Preflight} that is about reads from secondaries. */
final class SecondaryCheck {
  private SecondaryCheck() {}

  /**
   * @throws dev.millrace.model.MillraceException if no matching secondary is available
   */
  static Optional<Finding> of(MongoSourceOptions options) {
    Secondaries secondaries = options.secondaries();
    if (!secondaries.serveSnapshots()) {
      return SecondaryMembers.preferredBy(options.uri()).map(SecondaryCheck::withoutEffect);
    }
    // Through mongos, open a change stream as the test: unlike a query, it needs a matching
    // secondary in every shard.
    try (Source stream =
        new MongoSourceOpener(options.with(secondaries.withStream()))
            .open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)) {
      stream.poll(1);
    }
    String member = new SecondaryMembers(secondaries, options.uri()).describe();
    return Optional.of(
        Finding.ok(
            secondaries.serveStream()
                ? "Millrace reads documents and changes from a %s".formatted(member)
                : "snapshots and `verify` read from a %s; the change stream and its lookups from the primary"
                    .formatted(member)));
  }

  private static Finding withoutEffect(String preference) {
    return Finding.warning(
        "MR-SOURCE-READ-PREFERENCE",
        "Millrace reads from the primary, also for snapshots, although the URI has readPreference=%s: to read from secondaries, set `source.secondary_reads` to snapshots or all (in Kafka Connect: `secondary.reads`)"
            .formatted(preference));
  }
}
