package dev.millrace.targets.nats;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The error and warning codes of the NATS JetStream target. */
public final class JetStreamCodes implements CodeSection {
  @Override
  public String title() {
    return "NATS JetStream";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-NATS-UNREACHABLE",
            Reaction.RETRIES,
            "No server answers, or the connection was lost. Millrace waits 10 s for a connection, and at first 5 s plus 2 s per megabyte for a reply. At a start, the stream's last message must arrive within the server's `write_deadline`.",
            "Check the server and `sink.url`."),
        new Code(
            "MR-NATS-NO-STREAM",
            Reaction.RETRIES,
            "The stream was deleted, or its leader is missing or new.",
            "Check the cluster. For a deleted stream, see MR-SINK-RESET."),
        new Code(
            "MR-NATS-FULL",
            Reaction.RETRIES,
            "The stream has reached its limits.",
            "Raise its `max_msgs` or `max_bytes`, or let it discard old messages."),
        new Code(
            "MR-NATS-STORAGE",
            Reaction.AWAITS_PERSON,
            "The server or account has no storage left. With one replica, a transaction can then arrive in two parts.",
            "Free or add storage."),
        new Code(
            "MR-NATS-GAP",
            Reaction.RETRIES,
            "A stream with one replica ran out of storage, and left out messages of an atomic batch. Millrace delivers them, and repeats the batch's later changes. So consumers can get these and a `$commit` twice: too early, then in order, with `.again.` in a change's `Nats-Msg-Id`.",
            "Free or add storage. Let the user publish to `$JS.API.INFO` and `$JS.API.STREAM.MSG.DELETE.STREAM`, so that Millrace can read the account's limit and delete the duplicates."),
        new Code(
            "MR-NATS-REFUSED",
            Reaction.RETRIES,
            "NATS rejects a message.",
            "Correct the cause. Millrace skips no change."),
        new Code(
            "MR-NATS-DUPLICATES",
            Reaction.CONTINUES,
            "Consumers may get changes twice, because the stream ends with messages that follow the resume position and have none themselves.",
            "If another program publishes there, give it its own stream."),
        new Code(
            "MR-NATS-SEQUENCE",
            Reaction.RETRIES,
            "The stream does not end as expected: another program publishes there, or an acknowledgement or messages were lost.",
            "If it lasts, stop the other publisher."),
        new Code(
            "MR-NATS-CREDENTIALS",
            Reaction.STOPS_AT_FIRST_START,
            "NATS rejects the login, or the credentials file is unreadable.",
            "Correct the login, then run `millrace restart`. During a change of credentials, wait."),
        new Code(
            "MR-NATS-PERMISSION",
            Reaction.AWAITS_PERSON,
            "The user lacks a permission for a subject.",
            "Allow the subject of the message. Millrace needs `publish` to `STREAM.>`, `$JS.API.STREAM.INFO.STREAM` and `$JS.API.STREAM.MSG.GET.STREAM`, and `subscribe` to `_INBOX.>`."),
        new Code(
            "MR-NATS-ACCOUNT-LIMIT",
            Reaction.AWAITS_PERSON,
            "The account's limits forbid the new stream.",
            "Raise them, or create it with the message's command."),
        new Code(
            "MR-NATS-NO-JETSTREAM",
            Reaction.STOPS_AT_FIRST_START,
            "JetStream is off for this account, or runs in another domain.",
            "For a leaf node, set `sink.domain` or `NATS_JS_DOMAIN`. Otherwise use `nats-server --jetstream`, or enable it for the account. If the pipeline has failed, run `millrace restart`."),
        new Code(
            "MR-NATS-SUBJECTS",
            Reaction.STOPS,
            "The stream lacks a subject of the pipeline, or another stream has it.",
            "Change the subjects, then run `millrace restart`."),
        new Code(
            "MR-NATS-RETENTION",
            Reaction.STOPS,
            "Interest or work queue retention would delete the resume position.",
            "For interest retention, run `nats stream edit STREAM --retention limits --discard old --max-age 7d`, with a suitable age. A work queue must source from a second stream."),
        new Code(
            "MR-NATS-NO-ACK",
            Reaction.STOPS,
            "The stream does not acknowledge messages.",
            "Set its `no_ack` to false."),
        new Code(
            "MR-NATS-REPLICAS",
            Reaction.STOPS,
            "Several replicas need a NATS cluster.",
            "Remove `sink.replicas` or `NATS_REPLICAS`."),
        new Code(
            "MR-NATS-ONE-REPLICA",
            Reaction.CONTINUES,
            "The new stream has one replica, because the cluster lacked three suitable servers. Delivery stops while its server is down.",
            "When three servers are up, run `nats stream edit STREAM --replicas 3`."),
        new Code(
            "MR-NATS-TLS",
            Reaction.STOPS_AT_FIRST_START,
            "A PEM file is missing, unreadable or damaged, or its key is encrypted.",
            "Correct the file that the message names."),
        new Code(
            "MR-NATS-URL",
            Reaction.STOPS,
            "`sink.url` is not a NATS address, or has `ws://` beside `sink.tls`.",
            "Use `nats://HOST:4222`, or `wss://` for WebSockets with TLS."),
        new Code(
            "MR-NATS-TOO-LARGE",
            Reaction.REJECTS,
            "A message exceeds the server's `max_payload` or the stream's `max_msg_size` or `max_bytes`, or its subject exceeds 4 KB.",
            "Raise the limit and run `millrace restart`."),
        new Code(
            "MR-NATS-STATE-TOO-LARGE",
            Reaction.STOPS,
            "The pipeline's state exceeds `max_payload` or `max_msg_size`.",
            "Raise the limit, or split the pipeline."),
        new Code(
            "MR-NATS-UNSUITABLE",
            Reaction.REJECTS,
            "A change cannot be written as a message.",
            "Report it. If the pipeline has stopped, `millrace position skip` leaves the change out."),
        new Code(
            "MR-NATS-REPUBLISH",
            Reaction.REPORTS,
            "A second stream that stores what this one republishes can silently reject almost all messages, because `republish` keeps Millrace's ordering headers. Subscribers are not affected.",
            "Fill the second stream with `sources` or `mirror`."),
        new Code(
            "MR-NATS-NOT-ATOMIC",
            Reaction.REPORTS,
            "Millrace publishes message by message, because nats-server is older than 2.12.1, or the stream forbids atomic batches. Or the server limits them to fewer than 1,000 messages.",
            "Upgrade NATS, run `nats stream edit STREAM --allow-batch`, or raise `jetstream.limits.batch.max_msgs`."));
  }
}
