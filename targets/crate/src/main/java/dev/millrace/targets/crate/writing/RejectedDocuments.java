package dev.millrace.targets.crate.writing;

import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.targets.crate.state.DeadLetters;
import dev.millrace.targets.crate.tables.Document;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/** Applies {@code on_misfit} to the documents that a table rejects. */
public final class RejectedDocuments {
  private static final String CODE = "MR-CRATE-MISFIT";

  private final Policy policy;
  private final DeadLetters deadLetters;
  private final LackingValues lacking = new LackingValues();

  /** Repeats {@code OnMisfit}, whose package depends on this one. */
  public enum Policy {
    TEXT,
    DEAD_LETTER,
    STOP
  }

  public RejectedDocuments(Policy policy, DeadLetters deadLetters) {
    this.policy = policy;
    this.deadLetters = deadLetters;
  }

  public LackingValues lacking() {
    return lacking;
  }

  boolean allowsDeadLetters() {
    return policy != Policy.STOP;
  }

  Set<String> deadLetterIds(Namespace namespace) {
    return deadLetters.ids(namespace);
  }

  /**
   * If the document is an automatic retry of a dead letter and was rejected again, returns the
   * version that the dead letter already had; otherwise empty.
   */
  Optional<String> originalVersion(Namespace namespace, String id) {
    return deadLetters.originalVersion(namespace, id);
  }

  /** Stores the document as a dead letter. */
  void reject(Namespace namespace, Document document, String reason) {
    DeadLetterId address = new DeadLetterId(namespace, document.oid());
    deadLetters.reject(address, document.version(), CODE, reason, document.text());
  }

  /**
   * Applies {@code on_misfit}: returns the document for {@code text}, stores a dead letter for
   * {@code dead_letter}, and throws for {@code stop}.
   *
   * @param fitting the document, with the part that the table accepts
   * @return the row to write; empty if the row must be deleted
   */
  Optional<Document> handle(Namespace namespace, String table, Document fitting, String reason) {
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
  void handle(DeadLetterId address, Row.Misfit misfit) {
    byte[] json = misfit.json();
    deadLetters.reject(
        address,
        misfit.version(),
        misfit.code(),
        misfit.reason(),
        json == null ? null : new String(json, StandardCharsets.UTF_8));
  }
}
