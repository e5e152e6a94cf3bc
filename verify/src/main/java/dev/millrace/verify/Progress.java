package dev.millrace.verify;

import dev.millrace.model.Namespace;

/** Receives the progress of a verification, on the verifying thread. */
public interface Progress {
  Progress NONE =
      new Progress() {
        @Override
        public void at(Namespace namespace, Part part, long done, long estimated) {}

        @Override
        public void say(String line) {}
      };

  /** The side that is being scanned. */
  enum Part {
    DOCUMENTS,
    ROWS
  }

  /**
   * @param done documents or rows so far
   * @param estimated their total; negative if unknown
   */
  void at(Namespace namespace, Part part, long done, long estimated);

  /** Whether the user gets this table's result from the verification of another pipeline. */
  default boolean reportsSeparately(Namespace namespace) {
    return false;
  }

  /** Shows a notice to the user. */
  void say(String line);
}
