package dev.millrace.targets;

import java.util.List;
import java.util.Optional;

/**
 * Fills a new index beside the live one, for {@code millrace rebuild}. The command creates the
 * index and requests a snapshot. The pipeline's sink writes to both indexes from the start of that
 * snapshot, and replaces the live one at its end. The methods throw {@link
 * dev.millrace.model.MillraceException}. Not thread-safe.
 */
public interface Rebuild extends AutoCloseable {
  /**
   * Creates the new index, in place of that of an unfinished rebuild.
   *
   * @param definition the user's settings and mappings, in the target's own format
   * @param isFresh whether to leave out the live index's definition
   * @return the new index's name
   */
  String begin(Optional<String> definition, boolean isFresh);

  /**
   * Reads the state of the index that {@link #begin} has created, and deletes it if it has failed.
   */
  State poll(String index);

  /**
   * Lets a filled index replace the live one, if the pipeline has had to postpone that. An idle
   * pipeline does not try again.
   *
   * @return why it must still wait; empty if it does not wait
   */
  Optional<String> completePostponed();

  /** After completion, one line for each field that this index defines differently. */
  List<String> changes(String index);

  /** Deletes the index of an unfinished rebuild; false if there is none. */
  boolean cancel();

  @Override
  void close();

  /** How far a rebuild is. */
  sealed interface State {
    /** Searches use the old index. Both numbers can be some seconds old. */
    record Filling(long documents, long liveDocuments) implements State {}

    /** Searches use the new index. */
    record Complete() implements State {}

    /** The old index stays in use. */
    record Failed(String reason) implements State {}
  }
}
