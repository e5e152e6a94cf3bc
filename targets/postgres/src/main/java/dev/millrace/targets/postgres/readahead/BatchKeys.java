package dev.millrace.targets.postgres.readahead;

import dev.millrace.model.Namespace;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The keys of the rows that a batch changes, in the order of their writes. Snapshot rows are left
 * out: they arrive in the order of their keys, so their pages are in memory.
 *
 * @param isLarge whether the batch's size shows that the pipeline does not keep up
 * @param hasOnlyChanges whether the batch has no other work, so that its time for a row can be
 *     compared with that of other batches
 */
record BatchKeys(List<Keys> collections, boolean isLarge, boolean hasOnlyChanges) {
  /** A pipeline that keeps up sends a batch several times a second, with fewer rows than this. */
  private static final int LARGE_ROWS = 1_000;

  /** A full batch is large too, if it has rows to divide. */
  private static final int FEWEST_ROWS = 2;

  /** Limits the statements of a sample. */
  private static final int SAMPLED_COLLECTIONS = 8;

  /** Some keys of one collection. */
  record Keys(Namespace collection, List<String> ids) {}

  static BatchKeys of(List<TableStep> steps, boolean isFull) {
    List<Keys> collections = new ArrayList<>();
    int allRows = 0;
    for (TableStep step : steps) {
      if (step instanceof TableStep.Rows rows) {
        allRows += rows.byNamespace().values().stream().mapToInt(Map::size).sum();
        rows.byNamespace()
            .keySet()
            .forEach(name -> collections.add(new Keys(name, changed(rows, name))));
      }
    }
    collections.removeIf(it -> it.ids().isEmpty());
    int changedRows = rows(collections);
    return new BatchKeys(
        collections,
        changedRows >= (isFull ? FEWEST_ROWS : LARGE_ROWS),
        changedRows == allRows
            && steps.stream()
                .allMatch(it -> it instanceof TableStep.Rows || it instanceof TableStep.Commit));
  }

  private static List<String> changed(TableStep.Rows step, Namespace name) {
    // A refreshed row has a snapshot's version, but can be anywhere in its table.
    Set<String> refreshed = step.renewed().getOrDefault(name, Set.of());
    List<String> ids = new ArrayList<>();
    step.byNamespace()
        .getOrDefault(name, Map.of())
        .forEach((id, row) -> {
          if (!RowVersion.isOfSnapshot(row.version()) || refreshed.contains(id)) {
            ids.add(id);
          }
        });
    return ids;
  }

  int rows() {
    return rows(collections);
  }

  static int rows(List<Keys> collections) {
    return collections.stream().mapToInt(it -> it.ids().size()).sum();
  }

  /**
   * Returns about {@code size} keys from the largest collections, in proportion. They are
   * neighbours in the batch, so that rows which share a page in the batch also do in the sample.
   *
   * @param number 0 or 1; the two samples have no key in common
   */
  List<Keys> sample(int number, int size) {
    List<Keys> largest =
        collections.stream()
            .sorted(Comparator.comparingInt(it -> -it.ids().size()))
            .limit(SAMPLED_COLLECTIONS)
            .toList();
    long all = rows(largest);
    List<Keys> sample = new ArrayList<>();
    for (Keys each : largest) {
      int count = each.ids().size();
      int from = number * count / 2;
      long to = Math.min(from + Math.ceilDiv((long) size * count, all), (number + 1) * count / 2);
      if (to > from) {
        sample.add(new Keys(each.collection(), each.ids().subList(from, (int) to)));
      }
    }
    return sample;
  }
}
