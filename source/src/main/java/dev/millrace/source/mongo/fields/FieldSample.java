package dev.millrace.source.mongo.fields;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Shows which fields a collection or a view has. A path leads through arrays to their elements. */
public interface FieldSample {
  /** Stands among the names for a value that has no fields, such as a text. */
  String NOT_AN_OBJECT = "";

  /**
   * Returns the names of the fields in the values at this path; nothing if they cannot be read. The
   * set is empty if there are no documents, or the values are all null or empty.
   */
  Optional<Set<String>> namesIn(List<String> path);

  /** Looks for a field beyond the sample, because it may be rare. */
  default Search search(List<String> path, Duration limit) {
    return Search.INCOMPLETE;
  }

  /** The result of {@link #search}. */
  enum Search {
    FOUND,
    ABSENT,
    INCOMPLETE
  }
}
