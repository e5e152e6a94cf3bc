package dev.millrace.engine.pipeline;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes that the source was replaced by a MongoDB server without the data, as when a container
 * has lost its volume. The new server can have the address, the name and the users of the former
 * one. A snapshot deletes the target's rows whose documents it does not find, so it would delete
 * what may be the last copy of the data.
 *
 * <p>If the source still has the UUID of one of the {@link KnownCollections}, it was not replaced.
 */
final class ReplacedSource {
  static final String CODE = "MR-POSITION-FOREIGN";

  private ReplacedSource() {}

  /**
   * Returns the error with which the start must stop, if there is one.
   *
   * @param planned the snapshots that the start would take
   */
  static Optional<Failure.Fatal> refusal(StartFacts facts, CopyState planned) {
    KnownCollections known = new KnownCollections(facts.progress(), facts.followed());
    Set<Namespace> withRows = known.withRows(facts.emptyTables());
    // Without a new snapshot, only events delete rows. Even a snapshot deletes none if the settings
    // keep the rows of deleted documents.
    boolean mayDelete =
        !planned.keptBy().contains(Operation.DELETE.wireName())
            && withRows.stream()
                .flatMap(name -> Stream.ofNullable(planned.collections().get(name)))
                .anyMatch(CollectionCopy::isPending);
    if (!mayDelete || facts.history().provesSameServer()) {
      return Optional.empty();
    }
    // StartSurvey, which gathers the facts, always lists the source's collections if the server
    // may be another one. If a bug has prevented that, fail instead of skipping the check.
    StartFacts.SourceContents source = facts.contents().orElseThrow();
    if (known.hasUuidAmong(source.uuids())) {
      return Optional.empty();
    }
    return evidenceOfReplacement(facts, known, source)
        .map(why ->
            new Failure.Fatal(
                CODE,
                "new snapshots would DELETE rows of %s, which may be the last copy of the data. %s, so the server may have lost its data, or be another one. If that is intended, --overwrite makes the target equal to it"
                    .formatted(Refills.names(withRows), why)));
  }

  /** Returns why the server looks replaced, for the error message; empty if it does not. */
  private static Optional<String> evidenceOfReplacement(
      StartFacts facts, KnownCollections known, StartFacts.SourceContents source) {
    if (Collections.disjoint(known.names(), source.withDocuments())) {
      return Optional.of(
          "In MongoDB, all collections of the pipeline are missing or empty, and no change explains that");
    }
    // The server has documents, but an application soon writes to a new server too. isRestored()
    // means that the server lacks a write that the target has, so it is either new or restored
    // from a backup. A backup would have kept the collections' UUIDs, and the caller has found
    // none of them.
    boolean isNew = facts.history().isRestored() && known.hasUniqueUuid();
    return isNew
        ? Optional.of("MongoDB has another history, and each of its collections is a new one")
        : Optional.empty();
  }

  /**
   * Returns the snapshot progress after the user has accepted the new server with {@code
   * --overwrite}. Each known collection gets a new snapshot, and its progress from the former
   * server, including its UUID, is discarded. So a later start completes the snapshots even without
   * {@code --overwrite}.
   */
  static CopyState accepted(StartFacts facts, CopyState planned) {
    Map<Namespace, CollectionCopy> changed = new HashMap<>();
    for (Namespace name : new KnownCollections(planned, facts.followed()).names()) {
      changed.put(name, CollectionCopy.pending(null, Generation.NONE, /* replaces= */ true));
    }
    return planned.updating(changed);
  }
}
