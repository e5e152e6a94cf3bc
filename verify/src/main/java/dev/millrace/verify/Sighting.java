package dev.millrace.verify;

import dev.millrace.verify.DocumentFinding.Found;
import java.util.List;
import java.util.Optional;
import org.bson.BsonValue;

/** A meaning of a pasted id for which one collection has a document or a row. */
record Sighting(PastedId asked, RowId row, BsonValue id, InSource inSource, boolean hasRow) {
  /** What the source has under this id. */
  enum InSource {
    REPLICATED,
    /** A document that a filter or a view leaves out. */
    EXCLUDED,
    NOTHING
  }

  DocumentFinding as(DocumentState state, String reason) {
    return new DocumentFinding(
        asked.text(), Optional.of(new Found(row, id)), state, reason, List.of(), Optional.empty());
  }
}
