package dev.millrace.targets.nats;

import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.targets.Trial;
import dev.millrace.targets.nats.connection.NatsErrors;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.connection.StreamAddress;
import dev.millrace.targets.nats.message.Subjects;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.targets.nats.stream.StreamSetup;
import dev.millrace.targets.nats.stream.StreamView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks whether JetStream would accept the pipeline's messages. Creates and changes nothing. */
public final class JetStreamCheck {
  /**
   * The time that a restart is assumed to take. Without atomic batches, a shorter duplicate window
   * can let duplicates through.
   */
  private static final Duration RESTART = Duration.ofMinutes(2);

  private JetStreamCheck() {}

  /** Checks the connection, the stream and the user's permissions. */
  public static List<Finding> check(NatsTarget config) {
    return check(config, new Trial("check", Optional.empty(), List.of()));
  }

  /**
   * Like {@link #check(NatsTarget)}, and also checks the permission to publish sample documents.
   * They are not published, because consumers would see them.
   */
  public static List<Finding> check(NatsTarget config, Trial trial) {
    List<Finding> findings = new ArrayList<>();
    try (NatsSession session = config.connect("millrace check")) {
      StreamAdmin admin = new StreamAdmin(session, config.neededSubjects());
      StreamSetup setup = new StreamSetup(session, admin, config.neededSubjects());
      Optional<StreamView> stream = admin.find();
      stream
          .map(setup::settingsError)
          .orElseGet(() -> setup.creationError(config.replicas()))
          .or(() -> forbidden(config, session, trial))
          .map(error -> Finding.fault(error.failure()))
          .ifPresentOrElse(findings::add, () -> findings.add(summary(config, session, stream)));
      stream.ifPresent(it -> findings.addAll(warnings(config, it)));
      if (!session.isAtLeast(StreamAdmin.ATOMIC_SINCE)) {
        findings.add(notAtomic(session, stream));
      } else if (stream.isPresent() && !stream.get().isAtomic() && !setup.mayChange()) {
        findings.add(mayNotEnableAtomic(session.address().name()));
      }
    } catch (MillraceException e) {
      findings.add(Finding.fault(e.failure()));
    }
    return findings;
  }

  /** Returns an error if the NATS user may not read from the stream or publish to it. */
  private static Optional<MillraceException> forbidden(
      NatsTarget config, NatsSession session, Trial trial) {
    String get = session.address().api("STREAM.MSG.GET." + session.address().name());
    if (!session.mayPublish(get, null, "{}")) {
      return Optional.of(NatsErrors.forbidden("publish", get, get, session.where()));
    }
    Subjects subjects = new Subjects(config.stream(), config.databaseInSubject());
    List<String> needed = new ArrayList<>();
    config.neededSubjects().additions().stream()
        .filter(subjects.state()::equals)
        .forEach(needed::add);
    for (Change.Read document : trial.documents()) {
      try {
        needed.add(subjects.ofRow(document.namespace(), Subjects.key(document)));
      } catch (IllegalArgumentException noSubject) {
        // Skip a document whose subject cannot be encoded. It would stop the pipeline, or become a
        // dead letter, which has a different subject.
      }
    }
    // The reports of the traces go to a subject that the user may publish to, and do no harm there.
    Predicate<String> isAllowed =
        session.canTrace()
            ? subject -> session.mayPublish(subject, NatsSession.traceOnly(get), "")
            : session.publishRights()::include;
    return needed.stream()
        .filter(isAllowed.negate())
        .findFirst()
        .map(subject ->
            NatsErrors.forbidden("publish", subject, config.stream() + ".>", session.where()));
  }

  /** Lists the settings of an existing stream that do not work as the user may expect. */
  static List<Finding> warnings(NatsTarget config, StreamView stream) {
    List<Finding> warnings = new ArrayList<>(ignoredReplicas(config, stream).stream().toList());
    // nats-server removes these headers for sources and mirrors, but not for republish (stream.go).
    if (stream.config().containsKey("republish")) {
      warnings.add(
          Warning.of(
                  "MR-NATS-REPUBLISH",
                  "a stream that stores what stream {} republishes can LOSE almost all messages, because `republish` keeps the headers Nats-Batch-… and Nats-Expected-…, which that stream rejects. Subscribers are not affected",
                  stream.mark().stream())
              .advice(
                  "Let that stream source from this one instead: `nats stream add NAME --source {}`",
                  Shell.word(stream.mark().stream()))
              .risk(Warning.Risk.DELETES)
              .finding());
    }
    return warnings;
  }

  /** Warns if the number of replicas is set, but the existing stream has a different number. */
  static Optional<Finding> ignoredReplicas(NatsTarget config, StreamView stream) {
    int wanted = config.replicas().orElse(stream.replicas());
    if (wanted == stream.replicas()) {
      return Optional.empty();
    }
    return Optional.of(
        IgnoredSetting.because(
                "stream %s already exists with %d"
                    .formatted(stream.mark().stream(), stream.replicas()),
                "Run `nats stream edit %s --replicas %d`, or remove `sink.replicas` or NATS_REPLICAS"
                    .formatted(Shell.word(stream.mark().stream()), wanted))
            .at("sink.replicas"));
  }

  private static Finding mayNotEnableAtomic(String stream) {
    return Finding.warning(
        "MR-NATS-NOT-ATOMIC",
        "stream %s does not allow atomic batches, and the NATS user of Millrace may not change the stream, so a failure can leave part of a transaction in it. To prevent this: `nats stream edit %s --allow-batch`"
            .formatted(stream, Shell.word(stream)));
  }

  private static Finding summary(
      NatsTarget config, NatsSession session, Optional<StreamView> stream) {
    StreamAddress address = session.address();
    List<String> added = stream.map(config.neededSubjects()::missingAdditions).orElse(List.of());
    return Finding.ok(
        "nats-server %s at %s, stream %s%s %s%s"
            .formatted(
                session.version(),
                session.where(),
                address.name(),
                address.domain().isEmpty() ? "" : " of domain " + address.domain(),
                stream.isPresent() ? "exists" : "will be created",
                added.isEmpty() ? "" : ", and will get the subjects " + String.join(", ", added)));
  }

  private static Finding notAtomic(NatsSession session, Optional<StreamView> stream) {
    Duration window =
        stream.map(view -> Duration.ofNanos(view.duplicateWindowNanos())).orElse(RESTART);
    String repeats =
        window.compareTo(RESTART) < 0
            ? ". The stream's duplicate window is only %d s: set it to at least 2 minutes to avoid duplicates after a restart"
                .formatted(window.toSeconds())
            : "";
    return Finding.warning(
        "MR-NATS-NOT-ATOMIC",
        "nats-server at %s has version %s, without atomic batches, so a failure can leave part of a transaction in the stream. Version %s or newer prevents this%s"
            .formatted(session.where(), session.version(), StreamAdmin.ATOMIC_SINCE, repeats));
  }
}
