package dev.millrace.model.internal;

/** Whether a collection's filter may remove the rows that were written before it. */
public enum FilterCheck {
  /** The filter is unchanged, has matched a document, or has the operator's consent. */
  PASSED,
  /** The filter has changed, and is not known to match any document yet. */
  PENDING,
  /** The changed filter has matched nothing so far, and Millrace has reported that. */
  FAILED
}
