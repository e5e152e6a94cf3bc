package dev.millrace.verify;

import dev.millrace.deadletters.DeadLetter;
import java.util.List;
import java.util.Optional;
import org.bson.BsonValue;

/**
 * The result for one meaning of an id in one collection, or for an id that was found nowhere. It
 * has no content of the document.
 *
 * @param asked the id as the user has written it
 * @param found empty if no collection has the id
 * @param reason explains the state; empty if that needs no explanation
 * @param fields the first fields, columns and child tables that differ
 */
public record DocumentFinding(
    String asked,
    Optional<Found> found,
    DocumentState state,
    String reason,
    List<String> fields,
    Optional<DeadLetter> deadLetter) {

  /** A document or a row that exists. */
  public record Found(RowId row, BsonValue id) {}

  static DocumentFinding nowhere(PastedId asked, DocumentState state, String reason) {
    return new DocumentFinding(
        asked.text(), Optional.empty(), state, reason, List.of(), Optional.empty());
  }

  DocumentFinding with(List<String> differing) {
    return new DocumentFinding(asked, found, state, reason, differing, deadLetter);
  }

  DocumentFinding with(Optional<DeadLetter> rejection) {
    return new DocumentFinding(asked, found, state, reason, fields, rejection);
  }
}
