package dev.millrace.codes.sections;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.internal.advice.SkippedViews;
import java.util.List;

/** The error codes of MongoDB as the source. */
public final class SourceCodes implements CodeSection {
  public static final String ADVICE_AFTER_RENAME =
      "After a rename, add the new name to `private.collections`. Remove the old name only when the pipeline has caught up, and no collection will get that name again.";

  @Override
  public String title() {
    return "MongoDB as the source";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-SOURCE-UNAVAILABLE",
            Reaction.RETRIES,
            "MongoDB cannot be reached, or is electing a primary.",
            "If it lasts, check host, port and firewall. `millrace check` tests them."),
        new Code(
            "MR-SOURCE-WRITE-CONCERN",
            Reaction.RETRIES,
            "No majority of the replica set confirmed the resume position within 10 s.",
            "Check the secondaries with `rs.status()`, or in Atlas."),
        new Code(
            "MR-SOURCE-NO-MAJORITY",
            Reaction.RETRIES,
            "No majority of the replica set stores the primary's writes, as when a secondary is down beside an arbiter. MongoDB reports no changes meanwhile.",
            "Start the members that `rs.status()` shows as down."),
        new Code(
            "MR-SOURCE-SILENT",
            Reaction.CONTINUES,
            "MongoDB answers slowly, as when it scans many writes of other databases, so the pipeline is not ready. Millrace waits while MongoDB works on the change stream, and otherwise reconnects.",
            "Check the network, and the load with `db.currentOp()` or Atlas' metrics."),
        new Code(
            "MR-SOURCE-SHARD-SILENT",
            Reaction.RETRIES,
            "A shard or the config server does not answer, so MongoDB reports no changes of any shard.",
            "Check each with `rs.status()`."),
        new Code(
            "MR-SOURCE-SAME-ID",
            Reaction.CONTINUES,
            "Documents on different shards have the same `_id`, and the target keeps only one. Snapshots, `verify` and lookups of updates notice this; inserts do not. If a snapshot does, `copy` fails, and the pipeline needs you until a snapshot finds none.",
            "Find them with `$group`, and give each its own `_id`. Then run `millrace snapshot NAME`."),
        new Code(
            "MR-SOURCE-UNREPORTED",
            Reaction.CONTINUES,
            "MongoDB may have filled a collection without reporting the documents, and the pipeline takes no snapshots.",
            "After `convertToCapped`, `cloneCollectionAsCapped` or a rename, set `snapshot: initial`. After `movePrimary`, or for an empty collection, do nothing."),
        new Code(
            "MR-SOURCE-LAST-STATE",
            Reaction.CONTINUES,
            "A row that an archive, soft deletes or `on_drop: keep` preserve can lack its last updates for good. The document was deleted or dropped before Millrace could read it.",
            "Enable post-images with the message's `collMod`. With `snapshot: never`, also set `full_document: post_image_when_available`."),
        new Code(
            "MR-SOURCE-NOT-EXACT",
            Reaction.CONTINUES,
            "Readers can see parts of transactions until the pipeline has caught up, and `exact` is false in `millrace_commits`. Millrace could not look up earlier states of documents: MongoDB keeps them for five minutes, and may refuse them, as for capped collections.",
            "Enable post-images with the message's `collMod` and run `millrace restart`, or raise MongoDB's `minSnapshotHistoryWindowInSeconds`."),
        new Code(
            "MR-SOURCE-CLUSTER-UNKNOWN",
            Reaction.CONTINUES,
            "The user may not read a sharded cluster's database `config`. So Millrace would accept another cluster's resume position, and before MongoDB 8.0 miss the changes of a removed shard.",
            "Grant `clusterMonitor`, or `read` on `config`."),
        new Code(
            "MR-FILTER-HELD",
            Reaction.CONTINUES,
            "A changed filter matches no document of a collection, so a snapshot would delete every row. The rows stay unchanged until a document matches. Other collections continue, but commit points wait.",
            "Correct the filter, and run `millrace reload`. If it is right, `millrace snapshot --overwrite NAME` DELETES the rows."),
        new Code(
            "MR-FILTER-EMPTY",
            Reaction.REPORTS,
            "A filter matches no document of a snapshot, or none of the last 1,000 in `check`. The target keeps only documents that match.",
            "Write dates as `{$date: …}` and ObjectIds as `{$oid: …}`. Move a filter for other collections to `source.per_collection`."),
        new Code(
            "MR-FILTER-TYPE",
            Reaction.CONTINUES,
            "The target can get the wrong documents, because a filter compares a field with a value of another type. Millrace samples the first and last 1,000 documents.",
            "Write the value as the message shows, unless its type is rare or comes later."),
        new Code(
            "MR-FILTER-COLLATION",
            Reaction.STOPS,
            "A filter compares text, but a change stream cannot use the collection's collation. For `$expr`, `check` only warns.",
            "Use `$regex`, which no collation affects. Or set another filter in `source.per_collection`."),
        new Code(
            "MR-FIELD-UNKNOWN",
            Reaction.CONTINUES,
            "A projection, filter or column setting names a field that no sampled document has. A misspelt projection can deliver a field that it should leave out.",
            "Correct the path and its letter case, unless the field is rare or comes later."),
        new Code(
            "MR-PRIVATE-UNUSED",
            Reaction.CONTINUES,
            "A private rule hides nothing: it matches no collection, or no sampled document has its field.",
            "Correct the name and its letter case, unless the collection or field comes later. After a rename, see MR-PRIVATE-RENAMED."),
        new Code(
            "MR-PRIVATE-RENAMED",
            Reaction.CONTINUES,
            "The settings hide fewer fields of a renamed collection under its new name. Its rows stay, and Millrace holds it back before it would deliver such a field.",
            ADVICE_AFTER_RENAME + " Or add the new name to `source.exclude`."),
        new Code(
            "MR-PRIVATE-MISSING",
            Reaction.STOPS,
            "A file continues a `copy`, but lacks a field of its `--mask`, `--hash` or `--omit`. A snapshot would deliver the hidden values.",
            "Add the message's rules to `source.private`. You can remove one after the file has run once."),
        new Code(
            "MR-PRIVATE-HELD",
            Reaction.CONTINUES,
            "A collection would show values that seem private: an unused rule resembles a visible name, the collection was renamed, its own projection replaces the pipeline's, or a scanned view or a shard key reveals a hidden field. It gets no changes, and a new snapshot afterwards. Other collections continue, but commit points wait. If no snapshot could replace the skipped changes, the pipeline stops before them.",
            "Correct the rule, and run `millrace reload`. If the values may be readable, add the message's name to `source.private.as_written`."),
        new Code(
            "MR-SOURCE-ELECTION",
            Reaction.RETRIES,
            "The primary changed while Millrace listed the collections.",
            "Nothing."),
        new Code(
            "MR-SOURCE-BEHIND",
            Reaction.RETRIES,
            "MongoDB has not reached a time that Millrace has already seen, as after an election.",
            "If it lasts, check MongoDB's clock. Repeat a command that reports it."),
        new Code(
            "MR-SOURCE-NO-SECONDARY",
            Reaction.RETRIES,
            "`secondary_reads` finds no secondary that has the configured tags and is at most 90 s behind. Millrace does not fall back to the primary.",
            "Check `rs.status()` and the tags in `rs.conf()`, on each shard. The URI needs `replicaSet=`. To read from the primary, set `secondary_reads: none`."),
        new Code(
            "MR-SOURCE-SECONDARY-BEHIND",
            Reaction.RETRIES,
            "The secondary lags, or answers too slowly. In a sharded cluster with `secondary_reads: all`, changes wait while secondaries lag more than 25 s.",
            "Check `rs.printSecondaryReplicationInfo()` or Atlas' metrics. If snapshots overload it, set `scan_limit`."),
        new Code(
            "MR-SOURCE-SECONDARY-OPLOG",
            Reaction.AWAITS_PERSON,
            "Only the primary's oplog still has the resume position. No change is lost yet.",
            "Set `secondary_reads: snapshots` and run `millrace reload`. Set it back when the pipeline has caught up."),
        new Code(
            "MR-SOURCE-READ-PREFERENCE",
            Reaction.REPORTS,
            "Millrace reads from the primary despite the URI's `readPreference`. It follows only `secondary`, only if a matching member is usable, and never for scans and views.",
            "To require a secondary, set `secondary_reads`. Otherwise remove the option."),
        new Code(
            "MR-SOURCE-CURSOR-LOST",
            Reaction.RETRIES,
            "The oplog was overwritten faster than Millrace read it.",
            "If MR-HISTORY-LOST follows, see there."),
        new Code(
            "MR-SOURCE-FRAGMENT",
            Reaction.RETRIES,
            "The parts of a large change event arrived out of order.",
            "If it repeats, report it."),
        new Code(
            "MR-SOURCE-CLOSED",
            Reaction.RETRIES,
            "The connection to MongoDB was closed during an operation.",
            "Nothing."),
        new Code(
            "MR-SOURCE-CREDENTIALS",
            Reaction.STOPS_AT_FIRST_START,
            "MongoDB rejects the login.",
            "Correct user, password and `authSource` in the URI, then run `millrace restart`. During a password change, wait."),
        new Code(
            "MR-SOURCE-PRIVILEGE",
            Reaction.STOPS_AT_FIRST_START,
            "The MongoDB user lacks a privilege.",
            "Grant the privilege that the message names. `millrace check` prints a complete role."),
        new Code(
            "MR-SOURCE-STANDALONE",
            Reaction.STOPS,
            "The server is not in a replica set, so it has no change streams.",
            "Start mongod with `--replSet rs0`, run the message's `rs.initiate(…)`, and add `?replicaSet=rs0` to the URI. Or set `source.scan: auto` to read all documents at an interval."),
        new Code(
            "MR-SCAN",
            Reaction.REPORTS,
            "Millrace reads all documents instead of a change stream. After a scan, the target is right for each document that did not change during it.",
            "To get each change at once, use a replica set of MongoDB 6.0 or newer."),
        new Code(
            "MR-SNAPSHOT-REPLACED",
            Reaction.CONTINUES,
            "A table is incomplete, because its collection was replaced three times before a snapshot or scan could end. Millrace keeps trying.",
            "Replace it less often, use `$merge` instead of `$out`, raise `scan_limit`, or exclude it."),
        new Code(
            "MR-SCAN-AUTHORIZED",
            Reaction.REPORTS,
            "The user may not list the whole database, so a scan sees only the collections on which it has a privilege.",
            "Grant `read` on the database. Or name them in `--collections` or `source.collections`."),
        new Code(
            "MR-SCAN-REFUSED",
            Reaction.STOPS,
            "A setting or a command needs a change stream, but the pipeline scans.",
            "Follow the message, or use a replica set of MongoDB 6.0 or newer."),
        new Code(
            "MR-SCAN-AHEAD",
            Reaction.RETRIES,
            "MongoDB's clock is behind the last scan, so the target would ignore new changes as outdated.",
            "Correct the clock, or set `source.scan: auto` to scan until it has caught up."),
        new Code(
            "MR-SCAN-SERVER",
            Reaction.RETRIES,
            "The scanned server now has a change stream, or may be another one. The pipeline restarts at once.",
            "Nothing."),
        new Code(
            "MR-SOURCE-UNINITIATED",
            Reaction.STOPS,
            "The replica set was never initiated. The pipeline retries instead if its URI names a set, or if it has scanned the server.",
            "Run `millrace check --initiate`."),
        new Code(
            "MR-SOURCE-SET",
            Reaction.AWAITS_PERSON,
            "The URI names the wrong replica set.",
            "Correct `replicaSet=`, then run `millrace restart`."),
        new Code(
            "MR-SOURCE-REMOVED",
            Reaction.REPORTS,
            "The replica set's configuration lacks this server, whose host name may have changed.",
            "Run the line that `millrace check` prints in mongosh on that server."),
        new Code(
            "MR-SOURCE-INITIATED",
            Reaction.REFUSES,
            "`--initiate` needs a server that was started with `--replSet` and never initiated.",
            "Nothing."),
        new Code(
            "MR-SOURCE-VERSION",
            Reaction.STOPS,
            "The server is older than MongoDB 6.0, or is another product.",
            "Upgrade MongoDB, or set `source.scan: auto`."),
        new Code(
            "MR-SOURCE-TOO-OLD",
            Reaction.STOPS,
            "The server is older than MongoDB 4.2, which even scans need.",
            "Upgrade it. Amazon DocumentDB needs version 5.0."),
        new Code(
            "MR-SOURCE-BUSY",
            Reaction.RETRIES,
            "The source is overloaded, or limits the rate of requests.",
            "If it lasts, set `source.scan_limit`, or give the server more capacity."),
        new Code(
            "MR-SOURCE-REFUSED",
            Reaction.STOPS,
            "MongoDB refuses a command that Millrace needs.",
            "Correct the cause, then run `millrace restart`."),
        new Code(
            "MR-SOURCE-ERROR",
            Reaction.RETRIES,
            "MongoDB returned an error that Millrace does not know.",
            "If it lasts, look up its code in MongoDB's manual."),
        new Code(
            "MR-SOURCE-ATLAS-REFUSED",
            Reaction.STOPS,
            "Atlas refuses a required command, because of the cluster's tier or a missing privilege. Millrace retries only after full storage or an internal error of Atlas.",
            "Follow the message, then run `millrace restart`."),
        new Code(
            "MR-SOURCE-ATLAS-SHARED",
            Reaction.REPORTS,
            "An Atlas Free or Flex cluster limits operations per second.",
            "For production, use M10 or larger."),
        new Code(
            "MR-SOURCE-IMAGE-MISSING",
            Reaction.STOPS,
            "An update lacks the image that `full_document: post_image` or `pre_images: required` needs.",
            "Run the `collMod` that `millrace check` prints, or set `full_document: lookup` and `pre_images: when_available`. To leave out this one change, run `millrace position skip`."),
        new Code(
            "MR-SOURCE-IMAGES-OFF",
            Reaction.REPORTS,
            "A collection does not store the images that the configuration needs.",
            "Run the `collMod` that `millrace check` prints."),
        new Code(
            "MR-SOURCE-EVENT",
            Reaction.STOPS,
            "Millrace cannot read a change event, or find its collection.",
            "Report it. To continue without this change, run `millrace position skip`."),
        new Code(
            "MR-SOURCE-ROW",
            Reaction.STOPS,
            "A snapshot got a document without an `_id`.",
            "Report it, with MongoDB's version. To continue, exclude the collection and run `millrace reload`."),
        new Code(
            "MR-EVENT-TOO-LARGE",
            Reaction.STOPS,
            "A change event exceeds 16 MB, and the server cannot split it.",
            "Upgrade to MongoDB 6.0.9 or newer, or leave it out with `millrace position skip`."),
        new Code(
            "MR-SOURCE-ABSENT",
            Reaction.REPORTS,
            "A configured database or collection does not exist.",
            "Check the spelling, unless it is created later."),
        new Code(
            "MR-SOURCE-AMBIGUOUS",
            Reaction.CONTINUES,
            "A name such as `shop.users` matches both `users` and a collection with that whole name.",
            "For only one of them, write `users` or `shop.shop.users`."),
        new Code(
            "MR-SOURCE-DATABASE",
            Reaction.REPORTS,
            "The configured database does not exist, but others do.",
            "Correct the URI or `database`."),
        new Code(
            "MR-SOURCE-ENCRYPTED",
            Reaction.REPORTS,
            "With Queryable Encryption, Millrace copies the ciphertext and the search tags in `__safeContent__`. It leaves out the collections `enxcol_.*`, so another MongoDB cannot search these fields.",
            "Remove them with a `projection`. To move the collection to another MongoDB, use a driver that has the keys."),
        new Code(
            "MR-SOURCE-NO-STREAM",
            Reaction.REPORTS,
            "MongoDB has no change streams for views and time series collections.",
            "To copy a view, "
                + SkippedViews.CURE
                + ". To copy a time series, add --scan, or set `source.scan: always`."),
        new Code(
            "MR-SOURCE-DIRECT",
            Reaction.REPORTS,
            "The URI names one server, so Millrace cannot follow an election.",
            "Replace `directConnection` by `replicaSet=NAME`. For a sharded cluster, name several `mongos`."),
        new Code(
            "MR-SOURCE-OPLOG-UNKNOWN",
            Reaction.REPORTS,
            "`check` may not read how far the oplog reaches back.",
            "Grant `find` on `local.oplog.rs`. Or read `rs.printReplicationInfo()` on each shard, or Atlas' metric Replication Oplog Window."));
  }
}
