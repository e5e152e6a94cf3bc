package dev.millrace.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.millrace.deadletters.DeadLetter;
import java.util.List;
import java.util.Optional;

/** A dead letter, and the answers that list dead letters. */
public record DeadLetterInfo(
    String collection,
    Optional<String> id,
    String at,
    String version,
    @JsonInclude(NON_EMPTY) String change,
    String code,
    String reason,
    @JsonInclude(NON_ABSENT) Optional<String> document) {
  /** Includes the document if that was loaded. */
  public static DeadLetterInfo of(DeadLetter deadLetter) {
    return new DeadLetterInfo(
        deadLetter.namespace().toString(),
        Optional.of(deadLetter.id()),
        deadLetter.at(),
        deadLetter.version(),
        deadLetter.change(),
        deadLetter.code(),
        deadLetter.reason(),
        Optional.ofNullable(deadLetter.document()));
  }

  /** Returns what a request without the token may see: no {@code _id}, and this reason. */
  public DeadLetterInfo anonymous(String shownReason) {
    return new DeadLetterInfo(
        collection, Optional.empty(), at, version, change, code, shownReason, Optional.empty());
  }

  public record Page(
      @JsonInclude(NON_ABSENT) Optional<Long> count,
      List<DeadLetterInfo> letters,
      Optional<String> next) {}

  public record Replayed(
      int replayed,
      int ended,
      int remaining,
      int unknown,
      List<DeadLetterInfo> letters,
      Optional<String> next) {}

  public record Discarded(int discarded, Optional<String> next) {}
}
