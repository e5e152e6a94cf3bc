package dev.millrace.targets.crate.values;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts MongoDB's forms of a location for {@code GEO_POINT} and {@code GEO_SHAPE}. The values
 * have no wrappers.
 */
final class Geometries {
  private static final Value POINT = new Value.Text("Point");
  private static final String TYPE = "type";
  private static final String COORDINATES = "coordinates";
  private static final Pattern LATITUDE = Pattern.compile("(?i)y|.*lat(?!ion).*");
  private static final Pattern WELL_KNOWN_TEXT =
      Pattern.compile("(?i)POINT ?\\( ?(\\S+) +([^\\s)]+) ?\\)");

  private Geometries() {}

  /**
   * Reads a GeoJSON point, a pair with the longitude first, an object with two numbers, or {@code
   * POINT (x y)}.
   */
  static Optional<Converted> point(Value value) {
    return switch (value) {
      case Value.Fields(var fields) when POINT.equals(fields.get(TYPE)) ->
          fields.get(COORDINATES) instanceof Value.Elements(var all)
              ? pair(all, fields.size() > 2)
              : Optional.empty();
      case Value.Fields(var fields) when fields.size() == 2 -> {
        List<Value> both = List.copyOf(fields.values());
        List<Boolean> areLatitudes =
            fields.keySet().stream().map(it -> LATITUDE.matcher(it).matches()).toList();
        // If the names do not tell, the longitude comes first, as for MongoDB.
        boolean isUnclear = areLatitudes.getFirst().equals(areLatitudes.getLast());
        yield pair(areLatitudes.getFirst() && !isUnclear ? both.reversed() : both, isUnclear);
      }
      case Value.Elements(var all) -> pair(all, false);
      case Value.Text(String text) -> {
        Matcher parts = WELL_KNOWN_TEXT.matcher(text);
        yield parts.matches()
            ? pair(List.of(new Value.Text(parts.group(1)), new Value.Text(parts.group(2))), false)
            : Optional.empty();
      }
      default -> Optional.empty();
    };
  }

  /** A third coordinate is an altitude, which the column cannot store. */
  private static Optional<Converted> pair(List<Value> coordinates, boolean losesForm) {
    if (coordinates.size() < 2 || coordinates.size() > 3) {
      return Optional.empty();
    }
    return degrees(coordinates.get(0), 180)
        .flatMap(longitude ->
            degrees(coordinates.get(1), 90)
                .map(latitude ->
                    Converted.of(
                        new Value.Elements(List.of(longitude, latitude)),
                        losesForm || coordinates.size() > 2)));
  }

  private static Optional<Value> degrees(Value value, int limit) {
    return Numerals.of(value)
        .or(() -> Numerals.inText(value))
        .map(Double::valueOf)
        .filter(it -> Math.abs(it) <= limit)
        .map(it -> new Value.Numeral(it.toString()));
  }

  /** The server checks GeoJSON and text. It returns both as GeoJSON. */
  static Optional<Converted> shape(Value value) {
    if (value instanceof Value.Text
        || (value instanceof Value.Fields(var fields) && fields.containsKey(TYPE))) {
      return Optional.of(Converted.of(value, value instanceof Value.Text));
    }
    return point(value)
        .map(it ->
            new Converted(
                new Value.Fields(Map.of(TYPE, POINT, COORDINATES, it.value())), it.loss()));
  }
}
