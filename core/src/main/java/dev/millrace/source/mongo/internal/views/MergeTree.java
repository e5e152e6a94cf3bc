package dev.millrace.source.mongo.internal.views;

import dev.millrace.source.mongo.internal.views.RangeQueries.Partial;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Merges neighbouring partial results level by level, and remembers each merge. So a changed range
 * costs one small merge on each level, however many ranges there are. Not thread-safe.
 */
final class MergeTree {
  /** For results up to this size, a further query costs more than further rows do. */
  private static final int SMALL_BYTES = 2 << 10;

  private static final int LARGE_PER_MERGE = 4;

  private final Function<List<Partial>, Partial> merge;
  private final int smallPerMerge;
  private Map<List<Partial>, Partial> known = Map.of();

  MergeTree(Function<List<Partial>, Partial> merge, int smallPerMerge) {
    this.merge = merge;
    this.smallPerMerge = smallPerMerge;
  }

  /** Returns a few partial results that stand for all these, and forgets the unused merges. */
  List<Partial> top(List<Partial> ofRanges) {
    Map<List<Partial>, Partial> used = new HashMap<>();
    List<Partial> level = ofRanges;
    for (int width = width(level); level.size() > width; width = width(level)) {
      List<Partial> above = new ArrayList<>();
      for (int i = 0; i < level.size(); i += width) {
        List<Partial> some = level.subList(i, Math.min(level.size(), i + width));
        above.add(some.size() == 1 ? some.getFirst() : used.computeIfAbsent(some, this::merged));
      }
      level = above;
    }
    known = used;
    return level;
  }

  private Partial merged(List<Partial> some) {
    return Objects.requireNonNullElseGet(known.get(some), () -> merge.apply(some));
  }

  private int width(List<Partial> level) {
    long bytes = level.stream().mapToLong(it -> it.bytes).sum();
    return bytes <= (long) SMALL_BYTES * level.size() ? smallPerMerge : LARGE_PER_MERGE;
  }
}
