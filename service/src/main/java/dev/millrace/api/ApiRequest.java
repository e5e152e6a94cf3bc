package dev.millrace.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * The body of a POST. An instance rejects keys that it does not know, so a key that was added later
 * must be absent unless it is used.
 */
public sealed interface ApiRequest {
  record Empty() implements ApiRequest {}

  @JsonInclude(NON_EMPTY)
  record AddOrRemove(List<String> add, List<String> remove) implements ApiRequest {}

  record PauseOrResume(List<String> collections) implements ApiRequest {}

  record Snapshot(
      List<String> collections,
      @JsonInclude(NON_DEFAULT) boolean keepRows,
      @JsonInclude(NON_DEFAULT) boolean overwrite)
      implements ApiRequest {
    /** Names the default too, because an instance of 1.x deletes kept rows without that key. */
    public static Snapshot of(List<String> collections, boolean overwrite) {
      return new Snapshot(collections, !overwrite, overwrite);
    }
  }

  record Start(@JsonInclude(NON_DEFAULT) boolean overwrite) implements ApiRequest {}

  /**
   * @param result as {@code VerifyRecordJson} writes it
   */
  record Verified(String result) implements ApiRequest {}

  record Renew(String collection, List<String> ids) implements ApiRequest {}

  record DeadLetters(
      @JsonInclude(NON_ABSENT) Optional<String> collection,
      @JsonInclude(NON_ABSENT) Optional<String> id,
      @JsonInclude(NON_DEFAULT) boolean all,
      int limit,
      @JsonInclude(NON_ABSENT) Optional<String> after)
      implements ApiRequest {}
}
