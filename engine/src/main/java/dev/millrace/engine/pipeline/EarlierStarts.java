package dev.millrace.engine.pipeline;

/** What a process remembers of a pipeline's starts, from one leadership to the next. */
public final class EarlierStarts {
  /** Only the supervising thread uses it. */
  private boolean hasRun;

  private volatile boolean hasAppliedOverwrite;

  /**
   * Continues after another supervisor of the pipeline. That one may have had other logins, so its
   * starts do not show that this one has access.
   */
  public void continueAfter(EarlierStarts predecessor) {
    hasAppliedOverwrite = predecessor.hasAppliedOverwrite;
  }

  /** Sets whether the next start applies the {@code --overwrite} of its plan. */
  public void allowOverwrite(boolean isAllowed) {
    hasAppliedOverwrite = !isAllowed;
  }

  void recordSuccess() {
    hasRun = true;
    hasAppliedOverwrite = true;
  }

  /** Whether a start has succeeded under this supervisor. */
  boolean hasRun() {
    return hasRun;
  }

  /**
   * Whether a start has succeeded in this process. It has recorded the snapshots that {@code
   * --overwrite} needs, so later starts must not request them again.
   */
  boolean hasAppliedOverwrite() {
    return hasAppliedOverwrite;
  }
}
