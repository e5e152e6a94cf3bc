package dev.millrace.deadletters.admin;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.bson.BsonValue;

/**
 * Replays dead letters: makes the pipeline read their documents again, and reports which ones the
 * target has accepted. The pipeline delivers the current documents in stream order, so a replay
 * never overwrites a newer change.
 */
public final class DeadLetterReplay {
  private final Supplier<DeadLetterStore> stores;
  private final BiFunction<Namespace, List<BsonValue>, CompletableFuture<Void>> refresher;
  private final Executor readExecutor;

  /**
   * @param stores opens the store of dead letters, which this class closes after each use
   * @param refresher refreshes documents; its result completes when the target has stored them
   * @param readExecutor runs the reads of the store
   */
  public DeadLetterReplay(
      Supplier<DeadLetterStore> stores,
      BiFunction<Namespace, List<BsonValue>, CompletableFuture<Void>> refresher,
      Executor readExecutor) {
    this.stores = stores;
    this.refresher = refresher;
    this.readExecutor = readExecutor;
  }

  /**
   * The result of replaying one page of dead letters.
   *
   * @param asked the number of dead letters in the page
   * @param ended how many of these dead letters no longer exist after the replay
   * @param remaining the dead letters that still exist, in their current state, without documents
   * @param unknown how many could not be replayed, because they have no {@link DeadLetter#key}
   * @param next the cursor for the next page; empty after the last page
   */
  public record Outcome(
      int asked, int ended, List<DeadLetter> remaining, int unknown, Optional<DeadLetterId> next) {}

  /** One page of dead letters, with those of their {@code _id}s that are known. */
  private record Page(List<DeadLetter> deadLetters, Map<Namespace, List<BsonValue>> ids) {
    int unknown() {
      return deadLetters.size() - ids.values().stream().mapToInt(List::size).sum();
    }
  }

  /**
   * Replays one page of dead letters.
   *
   * @param limit the page size, up to {@link DeadLetterStore#PAGE}
   * @return the outcome, or the error of the store or the pipeline
   */
  public CompletableFuture<Outcome> portion(
      DeadLetterFilter which, Optional<DeadLetterId> after, int limit) {
    return CompletableFuture.supplyAsync(() -> read(which, after, limit), readExecutor)
        .thenCompose(portion ->
            refreshAll(portion).thenApplyAsync(done -> outcomeOf(portion, limit), readExecutor));
  }

  private Page read(DeadLetterFilter which, Optional<DeadLetterId> after, int limit) {
    try (DeadLetterStore store = stores.get()) {
      List<DeadLetter> deadLetters = store.page(which, after, limit);
      Map<Namespace, List<BsonValue>> ids = new LinkedHashMap<>();
      for (DeadLetter deadLetter : deadLetters) {
        deadLetter
            .key()
            .or(() -> store.find(deadLetter.address()).flatMap(DeadLetter::key))
            .ifPresent(id ->
                ids.computeIfAbsent(deadLetter.namespace(), any -> new ArrayList<>()).add(id));
      }
      return new Page(deadLetters, ids);
    }
  }

  /** Refreshes the documents one collection at a time, and stops at the first error. */
  private CompletableFuture<Void> refreshAll(Page portion) {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (Map.Entry<Namespace, List<BsonValue>> each : portion.ids().entrySet()) {
      all = all.thenCompose(done -> startRefresh(each.getKey(), each.getValue()));
    }
    return all;
  }

  private CompletableFuture<Void> startRefresh(Namespace namespace, List<BsonValue> ids) {
    try {
      return refresher.apply(namespace, ids);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Outcome outcomeOf(Page portion, int limit) {
    List<DeadLetter> deadLetters = portion.deadLetters();
    List<DeadLetter> remaining;
    try (DeadLetterStore store = stores.get()) {
      remaining = store.findAll(deadLetters.stream().map(DeadLetter::address).toList());
    }
    return new Outcome(
        deadLetters.size(),
        deadLetters.size() - remaining.size(),
        remaining,
        portion.unknown(),
        deadLetters.size() < limit
            ? Optional.empty()
            : Optional.of(deadLetters.getLast().address()));
  }
}
