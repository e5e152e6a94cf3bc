package dev.millrace.engine.pipeline;

/** Where a start begins to read the change stream, and why. */
public enum Beginning {
  /** Resume from the stored position or, without one, as the plan specifies. */
  STORED,
  /** Changes were lost: start at the present, with new snapshots of all collections. */
  AFTER_LOST_HISTORY,
  /**
   * As {@link #AFTER_LOST_HISTORY}, but the cause is that the source lacks a write that the target
   * has, as after a restore of the source from a backup.
   */
  AFTER_RESTORE
}
