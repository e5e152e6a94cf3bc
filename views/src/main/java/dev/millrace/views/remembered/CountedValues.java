package dev.millrace.views.remembered;

import dev.millrace.json.CanonicalKey;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.query.AffectedRowsUnknownException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonUndefined;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often each term occurs. {@code $addToSet} needs all of them. {@code $min} and {@code
 * $max} keep a <em>reserve</em> of the best ones, to know the successor of a term that leaves.
 */
final class CountedValues implements Accumulator {
  private static final int ENTRY_BYTES = 120;
  private static final int MAX_BYTES = 16 << 20;

  /** Puts the best term first; null for a set. */
  private final @Nullable Comparator<BsonValue> order;

  private int reserve;

  /** In the order of arrival. If terms are equal, such as 1 and 1.0, MongoDB shows the first. */
  private final Map<Term, Long> counts = new LinkedHashMap<>();

  /** All better terms are counted, some equal ones, and no worse one. Null if all are counted. */
  private @Nullable BsonValue edge;

  private int bytes;

  /**
   * @param text tells documents apart whose fields have another order, which the driver does not
   */
  private record Term(BsonValue value, String text) {
    Term(BsonValue value) {
      this(
          value,
          value.isDocument() || value.isArray() || value.isBinary() ? CanonicalKey.of(value) : "");
    }

    int bytes() {
      return ENTRY_BYTES
          + (value instanceof BsonString it ? it.getValue().length() : 8 * text.length());
    }
  }

  CountedValues(@Nullable Comparator<BsonValue> order, int reserve) {
    this.order = order;
    this.reserve = reserve;
  }

  @Override
  public void change(BsonValue value, int sign) {
    if (order != null && (value.isNull() || value instanceof BsonUndefined)) {
      return;
    }
    int toEdge = order == null || edge == null ? -1 : order.compare(value, edge);
    if (toEdge > 0) {
      return;
    }
    Term term = new Term(value);
    long count = counts.getOrDefault(term, 0L) + sign;
    if (count < 0 && toEdge < 0) {
      throw Accumulator.neverAdded();
    }
    set(term, count);
    if (order != null && counts.size() > 2 * reserve) {
      List<Term> sorted =
          counts.keySet().stream().sorted(Comparator.comparing(Term::value, order)).toList();
      sorted.stream().skip(reserve).forEach(it -> set(it, 0));
      edge = sorted.get(reserve - 1).value();
    }
    if (bytes > MAX_BYTES) {
      throw new AffectedRowsUnknownException("one of its groups has too many distinct values");
    }
  }

  private void set(Term term, long count) {
    if (count > 0) {
      bytes += counts.put(term, count) == null ? term.bytes() : 0;
    } else {
      bytes -= counts.remove(term) == null ? 0 : term.bytes();
    }
  }

  /** Renews a reserve that is used up, from the result of {@code $minN} or {@code $maxN}. */
  void refill(BsonArray best, int size) {
    reserve = size;
    edge = best.size() < reserve ? null : best.getLast();
    best.forEach(it -> change(it, 1));
  }

  /**
   * A set can have both 1 and 1.0, which are one value to MongoDB. The {@code $setUnion} that
   * {@code StableOrder} adds after the grouping removes such duplicates.
   */
  @Override
  public Optional<BsonValue> value() {
    Stream<BsonValue> values = counts.keySet().stream().map(Term::value);
    if (order == null) {
      return Optional.of(new BsonArray(values.toList()));
    }
    return counts.isEmpty() && edge == null ? Optional.of(BsonNull.VALUE) : values.min(order);
  }

  @Override
  public int bytes() {
    return ENTRY_BYTES + bytes;
  }

  @Override
  public BsonArray saved() {
    BsonArray saved =
        Bson.array(new BsonInt32(reserve), Objects.requireNonNullElse(edge, BsonNull.VALUE));
    counts.forEach((term, count) -> saved.addAll(List.of(term.value(), new BsonInt64(count))));
    return saved;
  }

  @Override
  public void restore(Iterator<BsonValue> saved) {
    reserve = saved.next().asInt32().getValue();
    edge = Optional.of(saved.next()).filter(it -> !it.isNull()).orElse(null);
    while (saved.hasNext()) {
      set(new Term(saved.next()), saved.next().asInt64().getValue());
    }
  }
}
