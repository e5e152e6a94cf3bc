package dev.millrace.source;

/**
 * Which documents the target keeps after they have left MongoDB. Their updates matter even if a
 * lookup no longer finds them.
 */
public enum LastStates {
  NONE,
  /** Those of dropped collections. */
  OF_DROPPED,
  /** Deleted documents too, as in an archive or with soft deletes. */
  OF_DELETED
}
