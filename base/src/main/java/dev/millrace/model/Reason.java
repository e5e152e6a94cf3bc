package dev.millrace.model;

import java.util.List;

/**
 * Why a collection is suspended, blocked or left out. Checkpoints, targets and the HTTP API have
 * only one text for that. So the kind is a tag in front of it, where no name, value or error of a
 * server can imitate it. Code that reads such a text calls {@link #decode} at once.
 *
 * @param encoded the text to store, with its tag. What follows the tag decides nothing, so a
 *     release may reword it
 */
public record Reason(Kind kind, String encoded) {
  /** The reason of a collection that is not suspended, blocked or left out. */
  public static final Reason NONE = other("");

  /** The tags are stored data, and must not change, although people read them too. */
  public enum Kind {
    /** Another pipeline owns the table. */
    FOREIGN("MR-TABLE-FOREIGN: "),
    /** The table accepts writes, but lacks values that only a snapshot can supply. */
    SNAPSHOT_DUE("a new snapshot is due: "),
    /** The target has lost values, so the pipeline must not continue without a snapshot. */
    VALUES_LOST("columns had the only copy of their values, and "),
    /** The source has not confirmed that the documents of the stale rows were deleted. */
    SWEEP_REFUSED("MR-SWEEP-REFUSED: "),
    /** A changed filter matches no document, and would empty the table. */
    FILTER_HELD("MR-FILTER-HELD: "),
    /** The documents would show values that the settings seem meant to hide. */
    PRIVATE_HELD("MR-PRIVATE-HELD: "),

    /** The collection is replaced more often than a snapshot can read it. */
    REPLACED("it is replaced, "),
    /** A view that the user has not asked for. Earlier releases have stored the second tag. */
    VIEW("a view; ", "a view, "),
    /** A view that the user has listed among the collections. */
    NAMED_VIEW("a view and no collection: "),
    /** The settings name a collection that does not exist. */
    ABSENT("does not exist yet: "),
    /** Anything else, such as the error of a server or a plugin. It must be the last kind. */
    OTHER("");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> tags;

    Kind(String... tags) {
      this.tags = List.of(tags);
    }

    public Reason with(String text) {
      return new Reason(this, tags.getFirst() + text);
    }
  }

  /** A reason that no code needs to tell from others, such as the error of a server. */
  public static Reason other(String text) {
    return Kind.OTHER.with(text);
  }

  /** The reason for an error. Some codes have a kind, such as {@code MR-TABLE-FOREIGN}. */
  public static Reason ofError(String code, String message) {
    return decode(code + ": " + message);
  }

  public static Reason snapshotDue(Reason cause) {
    return Kind.SNAPSHOT_DUE.with(cause.encoded);
  }

  /** Reads an {@link #encoded} text of any release. It keeps the text, also one with an old tag. */
  public static Reason decode(String encoded) {
    for (Kind kind : Kind.values()) {
      if (kind.tags.stream().anyMatch(encoded::startsWith)) {
        return new Reason(kind, encoded);
      }
    }
    throw new AssertionError("every text begins with the empty tag");
  }

  /** For a snapshot that is due, returns the reason for that. Otherwise returns this reason. */
  public Reason root() {
    return is(Kind.SNAPSHOT_DUE) ? decode(encoded.substring(kind.tags.getFirst().length())) : this;
  }

  public boolean is(Kind other) {
    return kind == other;
  }

  public boolean isEmpty() {
    return encoded.isEmpty();
  }

  /** The text to show. The tags are written for people too. */
  @Override
  public String toString() {
    return encoded;
  }
}
