package dev.millrace.verify.audit;

import dev.millrace.table.DocumentKey;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keys of the first rows that a {@link Tally} counts, for a {@link NoticeReview}.
 *
 * @param rejected rows that have a dead letter
 * @param lacking rows whose columns lack values
 * @param hasAllLacking whether the tally counts no values of other rows
 */
public record NotedRows(List<String> rejected, List<String> lacking, boolean hasAllLacking) {
  /** These limits keep the stored text small, which each turn writes. */
  static final int MAX_ROWS = 200;

  private static final int LONGEST_KEY = 200;

  public NotedRows {
    rejected = List.copyOf(rejected);
    lacking = List.copyOf(lacking);
  }

  int size() {
    return rejected.size() + lacking.size();
  }

  NotedRows plusRejected(Collection<String> keys) {
    return new NotedRows(plus(rejected, keys), lacking, hasAllLacking);
  }

  NotedRows minusRejected(Set<String> keys) {
    return new NotedRows(
        rejected.stream().filter(it -> !keys.contains(it)).toList(), lacking, hasAllLacking);
  }

  NotedRows plusLacking(Collection<String> keys) {
    List<String> all = plus(lacking, keys);
    return new NotedRows(rejected, all, hasAllLacking && Set.copyOf(all).containsAll(keys));
  }

  NotedRows withoutLacking() {
    return new NotedRows(rejected, List.of(), true);
  }

  private static List<String> plus(List<String> noted, Collection<String> more) {
    return Stream.concat(noted.stream(), more.stream().filter(NotedRows::canBeNoted))
        .distinct()
        .limit(MAX_ROWS)
        .toList();
  }

  /**
   * To look at a noted row again, the audit derives the document's {@code _id} from the row's key.
   * That is impossible if the key is a hash.
   */
  private static boolean canBeNoted(String key) {
    return key.length() <= LONGEST_KEY && DocumentKey.of(key, null).isPresent();
  }
}
