package dev.millrace.targets.opensearch.mapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A point in any form that a 2dsphere index accepts. The search servers understand only those of
 * {@link Points}.
 *
 * @param furtherFields the names in the point's object that are no part of it, such as an address
 * @param hasLatitudeFirst whether MongoDB, which ignores names, reads another place
 */
record MongoPoint(
    Value longitude, Value latitude, List<String> furtherFields, boolean hasLatitudeFirst) {
  private static final Pattern LONGITUDE = Pattern.compile("(?i)_?(lon|lng|long|longitude)");
  private static final Pattern LATITUDE = Pattern.compile("(?i)_?(lat|latitude)");

  /** Empty unless the value consists of one or several points. */
  static List<MongoPoint> allIn(Value value) {
    Value coordinates = value.get("coordinates");
    return switch (value.get("type").asText().orElse("")) {
      case "Point" ->
          ofPair(coordinates)
              .map(it -> within(value, "coordinates", List.of(it)))
              .orElseGet(() -> ofPair(value).stream().toList());
      case "MultiPoint" -> within(value, "coordinates", ofEach(coordinates.items()));
      case "GeometryCollection" ->
          within(value, "geometries", ofEach(value.get("geometries").items()));
      case "LineString", "MultiLineString", "Polygon", "MultiPolygon" -> List.of();
      default -> ofPair(value).map(List::of).orElseGet(() -> ofEach(value.items()));
    };
  }

  private static List<MongoPoint> within(Value geoJson, String member, List<MongoPoint> points) {
    List<String> further = namesExcept(geoJson, Set.of("type", member));
    return points.stream()
        .map(it -> new MongoPoint(it.longitude, it.latitude, further, it.hasLatitudeFirst))
        .toList();
  }

  private static List<MongoPoint> ofEach(List<Value> values) {
    List<List<MongoPoint>> points = values.stream().map(MongoPoint::allIn).toList();
    return points.contains(List.of()) ? List.of() : points.stream().flatMap(List::stream).toList();
  }

  /**
   * MongoDB takes the first two values of a list or an object, and ignores the rest. Names count
   * before the order here, because the servers read {@code lat} and {@code lon} that way.
   */
  private static Optional<MongoPoint> ofPair(Value value) {
    if (value.items().size() >= 2) {
      return Optional.of(
              new MongoPoint(value.items().get(0), value.items().get(1), List.of(), false))
          .filter(MongoPoint::isOnTheEarth);
    }
    List<String> names = namesExcept(value, Set.of());
    if (names.size() < 2) {
      return Optional.empty();
    }
    Optional<String> longitude = names.stream().filter(LONGITUDE.asMatchPredicate()).findFirst();
    Optional<String> latitude = names.stream().filter(LATITUDE.asMatchPredicate()).findFirst();
    String x = longitude.filter(any -> latitude.isPresent()).orElse(names.get(0));
    String y = latitude.filter(any -> longitude.isPresent()).orElse(names.get(1));
    return Optional.of(
            new MongoPoint(
                value.get(x),
                value.get(y),
                namesExcept(value, Set.of(x, y)),
                y.equals(names.get(0))))
        .filter(MongoPoint::isOnTheEarth);
  }

  private static List<String> namesExcept(Value value, Set<String> parts) {
    return value instanceof Value.Fields(Map<String, Value> byName)
        ? byName.keySet().stream().filter(it -> !parts.contains(it)).toList()
        : List.of();
  }

  private boolean isOnTheEarth() {
    Value pair = new Value.Items(List.of(longitude, latitude));
    return Points.isPair(pair) && !Points.isOffTheEarth(pair);
  }

  /** The form that every version of the servers understands. */
  static Value forServer(List<MongoPoint> points) {
    List<Value> objects = points.stream().map(MongoPoint::toObject).toList();
    return objects.size() == 1 ? objects.getFirst() : new Value.Items(objects);
  }

  private Value toObject() {
    Value.Fields object = new Value.Fields();
    object.byName().put("lon", longitude);
    object.byName().put("lat", latitude);
    return object;
  }
}
