package dev.millrace.views.remembered;

import dev.millrace.views.query.AffectedRowsUnknownException;
import java.util.Iterator;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonValue;

/**
 * The state of one field of one group. A <em>term</em> is what one document gives to that field:
 * the value of the accumulator's expression, as MongoDB has computed it.
 */
sealed interface Accumulator permits ExactSum, CountedValues {
  /**
   * @param sign 1 to add the term, -1 to take it back
   * @throws AffectedRowsUnknownException if the state cannot account for the term
   */
  void change(BsonValue term, int sign);

  /** Returns empty if only MongoDB can tell the value, from all documents of the group. */
  Optional<BsonValue> value();

  /** Roughly the heap that it needs. */
  int bytes();

  BsonArray saved();

  /** Fills an empty accumulator from the result of {@link #saved}. */
  void restore(Iterator<BsonValue> saved);

  /** For a term that is taken back although the state shows that it was never added. */
  static AffectedRowsUnknownException neverAdded() {
    return new AffectedRowsUnknownException(
        "its stages have given two results for the same document");
  }
}
