package dev.millrace.verify;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.CopySource.Wanted;
import dev.millrace.source.Leeway;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.bson.BsonValue;

/** Reads single documents from the source by {@code _id}. */
final class Lookup {
  private final CopySource source;

  Lookup(CopySource source) {
    this.source = source;
  }

  Leeway leeway(Namespace namespace) {
    return source.leeway(namespace);
  }

  /**
   * Finds documents. The collection's collation may also match ids that were not requested.
   *
   * @param idsAlone whether the caller needs only the {@code _id}s
   * @param after documents are read as of this cluster time or later
   * @param found receives each document, in any order
   */
  void find(
      Namespace namespace,
      Collection<BsonValue> ids,
      boolean idsAlone,
      long after,
      Consumer<Row> found) {
    findPages(namespace, ids, idsAlone, after, page -> page.rows().forEach(found));
  }

  /** As {@link #find}, with the documents of each reply together. */
  void findPages(
      Namespace namespace,
      Collection<BsonValue> ids,
      boolean idsAlone,
      long after,
      Consumer<Outcome.Rows> found) {
    List<BsonValue> left = List.copyOf(ids);
    while (!left.isEmpty()) {
      Outcome.Rows rows = rows(new Wanted(namespace, left, after, false, idsAlone));
      found.accept(rows);
      if (rows.complete()) {
        return;
      }
      Set<String> returned = new HashSet<>();
      for (Row row : rows.rows()) {
        returned.add(CanonicalKey.of(row.id()));
      }
      List<BsonValue> rest = new ArrayList<>(left);
      rest.removeIf(id -> returned.contains(CanonicalKey.of(id)));
      if (rest.size() == left.size()) {
        throw Failure.fatal(
            "MR-VERIFY-REFUSED",
            "MongoDB does not return the requested documents of %s, probably because of the collection's collation"
                .formatted(namespace));
      }
      left = rest;
    }
  }

  /**
   * Finds the ids that documents on several shards have.
   *
   * @param ids of existing documents; by a collation, another id could match one of them again
   */
  void findShared(Namespace namespace, List<BsonValue> ids, long after, Consumer<RawValue> shared) {
    if (ids.isEmpty()) {
      return;
    }
    Outcome.Rows rows = rows(new Wanted(namespace, ids, after, false, true));
    if (!rows.complete() && ids.size() > 1) {
      findShared(namespace, ids.subList(0, ids.size() / 2), after, shared);
      findShared(namespace, ids.subList(ids.size() / 2, ids.size()), after, shared);
      return;
    }
    Set<String> seen = new HashSet<>();
    for (Row row : rows.rows()) {
      if (!seen.add(CanonicalKey.of(row.id()))) {
        shared.accept(row.id());
      }
    }
  }

  private Outcome.Rows rows(Wanted wanted) {
    return switch (source.find(wanted)) {
      case Outcome.Rows rows -> rows;
      case Outcome.NotAtThatTime no -> throw sourceIsBehind();
      case Outcome.Gone gone ->
          throw Failure.transientFailure(
              "MR-VERIFY-CHANGED",
              "collection %s was dropped or renamed while Millrace compared it"
                  .formatted(wanted.namespace()),
              null);
      case Outcome.Refused refused -> throw Failure.fatal("MR-VERIFY-REFUSED", refused.reason());
    };
  }

  /**
   * Finds a document as of exactly this cluster time.
   *
   * @return false if the source cannot read at that time
   */
  boolean findAt(Namespace namespace, BsonValue id, long time, Consumer<Row> found) {
    if (source.find(new Wanted(namespace, List.of(id), time, true, false))
            instanceof Outcome.Rows rows
        && rows.readAt() == time) {
      rows.rows().forEach(found);
      return true;
    }
    return false;
  }

  static MillraceException sourceIsBehind() {
    return Failure.transientFailure(
        "MR-SOURCE-BEHIND",
        "the new primary does not have all changes that the former primary reported",
        null);
  }
}
