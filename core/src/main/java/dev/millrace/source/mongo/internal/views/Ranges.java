package dev.millrace.source.mongo.internal.views;

import dev.millrace.source.mongo.internal.views.RangeQueries.Partial;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/** Ranges that together cover every possible id, each with its partial result. Not thread-safe. */
final class Ranges {
  private static final int RANGES_PER_QUERY = 32;

  /** Only the end of a query shows that the results are too large, so it must not read much. */
  private static final int DOCUMENTS_PER_QUERY = 8_000;

  private final RangeQueries queries;
  private final ViewRules rules;
  private final long size;
  private final MergeTree tree;
  private final NavigableMap<BsonValue, Range> byFirstId = new TreeMap<>(IdBounds::compare);
  private final SequencedSet<Range> outdated = new LinkedHashSet<>();
  private long bytes;

  /** It ends where the next one begins. */
  private static final class Range {
    final BsonValue from;
    Partial partial = Partial.EMPTY;

    /** Counts the changes since it was last divided. Each may have added a document. */
    long changes;

    Range(BsonValue from) {
      this.from = from;
    }
  }

  /**
   * Begins with all ranges outdated.
   *
   * @param size how many documents a range should have
   */
  Ranges(List<BsonValue> bounds, long size, RangeQueries queries, ViewRules rules) {
    this.queries = queries;
    this.rules = rules;
    this.size = size;
    this.tree = new MergeTree(queries::merged, rules.partialsPerMerge());
    beginAt(IdBounds.FIRST);
    bounds.forEach(this::beginAt);
  }

  private void beginAt(BsonValue bound) {
    outdated.add(byFirstId.computeIfAbsent(bound, Range::new));
  }

  int count() {
    return byFirstId.size();
  }

  int outdatedCount() {
    return outdated.size();
  }

  /** Marks the range of this root document as outdated, and returns the range's first id. */
  BsonValue noteChange(BsonValue id) {
    Range range = rules.rangeOf(id, byFirstId);
    range.changes++;
    outdated.add(range);
    return range.from;
  }

  /**
   * Computes up to {@code count} outdated ranges as of this cluster time, and divides those that
   * have grown.
   *
   * @return false if it has stopped because all partial results together exceed {@code maxBytes}
   */
  boolean compute(int count, long at, long maxBytes) {
    List<Range> due = outdated.stream().limit(count).flatMap(it -> divided(it, at)).toList();
    int perQuery = Math.clamp(DOCUMENTS_PER_QUERY / size, 1, RANGES_PER_QUERY);
    for (int done = 0; done < due.size() && bytes <= maxBytes; done += perQuery) {
      List<Range> some = due.subList(done, Math.min(due.size(), done + perQuery));
      Iterator<Partial> partials =
          queries.partials(some.stream().map(this::filter).toList(), at, maxBytes).iterator();
      if (!partials.hasNext()) {
        return false;
      }
      for (Range range : some) {
        Partial partial = rules.replacing(range.partial, partials.next());
        bytes += partial.bytes - range.partial.bytes;
        range.partial = partial;
        outdated.remove(range);
      }
    }
    return bytes <= maxBytes;
  }

  private Stream<Range> divided(Range range, long at) {
    List<Range> pieces = new ArrayList<>(List.of(range));
    // New ids are usually the highest, so that is where unreported inserts add up.
    boolean mayGrowUnseen = queries.hidesInserts() && byFirstId.higherKey(range.from) == null;
    if (range.changes > size || mayGrowUnseen) {
      range.changes = 0;
      queries
          .bounds(filter(range), size, at)
          .forEach(it -> pieces.add(byFirstId.computeIfAbsent(it, Range::new)));
    }
    return pieces.stream();
  }

  private BsonDocument filter(Range range) {
    return queries.filter(range.from, byFirstId.higherKey(range.from));
  }

  /** Returns a few partial results that cover all ranges. No range may be outdated. */
  List<Partial> merged() {
    return tree.top(byFirstId.values().stream().map(it -> it.partial).toList());
  }
}
