package dev.millrace.targets.crate;

import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/** Applies {@code on_misfit} to the documents that a table rejects. */
final class RejectedDocuments {
  private static final String CODE = "MR-CRATE-MISFIT";

  private final Policy policy;
  private final DeadLetters letters;
  private final LackingValues lacking = new LackingValues();

  /** The values of {@code on_misfit}. */
  enum Policy {
    TEXT,
    DEAD_LETTER,
    STOP
  }

  RejectedDocuments(Policy policy, DeadLetters letters) {
    this.policy = policy;
    this.letters = letters;
  }

  LackingValues lacking() {
    return lacking;
  }

  boolean allowsDeadLetters() {
    return policy != Policy.STOP;
  }

  Set<String> deadLetterIds(Namespace namespace) {
    return letters.ids(namespace);
  }

  /** As {@link DeadLetters#originalVersion}. */
  Optional<String> originalVersion(Namespace namespace, String id) {
    return letters.originalVersion(namespace, id);
  }

  /** Stores the document as a dead letter. */
  void reject(Namespace namespace, Document document, String reason) {
    DeadLetterId address = new DeadLetterId(namespace, document.oid());
    letters.reject(address, document.version(), CODE, reason, document.text());
  }

  /**
   * Handles a rejected document.
   *
   * @param fitting the document, with the part that the table accepts
   * @return the row to write; empty if the row must be deleted
   */
  Optional<Document> keep(Namespace namespace, String table, Document fitting, String reason) {
    return switch (policy) {
      case TEXT -> Optional.of(fitting);
      case DEAD_LETTER -> {
        reject(namespace, fitting, reason);
        yield Optional.empty();
      }
      case STOP ->
          throw Failure.fatal(
              CODE,
              "table %s rejected document %s of %s (%s). Change the table or the document, or set `on_misfit` to text or dead_letter"
                  .formatted(table, fitting.oid(), namespace, reason));
    };
  }

  /** Stores the dead letter of a document that is not valid BSON, or fails for no known reason. */
  void keep(DeadLetterId address, Row.Misfit misfit) {
    byte[] json = misfit.json();
    letters.reject(
        address,
        misfit.version(),
        misfit.code(),
        misfit.reason(),
        json == null ? null : new String(json, StandardCharsets.UTF_8));
  }
}
