package dev.millrace.internal;

import java.util.List;

/**
 * Why a collection is suspended, blocked or left out. Checkpoints, targets and plugins carry only
 * one text for that. So the kind is a tag in front of it, where no name, value or error of a server
 * can imitate it. Only this class reads the tags.
 *
 * @param text what follows the tag. It decides nothing, so a release may reword it
 */
public record Reason(Kind kind, String text) {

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
      return new Reason(this, text);
    }
  }

  /** Reads the result of {@link #encoded}, from any release. */
  public static Reason decode(String encoded) {
    for (Kind kind : Kind.values()) {
      for (String tag : kind.tags) {
        if (encoded.startsWith(tag)) {
          return new Reason(kind, encoded.substring(tag.length()));
        }
      }
    }
    throw new AssertionError("every text begins with the empty tag");
  }

  /** The text to store and to show. */
  public String encoded() {
    return kind.tags.getFirst() + text;
  }

  /** For a snapshot that is due, returns the reason for that. Otherwise returns this reason. */
  public Reason root() {
    return is(Kind.SNAPSHOT_DUE) ? decode(text) : this;
  }

  public boolean is(Kind other) {
    return kind == other;
  }
}
