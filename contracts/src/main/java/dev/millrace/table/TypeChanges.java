package dev.millrace.table;

import dev.millrace.model.Namespace;
import java.util.List;

/**
 * The changes of types in a {@link TableUpgrade}, for a target that converts the values which it
 * has stored. Not thread-safe.
 */
public interface TypeChanges {
  /** Describes each column that cannot change its type, with all that is in the way. */
  List<String> obstacles();

  /** Reads the rows, and describes each column that would lose values. */
  List<String> lostValues();

  /** Without this call, a change fails before it would lose a value. */
  void acceptLosses();

  /**
   * Tells that each live row has a document, whose value suits the type of {@code --retype}. A
   * value that does not is then outdated, and no loss: the pipeline will write the new one when it
   * starts.
   */
  void expectOutdatedRows();

  /**
   * Tells that {@code --retype} has chosen a type for a field with values of other types. These
   * then cause no further warning.
   */
  void acceptMixedValues(Namespace collection, String path);

  /**
   * Records that the columns of {@code --retype} keep their types, also those that have them
   * already.
   */
  void keepChosenTypes();

  /**
   * Limits the upgrade to the columns of {@code --retype}, which the running pipeline can change.
   *
   * @return false, without any effect, if one of them needs a stopped pipeline
   */
  boolean leaveToPipeline();

  /** How far the pipeline has come. */
  enum State {
    /** It has not begun some request, so it may not know of it. */
    REQUESTED,
    UNDER_WAY,
    DONE
  }

  /**
   * Stores the requests for the pipeline. Call it again until they are done.
   *
   * @throws dev.millrace.model.MillraceException {@code Fatal} if the pipeline has abandoned one
   */
  State request();
}
