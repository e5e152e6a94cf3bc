package dev.millrace.targets.kafka;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The error and warning codes of the Kafka target. */
public final class KafkaCodes implements CodeSection {
  @Override
  public String title() {
    return "Kafka";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-KAFKA-BUSY",
            Reaction.RETRIES,
            "Amazon MSK limits the rate of new connections that log in with IAM.",
            "If it lasts, set `reconnect.backoff.ms: 1000` in `sink.kafka`, or use larger brokers."),
        new Code(
            "MR-KAFKA-UNREACHABLE",
            Reaction.RETRIES,
            "No Kafka broker answers, or not in time.",
            "Check the brokers and `sink.servers`."),
        new Code(
            "MR-KAFKA-REFUSED",
            Reaction.RETRIES,
            "Kafka rejects a request. The message has the reason.",
            "Correct that cause. Millrace does not skip the change."),
        new Code(
            "MR-KAFKA-FOREIGN",
            Reaction.CONTINUES,
            "A topic has records of another pipeline or program. No snapshot, drop or rename of this pipeline removes their keys. `verify --repair` removes only those of a program.",
            "Give each pipeline its own `sink.topic`. To DELETE the keys that this source does not have, add `--overwrite` to `start`, `run` or `copy` once."),
        new Code(
            "MR-KAFKA-INTERRUPTED",
            Reaction.RETRIES,
            "Kafka ended the transaction: it timed out, or another producer uses the same `transactional.id`. Unless you have set `transaction.timeout.ms`, Millrace doubles it after a timeout, up to 15 minutes or the broker's maximum.",
            "If it stays, give each pipeline its own `sink.state_topic`, and raise "
                + "`transaction.timeout.ms` in `sink.kafka`."),
        new Code(
            "MR-KAFKA-CREDENTIALS",
            Reaction.STOPS_AT_FIRST_START,
            "Kafka rejects the login or the certificate.",
            "Correct `security.protocol` and the `sasl.…` or `ssl.…` properties in `sink.kafka`, then "
                + "run `millrace restart`."),
        new Code(
            "MR-KAFKA-PERMISSION",
            Reaction.AWAITS_PERSON,
            "The Kafka user lacks a permission.",
            "Allow it with the command in the message. Millrace needs `Read`, `Write` and `Describe` "
                + "for its topics, and `Write` and `Describe` for its transactional id."),
        new Code(
            "MR-KAFKA-VERIFY-FILE",
            Reaction.REFUSES,
            "`verify` cannot write the temporary file with the keys of the topics.",
            "Free space in the temporary folder, or choose another one: `JAVA_OPTS=-Djava.io.tmpdir=FOLDER`."),
        new Code(
            "MR-KAFKA-NO-TOPIC",
            Reaction.AWAITS_PERSON,
            "A topic does not exist, and Millrace cannot create it.",
            "Create it with the command in the message."),
        new Code(
            "MR-KAFKA-STATE-REFUSED",
            Reaction.STOPS,
            "A policy, quota or plan of the cluster forbids the state topic. It must be compacted, or Kafka would delete the resume position.",
            "Correct the cause in the message, then run `millrace restart`."),
        new Code(
            "MR-KAFKA-SUSPENDED",
            Reaction.SNAPSHOTS,
            "With `value: document`, Millrace cannot create or use the topic of one collection, and leaves out its changes. The other collections continue.",
            "Run the command in the message. Millrace then delivers the missed changes, or takes a new snapshot if they are not enough."),
        new Code(
            "MR-KAFKA-TOPIC-CHANGED",
            Reaction.RETRIES,
            "A topic was deleted, lost records or got more partitions while the pipeline was running.",
            "Nothing."),
        new Code(
            "MR-KAFKA-TOPIC-LOST",
            Reaction.CONTINUES,
            "A topic was deleted or has lost records. Millrace takes a new snapshot of its collections, or writes the resume position again.",
            "With `snapshot: never`, the records stay lost: set `snapshot: initial` to write the existing documents."),
        new Code(
            "MR-KAFKA-RETENTION",
            Reaction.CONTINUES,
            "Kafka deletes old records of a topic that has to keep them: documents, dead letters or the resume position.",
            "Set `cleanup.policy=compact` with the command in the message."),
        new Code(
            "MR-KAFKA-PARTITIONS",
            Reaction.CONTINUES,
            "Partitions were added to a topic. Keys stay in their partitions if it is compacted or has documents, or if Millrace cannot read its settings. Otherwise they move.",
            "To spread documents over all partitions, stop Millrace, set `sink.partitions` and delete the topic. Millrace fills it again, unless it has `snapshot: never`."),
        new Code(
            "MR-KAFKA-TOPIC-NAME",
            Reaction.CONTINUES,
            "The name of a topic differs from that of another one only in `.` and `_`, which Kafka does not allow. Millrace appends a hash.",
            "Have consumers read the topic in the message."),
        new Code(
            "MR-KAFKA-TOO-LARGE",
            Reaction.REJECTS,
            "A record is larger than the topic's `max.message.bytes`, also after compression.",
            "Raise that limit, or set `sink.compression: zstd`."),
        new Code(
            "MR-KAFKA-STATE-TOO-LARGE",
            Reaction.STOPS,
            "The resume position with the state of the collections is larger than the state topic "
                + "accepts.",
            "Raise `max.message.bytes` of this topic, or split the collections over several "
                + "pipelines. Then run `millrace restart`."),
        new Code(
            "MR-KAFKA-PROPERTIES",
            Reaction.STOPS_AT_FIRST_START,
            "The Kafka client or the broker rejects a property, or a class that it names is missing.",
            "Correct it in `sink.kafka`, or put the jar of the class into the folder `plugins`."),
        new Code(
            "MR-KAFKA-VERSION",
            Reaction.STOPS_AT_FIRST_START,
            "The Kafka brokers are too old, or have no transactions.",
            "Use Kafka 2.4 or newer, or a plan with transactions."),
        new Code(
            "MR-KAFKA-CLOSED",
            Reaction.RETRIES,
            "The connection to Kafka was closed because the pipeline is stopping.",
            "Nothing."),
        new Code(
            "MR-CONNECT-COLLECTIONS",
            Reaction.RETRIES,
            "The connector cannot list the collections, so it may not notice new ones.",
            "If it lasts, check the connection to MongoDB and the user's role."),
        new Code(
            "MR-CONNECT-HEARTBEAT",
            Reaction.CONTINUES,
            "The connector cannot test whether its transforms let heartbeats pass. A task stops if they drop or reroute one.",
            "Give the transforms a predicate that excludes the heartbeat topic."),
        new Code(
            "MR-CONNECT-LISTS",
            Reaction.CONTINUES,
            "The connector selects other collections than Debezium would. If Millrace 1.2 or older has run it, it keeps reading its include and exclude lists as case-sensitive names, and after an edit it can select further collections. Or `database.include.list` matches only a part of a database's name, which Debezium accepts for changes.",
            "Edit the lists, so that they match the whole names that you need. After any edit, all lists are regular expressions that ignore case."),
        new Code(
            "MR-CONNECT-NO-SNAPSHOT",
            Reaction.CONTINUES,
            "Consumers of a collection can lack documents or changes. It needs a new snapshot, for example after a restore or a lost position, but `snapshot.include.collection.list` or `copy.existing.namespace.regex` leaves it out. Or you have requested its snapshot while snapshots are off.",
            "Nothing, if consumers need only further changes. Otherwise add the collection to that key, or switch snapshots on. Then request its snapshot in the connector's offsets."),
        new Code(
            "MR-CONNECT-OFFSET",
            Reaction.CONTINUES,
            "The connector may start elsewhere than you expect. It found no usable offset of a replaced connector, or one for each shard, or it has an offset and so ignores a new snapshot mode or start time.",
            "Nothing, if the connector is new. Otherwise follow the message. To find an old offset, the connector needs the name and the settings under which it is stored."),
        new Code(
            "MR-CONNECT-SNAPSHOT",
            Reaction.RETRIES,
            "A task cannot complete the snapshot of a collection. The other collections continue.",
            "Remove the cause that the message names."));
  }
}
