package dev.millrace.targets.kafka;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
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
            "Amazon MSK limits the rate of new IAM connections.",
            "If it lasts, set `reconnect.backoff.ms: 1000` in `sink.kafka`, or use larger brokers."),
        new Code(
            "MR-KAFKA-UNREACHABLE",
            Reaction.RETRIES,
            "No broker answers in time.",
            "Check the brokers and `sink.servers`."),
        new Code(
            "MR-KAFKA-REFUSED",
            Reaction.RETRIES,
            "Kafka rejects a request.",
            "Correct the cause. Millrace skips no change."),
        new Code(
            "MR-KAFKA-FOREIGN",
            Reaction.CONTINUES,
            "A topic has records of another pipeline or program, whose keys no snapshot, drop or rename removes. `verify --repair` removes only a program's.",
            "Give each pipeline its own `sink.topic`. To DELETE the keys that this source does not have, add `--overwrite` to `start`, `run` or `copy` once."),
        new Code(
            "MR-KAFKA-INTERRUPTED",
            Reaction.RETRIES,
            "The transaction timed out, or another producer uses its `transactional.id`. Unless you set `transaction.timeout.ms`, Millrace doubles it after a timeout, up to 15 minutes or the broker's maximum.",
            "If it lasts, give each pipeline its own `sink.state_topic`, and raise `transaction.timeout.ms` in `sink.kafka`."),
        new Code(
            "MR-KAFKA-CREDENTIALS",
            Reaction.STOPS_AT_FIRST_START,
            "Kafka rejects the login or the certificate.",
            "Correct `security.protocol`, `sasl.…` or `ssl.…` in `sink.kafka`, then run `millrace restart`."),
        new Code(
            "MR-KAFKA-PERMISSION",
            Reaction.AWAITS_PERSON,
            "The Kafka user lacks a permission.",
            "Run the message's command. Millrace needs `Read`, `Write` and `Describe` for its topics, and `Write` and `Describe` for its transactional id."),
        new Code(
            "MR-KAFKA-VERIFY-FILE",
            Reaction.REFUSES,
            "`verify` cannot write its temporary file of keys.",
            "Free space, or set `JAVA_OPTS=-Djava.io.tmpdir=FOLDER`."),
        new Code(
            "MR-KAFKA-NO-TOPIC",
            Reaction.AWAITS_PERSON,
            "Millrace cannot create a missing topic.",
            "Run the message's command."),
        new Code(
            "MR-KAFKA-STATE-REFUSED",
            Reaction.STOPS,
            "A policy, quota or plan forbids the state topic. It must be compacted, or Kafka would delete the resume position.",
            "Allow it, then run `millrace restart`."),
        new Code(
            "MR-KAFKA-SUSPENDED",
            Reaction.SNAPSHOTS,
            "With `value: document`, Millrace cannot create or use one collection's topic. The other collections continue.",
            "Run the message's command. Millrace then delivers the missed changes, or takes a new snapshot."),
        new Code(
            "MR-KAFKA-TOPIC-CHANGED",
            Reaction.RETRIES,
            "A topic was deleted, lost records or got more partitions during a run.",
            "Nothing."),
        new Code(
            "MR-KAFKA-TOPIC-LOST",
            Reaction.CONTINUES,
            "A topic was deleted or has lost records. Millrace takes a new snapshot of its collections, or writes the resume position again.",
            "With `snapshot: never`, the records stay lost. Set `snapshot: initial` to write the existing documents."),
        new Code(
            "MR-KAFKA-RETENTION",
            Reaction.CONTINUES,
            "Kafka deletes old records that a topic must keep: documents, dead letters or the resume position.",
            "Set `cleanup.policy=compact` with the message's command."),
        new Code(
            "MR-KAFKA-PARTITIONS",
            Reaction.CONTINUES,
            "A topic got more partitions. Keys move to them, unless the topic is compacted or has documents, or Millrace cannot read its settings.",
            "To spread documents, stop Millrace, set `sink.partitions` and delete the topic. Millrace fills it again, except with `snapshot: never`."),
        new Code(
            "MR-KAFKA-TOPIC-NAME",
            Reaction.CONTINUES,
            "Millrace appends a hash to a topic's name, because Kafka forbids names that differ only in `.` and `_`.",
            "Let consumers read that topic."),
        new Code(
            "MR-KAFKA-TOO-LARGE",
            Reaction.REJECTS,
            "A record exceeds the topic's `max.message.bytes`, even after compression.",
            "Raise that limit, or set `sink.compression: zstd`."),
        new Code(
            "MR-KAFKA-STATE-TOO-LARGE",
            Reaction.STOPS,
            "The pipeline's state is too large for the state topic.",
            "Raise its `max.message.bytes`, or split the pipeline. Then run `millrace restart`."),
        new Code(
            "MR-KAFKA-PROPERTIES",
            Reaction.STOPS_AT_FIRST_START,
            "The client or broker rejects a property, or its class is missing.",
            "Correct `sink.kafka`, or put the class's jar into `plugins`."),
        new Code(
            "MR-KAFKA-VERSION",
            Reaction.STOPS_AT_FIRST_START,
            "The brokers are too old, or have no transactions.",
            "Use Kafka 2.4 or newer, or a plan with transactions."),
        SharedExplanation.CLOSED.of("MR-KAFKA-CLOSED"),
        new Code(
            "MR-CONNECT-COLLECTIONS",
            Reaction.RETRIES,
            "The connector cannot list the collections, so it may miss new ones.",
            "If it lasts, check the connection and the user's role."),
        new Code(
            "MR-CONNECT-HEARTBEAT",
            Reaction.CONTINUES,
            "The connector cannot test its transforms on a heartbeat. A task stops if they drop or reroute one.",
            "Exclude the heartbeat topic with a predicate."),
        new Code(
            "MR-CONNECT-LISTS",
            Reaction.CONTINUES,
            "The connector selects other collections than Debezium would. Either its stored offsets make it read its lists as case-sensitive names, or `database.include.list` matches only part of a name, which Debezium accepts for changes.",
            "Edit the lists to match whole names. After any edit, all lists are regular expressions that ignore case, and can select further collections."),
        new Code(
            "MR-CONNECT-NO-SNAPSHOT",
            Reaction.CONTINUES,
            "Consumers can lack documents or changes. A collection needs a new snapshot, as after a restore or a lost position. But `snapshot.include.collection.list` or `copy.existing.namespace.regex` leaves it out, or snapshots are off.",
            "To publish its documents, change that setting, and request the snapshot in the connector's offsets."),
        new Code(
            "MR-CONNECT-OFFSET",
            Reaction.CONTINUES,
            "The connector may start elsewhere than you expect. A replaced connector left no usable offset, or one for each shard. Or an existing offset overrules a new snapshot mode or start time.",
            "Unless the connector is new, follow the message. It finds an old offset only with the old name and settings."),
        new Code(
            "MR-CONNECT-SNAPSHOT",
            Reaction.RETRIES,
            "A task cannot complete one collection's snapshot. The others continue.",
            "Remove the cause."));
  }
}
