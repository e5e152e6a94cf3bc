package dev.millrace.api;

import java.util.List;
import java.util.Optional;

/**
 * The progress or result of a verification.
 *
 * @param state {@code none}, {@code running}, {@code done} or {@code failed}
 * @param differences the number of rows that differ for any reason, once it is done
 * @param equal whether everything was compared, and nothing differs
 * @param collections the collections with the most rows that differ. A dead letter or an
 *     undelivered change explains its row, which therefore counts only in {@code differences}
 * @param moreCollections the number of further collections with such rows
 * @param rows examples of such rows
 * @param moreRows the number of further such rows
 * @param outdated whether these rows were repaired since, or a later comparison has found
 *     differences
 */
public record VerificationInfo(
    String state,
    String message,
    long differences,
    boolean equal,
    List<Collection> collections,
    long moreCollections,
    List<Row> rows,
    long moreRows,
    boolean outdated) {

  /** The number of a collection's rows that differ in each way. */
  public record Collection(String name, long missing, long different, long extra) {}

  /**
   * @param id the row's key, as the command {@code verify} prints it; empty without the token
   * @param how {@code missing}, {@code different} or {@code extra}
   */
  public record Row(String collection, Optional<String> id, String how) {}

  public static VerificationInfo withoutResult(String state, String message) {
    return new VerificationInfo(state, message, 0, false, List.of(), 0, List.of(), 0, false);
  }
}
