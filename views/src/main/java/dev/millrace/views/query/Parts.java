package dev.millrace.views.query;

import dev.millrace.model.ClusterTime;
import dev.millrace.source.CopySource.Row;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonValue;

/**
 * Computes the parts of a view that changed keys lead to. It works in rounds, and takes no further
 * keys during one, so that writes cannot move its end. One thread at a time may use it.
 */
public interface Parts {
  /** The rows of one root document or group. Rows that share an id have no numbers yet. */
  record Part(BsonValue id, List<Row> rows) {
    /** The rows as the target has them, if they all have the id of this part. */
    List<Row> numbered() {
      return rows.size() < 2
          ? rows
          : IntStream.range(0, rows.size())
              .mapToObj(i -> RowIds.numbered(rows.get(i), i + 1))
              .toList();
    }
  }

  /**
   * @param parts also those that have no rows
   * @param readAt no row is newer than this cluster time
   */
  record Answer(List<Part> parts, long readAt) {
    public static final Answer NONE = new Answer(List.of(), ClusterTime.NONE);

    public List<Row> rows() {
      return parts.stream().flatMap(it -> it.numbered().stream()).toList();
    }

    public long bytes() {
      return parts.stream()
          .flatMap(it -> it.rows().stream())
          .mapToLong(it -> it.document().length())
          .sum();
    }
  }

  boolean takesKeys();

  /** Whether its rows would be wrong while earlier changes wait for a whole read. */
  default boolean needsEveryChange() {
    return false;
  }

  /** Whether the next whole read may begin although the pause after the last one has not ended. */
  default boolean endsPause() {
    return false;
  }

  void add(KeyChanges changes);

  /** Whether a {@link #step} has work whose pause is over. */
  boolean isDue();

  /**
   * Computes some parts.
   *
   * @param after the cluster time at or after which to read, and so after all added events
   * @throws AffectedRowsUnknownException if the affected parts cannot be found
   */
  Answer step(long after);

  /** The time of the oldest event whose parts are not all computed. */
  long openSince();

  /** Gives up the open work, because all rows will be read. */
  void clear();
}
