package dev.millrace.views.query;

import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Copied;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Spellings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonUndefined;
import org.bson.BsonValue;

/**
 * Collects keys, and builds the condition for the documents that have one of them in a stored
 * field. It may find too many, which only costs time.
 */
final class KeyCondition {
  /** A command may have 16 MB, and an array is named both whole and by element. */
  private static final long MAX_BYTES = 5 << 20;

  /** MongoDB accepts about 32,000 patterns in one query. */
  private static final int MAX_SPELLINGS = 10_000;

  private final Copied stored;
  private final boolean isConverted;
  private final ViewRules rules;
  private final Set<BsonValue> keys = new LinkedHashSet<>();
  private final Set<BsonDocument> ranges = new LinkedHashSet<>();
  private long bytes;
  private boolean hasEmptyKey;
  private boolean hasUnsearchableKey;

  /**
   * @param ofKeys what the view does to the keys before it compares them
   */
  KeyCondition(Copied stored, Copied.Conversion ofKeys, ViewRules rules) {
    this.stored = stored;
    this.isConverted = ofKeys.and(stored.conversion()) != Copied.Conversion.NONE;
    this.rules = rules;
  }

  /** Adds the keys that a value has at this path. */
  void add(BsonValue value, FieldPath path) {
    if (value instanceof BsonArray array) {
      hasEmptyKey |= array.isEmpty();
      if (path.isEmpty()) {
        addKey(array);
      }
      rules.elements(array).forEach(element -> add(element, path));
    } else if (!path.isEmpty() && value instanceof BsonDocument document) {
      add(document.getOrDefault(path.first(), BsonNull.VALUE), path.rest());
    } else if (!path.isEmpty() || value.isNull() || value instanceof BsonUndefined) {
      hasEmptyKey = true;
    } else if (!IdQuery.canBeId(value)) {
      // In $in, a regular expression is a pattern, and a name with $ is an operator.
      hasUnsearchableKey = true;
    } else if (isConverted) {
      List<BsonValue> spellings = rules.spellings(value, stored.conversion());
      spellings.forEach(this::addKey);
      Spellings.roundedTo(value).ifPresent(ranges::add);
      hasUnsearchableKey |= spellings.isEmpty() || keys.size() > MAX_SPELLINGS;
    } else {
      addKey(value);
    }
  }

  private void addKey(BsonValue key) {
    if (keys.add(key)) {
      bytes += RawValue.of(key).length();
    }
  }

  int size() {
    return keys.size();
  }

  long bytes() {
    return bytes;
  }

  /** Empty if no query finds all such documents. */
  Optional<BsonDocument> filter() {
    if (hasUnsearchableKey || bytes > MAX_BYTES || (hasEmptyKey && !rules.findsEmptyKey(stored))) {
      return Optional.empty();
    }
    String field = stored.field().toString();
    BsonArray choices =
        Bson.array(Bson.of(field, Bson.of("$in", new BsonArray(List.copyOf(keys)))));
    ranges.forEach(it -> choices.add(Bson.of(field, it)));
    choices.addAll(hasEmptyKey ? rules.emptyKeys(field) : List.of());
    return Optional.of(Bson.of("$or", choices));
  }
}
