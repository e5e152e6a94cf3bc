package dev.millrace.deadletters;

import java.util.List;
import java.util.Optional;

/** The empty store of a target that Millrace has not written to yet. */
public final class NoDeadLetters implements DeadLetterStore {
  @Override
  public long count(DeadLetterFilter which) {
    return 0;
  }

  @Override
  public List<DeadLetter> page(DeadLetterFilter which, Optional<DeadLetterId> after, int limit) {
    return List.of();
  }

  @Override
  public List<DeadLetter> newest(int limit) {
    return List.of();
  }

  @Override
  public Optional<DeadLetter> find(DeadLetterId address) {
    return Optional.empty();
  }

  @Override
  public int discard(List<DeadLetter> deadLetters) {
    return 0;
  }

  @Override
  public void close() {}
}
