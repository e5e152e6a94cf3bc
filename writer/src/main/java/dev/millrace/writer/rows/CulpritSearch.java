package dev.millrace.writer.rows;

import dev.millrace.model.MillraceException;
import dev.millrace.table.Row;
import dev.millrace.writer.storage.Blame;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the <em>culprits</em>: the documents that make the write of a batch fail. It is used for an
 * {@linkplain dev.millrace.sink.internal.Escalation unexplained} error that persists after retries.
 * The search may also conclude that the table itself is the cause.
 *
 * <p>It writes each half of a failing batch separately, down to single rows. Writing a row twice is
 * harmless, because the storage compares row versions and keeps the newer state.
 */
final class CulpritSearch {
  /**
   * If more documents than this fail in one batch, the search gives up: the cause is then probably
   * the table or one of its shards.
   */
  private static final int MAX_CULPRITS = 10;

  private final Map<String, Row> rows;
  private final Set<String> deadLetterIds;
  private final Consumer<Map<String, Row>> write;
  private final Map<String, Row.Misfit> culprits = new LinkedHashMap<>();

  /**
   * @param deadLetterIds the ids that already have a dead letter. Their failures are not evidence
   *     that the whole table is the cause, so they do not count towards {@code MAX_CULPRITS}
   */
  CulpritSearch(
      Map<String, Row> rows, Set<String> deadLetterIds, Consumer<Map<String, Row>> write) {
    this.rows = rows;
    this.deadLetterIds = deadLetterIds;
    this.write = write;
  }

  /**
   * Returns the culprits by id, each as a {@code Row.Misfit}: a rejected document with its error.
   * Writes all other rows to the table.
   *
   * @param error the error of the attempt to write all rows; thrown if the table is the cause
   */
  Map<String, Row.Misfit> run(MillraceException error) {
    List<String> idsToSample =
        rows.keySet().stream()
            .filter(id -> !deadLetterIds.contains(id) && json(row(id)).isPresent())
            .toList();
    // If every sampled document fails on its own too, the table is probably the cause.
    if (!idsToSample.isEmpty() && !acceptsSampleOf(idsToSample)) {
      throw error;
    }
    bisect(List.copyOf(rows.keySet()));
    return culprits;
  }

  /** Tries the first, middle and last row, each alone. Returns true once a write succeeds. */
  private boolean acceptsSampleOf(List<String> ids) {
    return Stream.of(ids.getFirst(), ids.get(ids.size() / 2), ids.getLast())
        .distinct()
        .anyMatch(id -> tryWrite(List.of(id)).isEmpty());
  }

  private void bisect(List<String> ids) {
    tryWrite(ids)
        .ifPresent(error -> {
          if (ids.size() == 1) {
            addCulprit(ids.getFirst(), error);
          } else {
            bisect(ids.subList(0, ids.size() / 2));
            bisect(ids.subList(ids.size() / 2, ids.size()));
          }
        });
  }

  private void addCulprit(String id, MillraceException error) {
    // A delete without a document has no values that could cause the error. If such a row fails,
    // the table must be the cause, so throw the error.
    byte[] json = json(row(id)).orElseThrow(() -> error);
    culprits.put(
        id,
        new Row.Misfit(row(id).version(), error.failure().code(), error.failure().message(), json));
    if (culprits.keySet().stream().filter(it -> !deadLetterIds.contains(it)).count()
        > MAX_CULPRITS) {
      throw error;
    }
  }

  /** Writes these rows. Returns an unexplained error, or empty on success. Throws other errors. */
  private Optional<MillraceException> tryWrite(List<String> ids) {
    Map<String, Row> part = new LinkedHashMap<>();
    ids.forEach(id -> part.put(id, row(id)));
    try {
      write.accept(part);
      return Optional.empty();
    } catch (MillraceException e) {
      if (!Blame.isUnexplained(e)) {
        throw e;
      }
      return Optional.of(e);
    }
  }

  private Row row(String id) {
    return Objects.requireNonNull(rows.get(id));
  }

  /**
   * Returns the row's document, if it is an upsert ({@code Put}) or a soft delete that carries the
   * document's last state ({@code Marked}).
   */
  static Optional<byte[]> json(Row row) {
    return switch (row) {
      case Row.Put put -> Optional.of(put.json());
      case Row.Marked marked -> Optional.of(marked.json());
      default -> Optional.empty();
    };
  }
}
