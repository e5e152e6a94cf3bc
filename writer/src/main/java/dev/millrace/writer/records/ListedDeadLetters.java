package dev.millrace.writer.records;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A base class for stores that can read their dead letters only as one complete list. This class
 * filters, sorts and pages that list in memory.
 *
 * <p>A dead letter's <em>address</em> is the document's collection and id.
 */
public abstract class ListedDeadLetters implements DeadLetterStore {
  private static final Comparator<DeadLetterId> BY_ADDRESS =
      Comparator.comparing(DeadLetterId::namespace).thenComparing(DeadLetterId::id);

  /** Reads all dead letters of the pipeline, without their documents. */
  protected abstract Stream<DeadLetter> all();

  @Override
  public long count(DeadLetterFilter filter) {
    return all().filter(it -> filter.has(it.address())).count();
  }

  @Override
  public List<DeadLetter> page(DeadLetterFilter filter, Optional<DeadLetterId> after, int limit) {
    return all()
        .filter(it -> filter.has(it.address()))
        .filter(it -> after.isEmpty() || BY_ADDRESS.compare(it.address(), after.get()) > 0)
        .sorted(Comparator.comparing(DeadLetter::address, BY_ADDRESS))
        .limit(limit)
        .toList();
  }

  @Override
  public List<DeadLetter> newest(int limit) {
    return all()
        .sorted(
            Comparator.comparing(DeadLetter::version)
                .reversed()
                .thenComparing(DeadLetter::address, BY_ADDRESS))
        .limit(limit)
        .toList();
  }
}
