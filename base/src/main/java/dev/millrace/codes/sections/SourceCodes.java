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
            "Wait. If it stays, check host, port and firewall with `millrace check`."),
        new Code(
            "MR-SOURCE-WRITE-CONCERN",
            Reaction.RETRIES,
            "A majority of the replica set did not confirm the resume position within " + "10 s.",
            "Check the secondaries: `rs.status()`. Atlas shows this on the cluster's page."),
        new Code(
            "MR-SOURCE-NO-MAJORITY",
            Reaction.RETRIES,
            "The primary accepts writes, but no majority of the replica set stores them, for example"
                + " because a secondary is down beside an arbiter. MongoDB reports no changes until"
                + " then.",
            "Start the secondaries that are down: `rs.status()`. Atlas restarts them by itself."),
        new Code(
            "MR-SOURCE-SILENT",
            Reaction.CONTINUES,
            "MongoDB takes long to answer, for example while it scans many writes of other databases. The pipeline is not ready meanwhile. Millrace waits while MongoDB works on the change stream, and otherwise connects again.",
            "Check MongoDB's load with `db.currentOp()` or in the metrics of Atlas, and the network."),
        new Code(
            "MR-SOURCE-SHARD-SILENT",
            Reaction.RETRIES,
            "A shard or the config server does not answer. Until it does, MongoDB reports no changes of any shard.",
            "Check each of them with `rs.status()`."),
        new Code(
            "MR-SOURCE-SAME-ID",
            Reaction.CONTINUES,
            "Documents on different shards have the same `_id`. The target keeps one of them. Snapshots, `verify` and lookups of updates find such documents; inserts are not tested. If a snapshot has found some, `copy` fails and the pipeline needs you, until a snapshot finds none.",
            "Find them with `$group` by `_id`, and give each an `_id` of its own. Then run `millrace snapshot NAME`."),
        new Code(
            "MR-SOURCE-UNREPORTED",
            Reaction.CONTINUES,
            "MongoDB may have filled a collection without reporting the documents, and the pipeline takes no snapshots.",
            "After `convertToCapped`, `cloneCollectionAsCapped` or a rename, set `snapshot: initial`. After `movePrimary`, or if the collection was created empty, nothing."),
        new Code(
            "MR-SOURCE-LAST-STATE",
            Reaction.CONTINUES,
            "A row that an archive, soft deletes or `on_drop: keep` preserve can lack its last updates: the document was deleted or dropped before Millrace could read it, and MongoDB no longer has that state.",
            "Enable post-images with the `collMod` of the message. With `snapshot: never`, also set `full_document: post_image_when_available`. Past updates cannot be restored."),
        new Code(
            "MR-SOURCE-NOT-EXACT",
            Reaction.CONTINUES,
            "Readers of the target can see parts of transactions, because Millrace had to look up the present documents of updates. MongoDB keeps earlier states for five minutes, and may refuse to read them, as for a capped collection. Meanwhile, `exact` is false in `millrace_commits`.",
            "Wait until the pipeline has caught up. To prevent it, enable post-images with the `collMod` of the message and run `millrace restart`, or raise MongoDB's `minSnapshotHistoryWindowInSeconds`."),
        new Code(
            "MR-SOURCE-CLUSTER-UNKNOWN",
            Reaction.CONTINUES,
            "The user may not read the database `config` of a sharded cluster. Millrace would accept the resume position of another cluster, and before MongoDB 8.0 miss the changes of a removed shard.",
            "Grant the role `clusterMonitor`, or `read` on the database `config`."),
        new Code(
            "MR-FILTER-HELD",
            Reaction.CONTINUES,
            "A changed filter matches no document of a collection, so its snapshot would delete every row. The rows stay, and get no changes, until a document matches. Other collections continue, but commit points wait.",
            "Correct the filter, and run `millrace reload`. If the filter is right, `millrace snapshot --overwrite NAME` DELETES the rows."),
        new Code(
            "MR-FILTER-EMPTY",
            Reaction.REPORTS,
            "A collection's filter matches no document in its snapshot, or none of the last 1,000 in `check`. The target keeps only documents that match.",
            "If the filter is meant for other collections, move it to `source.per_collection`. Write dates as `{$date: …}` and ObjectIds as `{$oid: …}`. If matches are rare, nothing."),
        new Code(
            "MR-FILTER-TYPE",
            Reaction.CONTINUES,
            "A filter compares a field with a value of a type that the field has in none of the first and last 1,000 documents. Different types do not match, so the target can get too many or too few documents.",
            "Write the value with the field's type, as the message shows. If the type is rare or comes later, nothing."),
        new Code(
            "MR-FILTER-COLLATION",
            Reaction.STOPS,
            "A filter compares text in a collection that has a collation, which a change stream cannot use. For `$expr`, this is only a warning of `check`.",
            "Test the text with `$regex`, which no collation affects. Or give the collection another filter in `source.per_collection`."),
        new Code(
            "MR-FIELD-UNKNOWN",
            Reaction.CONTINUES,
            "A projection, a filter or a setting for columns names a field that no document in a sample has. A misspelt projection can deliver a field that it is meant to leave out.",
            "Correct the path; letter case counts. If the field is rare or comes later, nothing."),
        new Code(
            "MR-PRIVATE-UNUSED",
            Reaction.CONTINUES,
            "A name in `private.collections` matches no collection, or no document in a sample has a private field. So the rule hides nothing.",
            "Correct a misspelt name; letter case counts. If the collection or field comes later, nothing. "
                + ADVICE_AFTER_RENAME),
        new Code(
            "MR-PRIVATE-RENAMED",
            Reaction.CONTINUES,
            "A collection was renamed, and the settings hide fewer of its fields under the new name. Its rows stay as they are. Millrace holds the collection back before it would deliver such a field.",
            ADVICE_AFTER_RENAME + " Or add the new name to `source.exclude`."),
        new Code(
            "MR-PRIVATE-SHARD-KEY",
            Reaction.CONTINUES,
            "A private field is part of a shard key, so resume tokens contain its values as hexadecimal text. Change events in NATS, Kafka and stdout contain these tokens, and the stored resume position can be one.",
            "If their readers must not see the values, add the collection to `source.exclude`, or shard it by another key."),
        new Code(
            "MR-PRIVATE-MISSING",
            Reaction.STOPS,
            "A file continues a `copy`, but lacks a field of its --mask, --hash or --omit. A snapshot would replace the hidden values with readable ones.",
            "Add the rules from the message to `source.private`. To give one up, remove it after the file has run once."),
        new Code(
            "MR-PRIVATE-HELD",
            Reaction.CONTINUES,
            "The documents of a collection would show values that seem private: a rule hides nothing but resembles a visible name, the collection was renamed, or its own projection replaces the pipeline's. The collection gets no changes, and a new snapshot afterwards. Other collections continue, but commit points wait. If no snapshot could make up for the skipped changes, the pipeline stops before the first of them.",
            "Correct the rule as the message says, and run `millrace reload`. If the values may be readable, add the name from the message to `source.private.as_written`."),
        new Code(
            "MR-SOURCE-ELECTION",
            Reaction.RETRIES,
            "The primary changed while Millrace listed the collections.",
            "Nothing."),
        new Code(
            "MR-SOURCE-BEHIND",
            Reaction.RETRIES,
            "After an election the primary has not reached the time that was read " + "before.",
            "Nothing. If a command reports it, run the command again."),
        new Code(
            "MR-SOURCE-NO-SECONDARY",
            Reaction.RETRIES,
            "`secondary_reads` is set, but no secondary with the configured tags is available and at most 90 s behind its primary. Millrace does not read from the primary instead.",
            "Check the members with `rs.status()` and their tags with `rs.conf()`, in a sharded cluster on each shard. Atlas shows this on the cluster's page. The URI needs `replicaSet=`. To read from the primary, set `secondary_reads: none`."),
        new Code(
            "MR-SOURCE-SECONDARY-BEHIND",
            Reaction.RETRIES,
            "The secondary has not applied the changes that a read needs, or answers too slowly. Millrace waits for it. In a sharded cluster with `secondary_reads: all`, changes wait while secondaries lag more than 25 s.",
            "Check it with `rs.printSecondaryReplicationInfo()`, or in the metrics of Atlas. If snapshots overload it, set `scan_limit`."),
        new Code(
            "MR-SOURCE-SECONDARY-OPLOG",
            Reaction.AWAITS_PERSON,
            "The secondary's oplog no longer reaches back to the resume position, but the primary's does. No change is lost yet.",
            "Set `secondary_reads: snapshots` and run `millrace reload`. Set it back when the pipeline has caught up."),
        new Code(
            "MR-SOURCE-READ-PREFERENCE",
            Reaction.REPORTS,
            "The URI has a `readPreference`, but Millrace reads from the primary. Without `secondary_reads`, Millrace follows only `readPreference=secondary`, and only if a matching secondary is usable. Scans and views always read from the primary.",
            "To require a secondary, set `secondary_reads`. Check the members with `rs.status()` and their tags with `rs.conf()`. To read from the primary, remove the option from the URI."),
        new Code(
            "MR-SOURCE-CURSOR-LOST",
            Reaction.RETRIES,
            "The oplog was overwritten faster than Millrace read it.",
            "Nothing. If MR-HISTORY-LOST follows, see there."),
        new Code(
            "MR-SOURCE-FRAGMENT",
            Reaction.RETRIES,
            "The parts of a large change event arrived in the wrong order.",
            "Nothing. Report it if it comes again."),
        new Code(
            "MR-SOURCE-CLOSED",
            Reaction.RETRIES,
            "The connection to MongoDB was closed during an operation.",
            "Nothing."),
        new Code(
            "MR-SOURCE-CREDENTIALS",
            Reaction.STOPS_AT_FIRST_START,
            "MongoDB rejects the user name or the password.",
            "Correct them, and `authSource`, in the URI, then run `millrace restart`. "
                + "While a password is changed, wait."),
        new Code(
            "MR-SOURCE-PRIVILEGE",
            Reaction.STOPS_AT_FIRST_START,
            "The MongoDB user lacks a privilege.",
            "Grant the privilege that the message names. `millrace check` prints a role with all that the change stream needs."),
        new Code(
            "MR-SOURCE-STANDALONE",
            Reaction.STOPS,
            "The server is not a member of a replica set, so it has no change streams.",
            "Start mongod with `--replSet rs0`, run the `rs.initiate(…)` of the message"
                + " in mongosh, and add `?replicaSet=rs0` to the URI. Or set"
                + " `source.scan: auto`, to read all documents at an interval."),
        new Code(
            "MR-SCAN",
            Reaction.REPORTS,
            "Millrace reads all documents instead of following a change stream. Each document that"
                + " does not change during a scan is right in the target after it.",
            "Nothing. To get each change at once, use a replica set of MongoDB 6.0 or newer."),
        new Code(
            "MR-SNAPSHOT-REPLACED",
            Reaction.CONTINUES,
            "A collection was replaced three times before its snapshot or scan could end, so its table is incomplete. Millrace keeps trying, and the other collections continue.",
            "Replace it less often, update it with `$merge` instead of `$out`, raise `scan_limit`, or exclude it."),
        new Code(
            "MR-SCAN-AUTHORIZED",
            Reaction.REPORTS,
            "The MongoDB user may not list the whole database. A scan reads the collections on which that user has a privilege, and cannot tell whether there are others.",
            "Name the collections in `--collections` or `source.collections`. To scan all of them, grant the role `read` on the database."),
        new Code(
            "MR-SCAN-REFUSED",
            Reaction.STOPS,
            "A setting or a command needs a change stream, but the pipeline scans.",
            "Do what the message says, or use a replica set of MongoDB 6.0 or newer."),
        new Code(
            "MR-SCAN-AHEAD",
            Reaction.RETRIES,
            "MongoDB's clock is behind the time of the last scan, so the target would take new"
                + " changes for outdated.",
            "Correct the server's clock, or set `source.scan: auto` to scan until it has caught up."),
        new Code(
            "MR-SCAN-SERVER",
            Reaction.RETRIES,
            "The scanned server has got a change stream, or may be another one.",
            "Nothing: the pipeline starts again at once."),
        new Code(
            "MR-SOURCE-UNINITIATED",
            Reaction.STOPS,
            "The replica set was never initiated. A pipeline whose URI names a replica "
                + "set retries, and so does one that has scanned the server.",
            "Run `millrace check --initiate`."),
        new Code(
            "MR-SOURCE-SET",
            Reaction.AWAITS_PERSON,
            "The URI names another replica set than the server has.",
            "Correct `replicaSet=` as the message says, then run `millrace restart`."),
        new Code(
            "MR-SOURCE-REMOVED",
            Reaction.REPORTS,
            "The replica set's configuration does not contain this server: its host "
                + "name may have changed.",
            "Run the line that `millrace check` prints in mongosh on that server."),
        new Code(
            "MR-SOURCE-INITIATED",
            Reaction.REFUSES,
            "`--initiate` was used on a member that already belongs to a replica set.",
            "Nothing: the set was not changed."),
        new Code(
            "MR-SOURCE-VERSION",
            Reaction.STOPS,
            "The server is older than MongoDB 6.0, or is another product.",
            "Upgrade MongoDB, or set `source.scan: auto` to read all documents at an interval."),
        new Code(
            "MR-SOURCE-TOO-OLD",
            Reaction.STOPS,
            "MongoDB's driver cannot talk to a server that is older than MongoDB 4.2.",
            "Upgrade the server. Amazon DocumentDB needs version 5.0."),
        new Code(
            "MR-SOURCE-BUSY",
            Reaction.RETRIES,
            "The source is overloaded, or limits the rate of requests.",
            "If it lasts, set `source.scan_limit`, or give the server more capacity."),
        new Code(
            "MR-SOURCE-REFUSED",
            Reaction.STOPS,
            "MongoDB cannot execute a command that Millrace needs. The message has the reason and"
                + " the server's code.",
            "Correct what the message names, then run `millrace restart`."),
        new Code(
            "MR-SOURCE-ERROR",
            Reaction.RETRIES,
            "MongoDB returned an error that Millrace does not know. Most such errors pass.",
            "Wait. If it stays, look up the server's code in MongoDB's manual."),
        new Code(
            "MR-SOURCE-ATLAS-REFUSED",
            Reaction.STOPS,
            "MongoDB Atlas refuses a command that Millrace requires: the cluster tier does not allow it, or the user lacks a privilege. Millrace retries only if the storage is full, or after an internal error of Atlas.",
            "Do what the message says, then run `millrace restart`."),
        new Code(
            "MR-SOURCE-ATLAS-SHARED",
            Reaction.REPORTS,
            "The source is an Atlas Free or Flex cluster, which limits operations per second.",
            "For production, use a dedicated cluster (M10 or larger)."),
        new Code(
            "MR-SOURCE-IMAGE-MISSING",
            Reaction.STOPS,
            "An update has no stored image, but `full_document: post_image` or "
                + "`pre_images: required` needs one.",
            "Switch images on with the `collMod` that `millrace check` prints, or set "
                + "`full_document: lookup` and `pre_images: when_available`. To leave out "
                + "this one change, run `millrace position skip`."),
        new Code(
            "MR-SOURCE-IMAGES-OFF",
            Reaction.REPORTS,
            "The configuration needs images of documents, but a collection does not "
                + "store them.",
            "Run the `collMod` that `millrace check` prints."),
        new Code(
            "MR-SOURCE-EVENT",
            Reaction.STOPS,
            "MongoDB sent a change event that Millrace cannot read, or cannot attribute to a collection.",
            "Report it. To continue without this change, run `millrace position skip`."),
        new Code(
            "MR-SOURCE-ROW",
            Reaction.STOPS,
            "MongoDB returned a document without an `_id` during a snapshot.",
            "Report it as a bug, with the collection's name and the version of MongoDB. To continue without this collection, exclude it and run `millrace reload`."),
        new Code(
            "MR-EVENT-TOO-LARGE",
            Reaction.STOPS,
            "A change event is larger than 16 MB, and the server cannot split it.",
            "Upgrade to MongoDB 6.0.9 or newer, or run `millrace position skip` to "
                + "leave this change out."),
        new Code(
            "MR-SOURCE-ABSENT",
            Reaction.REPORTS,
            "A database or a collection of the configuration does not exist.",
            "Check the spelling. If it will be created later, nothing."),
        new Code(
            "MR-SOURCE-AMBIGUOUS",
            Reaction.CONTINUES,
            "A name such as `shop.users` matches both `users` and a collection with that whole name.",
            "For only one of them, write `users` or `shop.shop.users`."),
        new Code(
            "MR-SOURCE-DATABASE",
            Reaction.REPORTS,
            "The database of the configuration does not exist, but others do.",
            "Correct the name in the URI, or in `database`."),
        new Code(
            "MR-SOURCE-ENCRYPTED",
            Reaction.REPORTS,
            "A collection uses Queryable Encryption. Millrace copies its documents as they are stored, with ciphertext and the search tags in `__safeContent__`. It leaves out the collections `enxcol_.*`, so another MongoDB cannot search the encrypted fields.",
            "Remove these fields with a `projection`. To move the collection to another MongoDB, read and insert its documents with a driver that has the keys."),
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
            "Add `?replicaSet=NAME` to the URI, and remove `directConnection`. For a sharded cluster, name several `mongos` instead."),
        new Code(
            "MR-SOURCE-OPLOG-UNKNOWN",
            Reaction.REPORTS,
            "The user may not read the oplog, so `check` cannot tell how far it reaches" + " back.",
            "Grant `find` on `local.oplog.rs`. In a sharded cluster, run `rs.printReplicationInfo()` on each shard instead. Atlas has the metric Replication Oplog Window."));
  }
}
