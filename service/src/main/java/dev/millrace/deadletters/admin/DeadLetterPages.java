package dev.millrace.deadletters.admin;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import java.util.List;
import java.util.Optional;

/** Works through a {@link DeadLetterStore} page by page. */
public final class DeadLetterPages {
  private DeadLetterPages() {}

  /** Deletes all matching dead letters, and returns their number. */
  public static long discard(DeadLetterStore store, DeadLetterFilter filter) {
    return discard(store, filter, () -> {});
  }

  /**
   * @param check runs after a page is read, and throws to keep that page and the later ones
   */
  public static long discard(DeadLetterStore store, DeadLetterFilter filter, Runnable check) {
    Optional<DeadLetterId> cursor = Optional.empty();
    long removed = 0;
    while (true) {
      List<DeadLetter> page = store.page(filter, cursor, DeadLetterStore.PAGE);
      check.run();
      removed += store.discard(page);
      if (page.size() < DeadLetterStore.PAGE) {
        return removed;
      }
      cursor = Optional.of(page.getLast().address());
    }
  }
}
