package dev.millrace.verify;

import dev.millrace.model.ClusterTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonValue;

/** What documents were a moment ago, as far as the source still knows. */
final class PastStates {
  private final Lookup lookup;
  private final Documents documents;

  PastStates(Lookup lookup, Documents documents) {
    this.lookup = lookup;
    this.documents = documents;
  }

  /**
   * Whether a row has what its document was at a position of the stream, or became behind it. Of a
   * document that changes all the time nothing more can be told, and nothing more is promised.
   *
   * @param position the cluster time of the position
   * @param changes when the document changed behind it
   */
  boolean had(
      RowId row, BsonValue id, HashComparison.Differs compared, long position, List<Long> changes) {
    // What the row says of itself first: it is nearly always that.
    Set<Long> times =
        new LinkedHashSet<>(List.of(compared.since(), ClusterTime.before(position), position));
    times.addAll(changes);
    times.remove(ClusterTime.NONE);
    List<String> wanted = compared.held() == null ? List.of() : List.of(compared.held());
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
