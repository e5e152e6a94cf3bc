package dev.millrace.verify;

import dev.millrace.model.ClusterTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonValue;

/** Compares a row with recent versions of its document, as far as MongoDB still has them. */
final class PastStates {
  private final Lookup lookup;
  private final DocumentComparer documents;

  PastStates(Lookup lookup, DocumentComparer documents) {
    this.lookup = lookup;
    this.documents = documents;
  }

  /**
   * Whether the row equals its document as of the resume position or a later change. No more can be
   * required if a document never stops changing.
   *
   * @param position the cluster time of the resume position
   * @param changes the cluster times of the document's later changes
   */
  boolean had(
      RowId row, BsonValue id, HashComparison.Differs compared, long position, List<Long> changes) {
    // The time of the row's own version comes first, because it nearly always matches.
    Set<Long> times =
        new LinkedHashSet<>(List.of(compared.since(), ClusterTime.before(position), position));
    times.addAll(changes);
    times.remove(ClusterTime.NONE);
    List<String> wanted = compared.rowHash() == null ? List.of() : List.of(compared.rowHash());
    return times.stream().anyMatch(time -> was(row, id, wanted, time));
  }

  private boolean was(RowId row, BsonValue id, List<String> wanted, long time) {
    List<String> found = new ArrayList<>();
    boolean known =
        lookup.findAt(
            row.namespace(),
            id,
            time,
            document -> found.add(documents.hash(row.namespace(), document.document())));
    return known && found.equals(wanted);
  }
}
