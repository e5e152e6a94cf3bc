package dev.millrace.testing.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Counts the requests that a target gets, and lets one of them fail or wait. Thread-safe. */
public final class FaultTrigger {
  private final String words;
  private final int failing;
  private final @Nullable Fault fault;
  private final List<String> requests = new ArrayList<>();
  private final CompletableFuture<Boolean> disarmed = new CompletableFuture<>();
  private BooleanSupplier counts = () -> true;
  private int matches;

  /**
   * @param failing the index of the request that fails, among those with these words. So requests
   *     that timers cause do not shift it
   * @param fault null holds the request until {@link #disarm}, and then lets it pass
   */
  public FaultTrigger(String words, int failing, @Nullable Fault fault) {
    this.words = words;
    this.failing = failing;
    this.fault = fault;
  }

  public static FaultTrigger never() {
    return new FaultTrigger("", Integer.MAX_VALUE, null);
  }

  /**
   * Returns the fault of the next request, if it has one. Blocks while the request is held, and
   * ignores interrupts, as many drivers do.
   *
   * @param request a few words without names that differ between runs. The build's sample prefers
   *     requests whose words differ.
   */
  public Optional<Fault> next(String request) {
    if (!isChosen(request)) {
      return Optional.empty();
    }
    if (fault == null) {
      disarmed.join();
    }
    return Optional.ofNullable(fault);
  }

  private synchronized boolean isChosen(String request) {
    if (disarmed.isDone() || !counts.getAsBoolean()) {
      return false;
    }
    requests.add(request);
    return request.equals(words) && matches++ == failing;
  }

  /** Lets requests pass uncounted while the condition is false. */
  synchronized void countOnlyIf(BooleanSupplier condition) {
    counts = condition;
  }

  /** Lets a held request and all further ones pass, so that the test can read the target. */
  void disarm() {
    disarmed.complete(true);
  }

  synchronized List<String> requests() {
    return List.copyOf(requests);
  }

  synchronized boolean hasFired() {
    return matches > failing;
  }

  boolean hasHung() {
    return fault instanceof Fault.Hangs && hasFired();
  }

  boolean isHolding() {
    return fault == null && hasFired() && !disarmed.isDone();
  }

  @Override
  public synchronized String toString() {
    return hasFired()
        ? "%s at request %d, %s".formatted(fault == null ? "held" : fault, failing, words)
        : "no fault";
  }
}
