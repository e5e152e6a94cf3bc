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
            "No NATS server answers, or the connection was lost. Millrace waits 10 s for a connection, and at first 5 s for a reply, plus 2 s for each megabyte. At a start, the stream's last message must arrive within the server's `write_deadline`.",
            "Check the server and `sink.url`."),
        new Code(
            "MR-NATS-NO-STREAM",
            Reaction.RETRIES,
            "The stream was deleted, has no leader, or has just elected another one.",
            "Check the NATS cluster. Millrace creates a deleted stream again and "
                + "reports MR-SINK-RESET."),
        new Code(
            "MR-NATS-FULL",
            Reaction.RETRIES,
            "The stream has reached its limits and rejects new messages.",
            "Raise `max_msgs` or `max_bytes` of the stream, or let it discard old " + "messages."),
        new Code(
            "MR-NATS-STORAGE",
            Reaction.AWAITS_PERSON,
            "The NATS server or the account has no storage left. In a stream with one replica, a transaction can then arrive in two parts.",
            "Free or add storage."),
        new Code(
            "MR-NATS-GAP",
            Reaction.RETRIES,
            "NATS ran out of storage within an atomic batch, and left out some of its messages. "
                + "Millrace delivers them, and then the later changes of that batch again. Consumers can receive these changes and a `$commit` twice: too early, then in order, with `.again.` in the `Nats-Msg-Id` of a change. Only streams with one replica have gaps.",
            "Free or add storage. Allow the NATS user to publish to `$JS.API.INFO`, so that "
                + "Millrace knows the account's limit, and to `$JS.API.STREAM.MSG.DELETE.STREAM`, "
                + "so that it can delete the duplicates."),
        new Code(
            "MR-NATS-REFUSED",
            Reaction.RETRIES,
            "NATS rejects a message. The message has the server's reason.",
            "Correct that cause. Millrace does not skip the change."),
        new Code(
            "MR-NATS-DUPLICATES",
            Reaction.CONTINUES,
            "The stream ends with messages that are newer than the stored resume position, and have no position themselves. Consumers may receive changes twice.",
            "If another program publishes into the stream, give it a stream of its own."),
        new Code(
            "MR-NATS-SEQUENCE",
            Reaction.RETRIES,
            "The stream does not end where expected: another program publishes into it,"
                + " an acknowledgement was lost, or NATS has lost messages.",
            "If it stays, stop the other publisher."),
        new Code(
            "MR-NATS-CREDENTIALS",
            Reaction.STOPS_AT_FIRST_START,
            "NATS rejects the login, or the file with the credentials cannot be read.",
            "Correct user, token, credentials file or NKey, then run `millrace restart`. While they"
                + " are changed, wait."),
        new Code(
            "MR-NATS-PERMISSION",
            Reaction.AWAITS_PERSON,
            "The NATS user may not publish or subscribe to a subject that Millrace needs.",
            "Allow the subject of the message in the user's permissions. Millrace needs `publish` "
                + "to `STREAM.>`, `$JS.API.STREAM.INFO.STREAM` and `$JS.API.STREAM.MSG.GET.STREAM`, "
                + "and `subscribe` to `_INBOX.>`."),
        new Code(
            "MR-NATS-ACCOUNT-LIMIT",
            Reaction.AWAITS_PERSON,
            "The limits of the NATS account do not let Millrace create the stream.",
            "Raise the limits, or create the stream with the command of the message."),
        new Code(
            "MR-NATS-NO-JETSTREAM",
            Reaction.STOPS_AT_FIRST_START,
            "JetStream is not enabled for this account, or it runs in another domain.",
            "For a leaf node, set `sink.domain` or `NATS_JS_DOMAIN`. Otherwise start the server with `nats-server --jetstream`, or enable JetStream for "
                + "the account. If the pipeline has failed, run `millrace restart`."),
        new Code(
            "MR-NATS-SUBJECTS",
            Reaction.STOPS,
            "The stream lacks a subject of the pipeline's messages, or another stream has it.",
            "Change the subjects as the message says, then run `millrace restart`."),
        new Code(
            "MR-NATS-RETENTION",
            Reaction.STOPS,
            "The stream has interest or work queue retention, which deletes the resume "
                + "position.",
            "For interest retention, run `nats stream edit STREAM --retention limits --discard old --max-age 7d`, with an age that suits your consumers. A work queue must source from a second stream."),
        new Code(
            "MR-NATS-NO-ACK",
            Reaction.STOPS,
            "The stream does not acknowledge messages.",
            "Set `no_ack` of the stream to false."),
        new Code(
            "MR-NATS-REPLICAS",
            Reaction.STOPS,
            "`replicas` is above 1, but the server is not a cluster.",
            "Remove `sink.replicas` or `NATS_REPLICAS`."),
        new Code(
            "MR-NATS-ONE-REPLICA",
            Reaction.CONTINUES,
            "The cluster had no three suitable servers for the new stream, so the stream has one replica. Delivery stops while its server is down.",
            "When three servers are up, run `nats stream edit STREAM --replicas 3`."),
        new Code(
            "MR-NATS-TLS",
            Reaction.STOPS_AT_FIRST_START,
            "A PEM file is missing, unreadable or damaged, or its key is encrypted.",
            "Correct the file that the message names."),
        new Code(
            "MR-NATS-URL",
            Reaction.STOPS,
            "`sink.url` is not an address of a NATS server.",
            "Use `nats://HOST:4222`."),
        new Code(
            "MR-NATS-TOO-LARGE",
            Reaction.REJECTS,
            "A message is larger than the server's `max_payload` or the stream's "
                + "`max_msg_size` or `max_bytes`, or its subject is longer than 4 KB.",
            "Raise the limit and run `millrace restart`."),
        new Code(
            "MR-NATS-STATE-TOO-LARGE",
            Reaction.STOPS,
            "The state of the collections is larger than `max_payload` or " + "`max_msg_size`.",
            "Raise the limit, or split the collections over several pipelines."),
        new Code(
            "MR-NATS-UNSUITABLE",
            Reaction.REJECTS,
            "A change cannot be written as a message.",
            "Report it. To continue without this change, run `millrace position skip`."),
        new Code(
            "MR-NATS-REPUBLISH",
            Reaction.REPORTS,
            "The stream has `republish`. NATS keeps the headers that order Millrace's messages, so a second stream that stores them can reject almost all, without an error.",
            "Fill the second stream with `sources` or `mirror`. If only subscribers listen, nothing."),
        new Code(
            "MR-NATS-NOT-ATOMIC",
            Reaction.REPORTS,
            "nats-server is older than 2.12.1, or the stream does not allow atomic batches: Millrace "
                + "publishes message by message. Or the server limits them to fewer than 1,000 messages.",
            "Upgrade for more speed, run `nats stream edit STREAM --allow-batch`, or raise "
                + "`jetstream.limits.batch.max_msgs`."));
  }
}
