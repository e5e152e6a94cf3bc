package dev.millrace.views.remembered;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.Leeway;
import dev.millrace.views.plan.Bson;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/**
 * Compares two rows of a view as {@code verify} does in a target. It ignores the order of fields,
 * the types of numbers, and the differences that the {@link Leeway} allows.
 */
record LooseBson(Leeway leeway) {
  boolean areEqual(RawValue one, RawValue other) {
    return Arrays.equals(
            one.bytes(),
            one.offset(),
            one.offset() + one.length(),
            other.bytes(),
            other.offset(),
            other.offset() + other.length())
        || areEqual(normalized(ExactBson.value(one)), normalized(ExactBson.value(other)));
  }

  private boolean areEqual(BsonValue one, BsonValue other) {
    if (one instanceof BsonDocument a && other instanceof BsonDocument b) {
      return a.keySet().equals(b.keySet())
          && a.entrySet().stream()
              .allMatch(it -> areEqual(it.getValue(), Objects.requireNonNull(b.get(it.getKey()))));
    }
    if (one instanceof BsonArray a && other instanceof BsonArray b) {
      return a.size() == b.size()
          && IntStream.range(0, a.size()).allMatch(i -> areEqual(a.get(i), b.get(i)));
    }
    if (one instanceof BsonNumber && other instanceof BsonNumber) {
      Optional<BigDecimal> a = ValueOrder.exact(one);
      Optional<BigDecimal> b = ValueOrder.exact(other);
      if (a.isPresent() && b.isPresent()) {
        return leeway.areClose(a.get(), b.get());
      }
    }
    return CanonicalKey.of(one).equals(CanonicalKey.of(other));
  }

  private BsonValue normalized(BsonValue value) {
    if (value instanceof BsonDocument document) {
      BsonDocument sorted = new BsonDocument();
      new TreeMap<>(document).forEach((name, it) -> sorted.put(name, normalized(it)));
      return sorted;
    }
    if (value instanceof BsonArray array) {
      Stream<BsonValue> elements = array.stream().map(this::normalized);
      return new BsonArray(leeway.order() ? sorted(elements) : elements.toList());
    }
    return value;
  }

  /** A last digit must not decide the order of elements that also differ in something else. */
  private static List<BsonValue> sorted(Stream<BsonValue> elements) {
    return elements
        .map(it -> Bson.array(rounded(it), it))
        .sorted(ValueOrder::compare)
        .map(BsonArray::getLast)
        .toList();
  }

  private static BsonValue rounded(BsonValue value) {
    return switch (value) {
      case BsonDouble it -> new BsonDouble((float) it.getValue());
      case BsonArray it -> new BsonArray(it.stream().map(LooseBson::rounded).toList());
      case BsonDocument it -> {
        BsonDocument copy = Bson.copy(it);
        copy.replaceAll((name, field) -> rounded(field));
        yield copy;
      }
      default -> value;
    };
  }
}
