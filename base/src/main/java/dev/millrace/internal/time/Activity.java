package dev.millrace.internal.time;

import java.util.Locale;

/**
 * What a pipeline's delivering thread does or waits for. Each change passes through that thread, so
 * the activity with the largest share limits the pipeline.
 */
public enum Activity {
  /** It waits for changes or snapshot rows that MongoDB has not sent yet. */
  READING,
  /** It waits for the documents of updates. */
  LOOKING_UP,
  CONVERTING,
  /** It waits for the target. */
  WRITING,
  /** The target has all changes. */
  IDLE;

  /** The name in the API and in the metrics. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
