package dev.millrace.deadletters;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonValue;

/**
 * Chooses the dead letters to retry, and recognizes their documents when they arrive. A rejected
 * retry does not count as a new rejection: its dead letter keeps its time and version, and one that
 * the user has discarded meanwhile is not stored again. Belongs to the delivering thread.
 */
public final class RetriedDocuments {
  private static final int PAGE = 500;

  private final Map<Namespace, Set<String>> expected = new HashMap<>();
  private Optional<DeadLetterId> lastRetried = Optional.empty();
  private boolean isPassComplete;

  /** Lists dead letters, as {@link DeadLetterStore#page} does. */
  @FunctionalInterface
  public interface Pages {
    List<DeadLetter> page(DeadLetterFilter filter, Optional<DeadLetterId> after, int limit);
  }

  /**
   * Returns the {@code _id}s of the next page of dead letters. The first page follows the last.
   *
   * @param suspended collections to leave out, because a new snapshot will deliver their documents
   */
  public Map<Namespace, List<BsonValue>> next(Pages pages, Set<Namespace> suspended) {
    List<DeadLetter> page = pages.page(DeadLetterFilter.ALL, lastRetried, PAGE);
    lastRetried = page.size() < PAGE ? Optional.empty() : Optional.of(page.getLast().address());
    isPassComplete = lastRetried.isEmpty();
    expected.clear();
    Map<Namespace, List<BsonValue>> ids = new HashMap<>();
    for (DeadLetter deadLetter : page) {
      Namespace collection = deadLetter.namespace();
      if (deadLetter.key().isPresent() && !suspended.contains(collection)) {
        BsonValue id = deadLetter.key().get();
        ids.computeIfAbsent(collection, any -> new ArrayList<>()).add(id);
        expected.computeIfAbsent(collection, any -> new HashSet<>()).add(CanonicalKey.of(id));
      }
    }
    return ids;
  }

  /** Returns whether {@link #next} has just returned the last page. */
  public boolean isPassComplete() {
    return isPassComplete;
  }

  /** Makes {@link #next} continue with the first page. */
  public void beginPass() {
    lastRetried = Optional.empty();
    isPassComplete = false;
  }

  /**
   * Stops expecting a retry of this document. Call it for every change of a document: if a change
   * event other than a patch arrives first, the engine never delivers the retry.
   *
   * @return whether the change is the expected retry
   */
  public boolean arrived(Change.OnDocument change) {
    if (expected.isEmpty() || change instanceof Change.Patch) {
      return false;
    }
    Set<String> keys = expected.get(change.namespace());
    if (keys == null || !keys.remove(CanonicalKey.of(change.id()))) {
      return false;
    }
    if (keys.isEmpty()) {
      expected.remove(change.namespace());
    }
    return change instanceof Change.Renewed renewed && !renewed.isFromStream();
  }
}
