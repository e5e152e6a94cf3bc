package dev.millrace.sink.internal;

import java.util.stream.Stream;

/**
 * The kind of a suspension. Targets and plugins store and report only one text for it, the reason.
 * So the kind is a tag in front of that text, where no name, value or error of a server can imitate
 * it. The tags are stored, and must not change.
 */
public enum SuspensionCause {
  /** The source has not confirmed that the documents of the stale rows were deleted. */
  REFUSED_SWEEP("MR-SWEEP-REFUSED: "),

  /** The table accepts writes, but lacks values that only a snapshot can supply. */
  SNAPSHOT_DUE("a new snapshot is due: "),

  /** Any other problem of the table. */
  TABLE("");

  private final String tag;

  SuspensionCause(String tag) {
    this.tag = tag;
  }

  /** Returns the reason to store. The explanation may itself be the reason of a deeper cause. */
  public String reason(String explanation) {
    return tag + explanation;
  }

  /** Returns the outermost cause, which decides whether the target still writes rows. */
  public static SuspensionCause of(String reason) {
    return Stream.of(values()).filter(it -> reason.startsWith(it.tag)).findFirst().orElseThrow();
  }

  /** As {@link #of}, but if a snapshot is due because of a refused sweep, returns the latter. */
  public static SuspensionCause rootOf(String reason) {
    SuspensionCause outer = of(reason);
    SuspensionCause inner = of(reason.substring(outer.tag.length()));
    return inner == TABLE ? outer : inner;
  }
}
