package dev.millrace.targets.opensearch.mapping;

import java.util.List;
import java.util.Set;

/** The forms of a point that MongoDB and the search servers both understand. */
final class Points {
  private static final Set<String> GEO_JSON = Set.of("type", "coordinates");
  private static final Set<String> NAMED = Set.of("lon", "lat");

  private Points() {}

  static boolean isOneOrSeveral(Value value) {
    return isPoint(value)
        || (!value.items().isEmpty() && value.items().stream().allMatch(Points::isPoint));
  }

  private static boolean isPoint(Value value) {
    return isPair(value) || !parts(value).isEmpty();
  }

  /**
   * The names that make an object a point; none if it is no point. The servers reject all others.
   */
  static Set<String> parts(Value value) {
    if (value.get("type") instanceof Value.Text(String type)
        && type.equals("Point")
        && isPair(value.get("coordinates"))) {
      return GEO_JSON;
    }
    return value.get("lon") instanceof Value.Numeral && value.get("lat") instanceof Value.Numeral
        ? NAMED
        : Set.of();
  }

  /** Also true for GeoJSON without coordinates, which Mongoose writes for a missing point. */
  static boolean isOffTheEarth(Value value) {
    if (value.get("coordinates") instanceof Value.Items pair) {
      return !isPair(pair) || isOffTheEarth(pair);
    }
    return isPair(value)
        && (exceeds(value.items().get(0), 180) || exceeds(value.items().get(1), 90));
  }

  private static boolean exceeds(Value number, int degrees) {
    return Math.abs(Double.parseDouble(((Value.Numeral) number).digits())) > degrees;
  }

  /** Longitude and latitude, which an altitude may follow. */
  static boolean isPair(Value value) {
    List<Value> all = value.items();
    return (all.size() == 2 || all.size() == 3)
        && all.stream().allMatch(Value.Numeral.class::isInstance);
  }
}
