package dev.millrace.source.mongo;

import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.connection.SecondaryMembers;
import dev.millrace.source.mongo.connection.UriPreference;
import dev.millrace.source.mongo.connection.UsableSecondary;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import java.util.Objects;
import java.util.Optional;

/** The part of {@link Preflight} that is about reads from secondaries. */
final class SecondaryCheck {
  private static final String SET_THE_KEY =
      "to read from secondaries, set `source.secondary_reads` to snapshots or all";

  private SecondaryCheck() {}

  /**
   * @throws dev.millrace.model.MillraceException if no matching secondary is available, although
   *     the setting requires one
   */
  static Optional<Finding> of(MongoClient client, MongoSourceOptions options) {
    Secondaries secondaries = options.secondaries();
    if (!secondaries.serveSnapshots()) {
      return unused(options, SET_THE_KEY);
    }
    SecondaryMembers members = new SecondaryMembers(secondaries, options.uri());
    if (secondaries.isOptional()) {
      // A database that does not exist has a change stream too.
      String database = Objects.requireNonNullElse(options.scope().database(), "millrace");
      Optional<String> obstacle = new UsableSecondary(client, members, true).obstacle(database);
      if (obstacle.isPresent()) {
        return unused(options, obstacle.get());
      }
    } else {
      requireSecondary(options);
    }
    String member = members.describe();
    return Optional.of(
        Finding.ok(
            secondaries.serveStream()
                ? "Millrace reads documents and changes from a %s".formatted(member)
                : "snapshots and `verify` read from a %s; the change stream and its lookups from the primary"
                    .formatted(member)));
  }

  /** The finding for a pipeline that scans. */
  static Optional<Finding> ofScans(MongoSourceOptions options) {
    return unused(options, "scans cannot read from a secondary");
  }

  private static void requireSecondary(MongoSourceOptions options) {
    // Through mongos, open a change stream as the test: unlike a query, it needs a matching
    // secondary in every shard.
    try (Source stream =
        new MongoSourceOpener(options.with(options.secondaries().withStream()))
            .open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)) {
      stream.poll(1);
    }
  }

  private static Optional<Finding> unused(MongoSourceOptions options, String explanation) {
    return UriPreference.unused(options.uri(), explanation).map(Warning::finding);
  }
}
