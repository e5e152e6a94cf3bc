package dev.millrace.views.plan;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The field whose value an expression passes on.
 *
 * @param mayLack whether the result can be null or missing although the field has a value, as when
 *     the expression picks an element of an array
 */
public record Copied(FieldPath field, Conversion conversion, boolean mayLack) {
  /** How a value is converted. A later constant allows more spellings of the stored value. */
  public enum Conversion {
    NONE,
    TO_STRING,
    TO_OBJECT_ID;

    public Conversion and(Conversion other) {
      return compareTo(other) > 0 ? this : other;
    }
  }

  static Copied plain(FieldPath field) {
    return new Copied(field, Conversion.NONE, false);
  }

  /** Combines this with what later stages do to the value. */
  Copied then(Copied later) {
    return new Copied(field, conversion.and(later.conversion), mayLack || later.mayLack);
  }

  Copied lacking() {
    return new Copied(field, conversion, true);
  }

  /**
   * @param inside the wanted part of the expression's result
   * @return empty if that part is computed, or can come from several fields
   */
  static Optional<Copied> by(BsonValue expression, FieldPath inside) {
    if (Bson.isObject(expression)) {
      return inside.isEmpty()
          ? Optional.empty()
          : Optional.ofNullable(expression.asDocument().get(inside.first()))
              .flatMap(it -> by(it, inside.rest()));
    }
    String operator = Bson.operator(expression);
    if (operator.isEmpty() || Bson.arguments(expression).isEmpty()) {
      return References.field(expression).map(it -> plain(it.then(inside)));
    }
    List<BsonValue> arguments = Bson.arguments(expression);
    BsonValue first = arguments.getFirst();
    return switch (operator) {
      case "$first", "$last", "$arrayElemAt" -> by(first, inside).map(Copied::lacking);
      case "$ifNull" ->
          by(first, inside).filter(any -> arguments.stream().skip(1).allMatch(Copied::isEmptyKey));
      case "$toString" -> converted(first, inside, Conversion.TO_STRING);
      case "$toObjectId" -> converted(first, inside, Conversion.TO_OBJECT_ID);
      case "$convert" -> byConvert(first.asDocument(), inside);
      case "$mergeObjects" -> byMerge(arguments, inside);
      default -> Optional.empty();
    };
  }

  /** A join treats these values like a missing field. */
  private static boolean isEmptyKey(BsonValue value) {
    return value.isNull() || value.equals(new BsonArray());
  }

  private static Optional<Copied> converted(BsonValue input, FieldPath inside, Conversion how) {
    return by(input, inside)
        .filter(any -> inside.isEmpty())
        .map(it -> it.then(new Copied(inside, how, false)));
  }

  private static Optional<Copied> byConvert(BsonDocument options, FieldPath inside) {
    boolean fallsBackToNull =
        Stream.of("onError", "onNull").allMatch(it -> options.get(it, BsonNull.VALUE).isNull());
    if (!fallsBackToNull || !new BsonString("objectId").equals(options.get("to"))) {
      return Optional.empty();
    }
    return converted(options.get("input", BsonNull.VALUE), inside, Conversion.TO_OBJECT_ID)
        .map(Copied::lacking);
  }

  /**
   * The last object that has a field supplies it. A whole document certainly has an {@code _id}.
   */
  private static Optional<Copied> byMerge(List<BsonValue> objects, FieldPath inside) {
    for (int i = objects.size() - 1; i >= 0 && !inside.isEmpty(); i--) {
      BsonValue object = objects.get(i);
      if (Bson.isObject(object) && !object.asDocument().containsKey(inside.first())) {
        continue;
      }
      boolean isDocument = References.field(object).filter(FieldPath::isEmpty).isPresent();
      return isDocument && (i == 0 || inside.startsWith(FieldPath.ID))
          ? by(object, inside)
          : Optional.empty();
    }
    return Optional.empty();
  }
}
