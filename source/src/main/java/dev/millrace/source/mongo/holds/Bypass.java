package dev.millrace.source.mongo.holds;

/** A way in which a pipeline could deliver a value that the rules of its collection hide. */
public enum Bypass {
  NONE,

  /**
   * The target publishes change events, and MongoDB encodes the shard key in their resume tokens.
   * Millrace cannot remove it, because the token identifies the event for resuming and for
   * deduplication.
   */
  RESUME_TOKENS,

  /** The pipeline can scan views, to which the projections of their collections do not apply. */
  SCANNED_VIEWS
}
