package dev.millrace.targets.postgres.types;

import dev.millrace.targets.postgres.types.Shape.Kind;
import dev.millrace.writer.columns.internal.types.CellValues;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Reads the geometries of GeoJSON (RFC 7946), and the coordinate pairs that MongoDB also indexes.
 */
final class GeoJson {
  private GeoJson() {}

  /**
   * Ends the reading of a value that is no geometry. It has no stack trace, which would be slow.
   */
  private static final class Invalid extends Exception {
    private static final long serialVersionUID = 1L;

    Invalid() {
      super(null, null, false, false);
    }
  }

  /** Empty for any other value, also for a geometry without coordinates or with an open ring. */
  static Optional<Shape> read(BsonValue value) {
    try {
      Shape shape =
          value instanceof BsonDocument object
                  && (object.containsKey("coordinates") || object.containsKey("geometries"))
              ? geometry(value)
              : simple(Kind.POINT, pair(value));
      return Optional.of(shape).filter(it -> it.points().map(List::size).distinct().count() == 1);
    } catch (Invalid e) {
      return Optional.empty();
    }
  }

  /** Applications write an object's two fields in either order, so only their names count. */
  private static BsonValue pair(BsonValue value) throws Invalid {
    return value instanceof BsonDocument object
        ? new BsonArray(
            List.of(
                first(object, "lng", "lon", "long", "longitude"), first(object, "lat", "latitude")))
        : value;
  }

  private static BsonValue first(BsonDocument object, String... names) throws Invalid {
    return Stream.of(names)
        .map(object::get)
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow(Invalid::new);
  }

  private static Shape geometry(BsonValue value) throws Invalid {
    if (!(value instanceof BsonDocument object)
        || !(object.get("type") instanceof BsonString type)) {
      throw new Invalid();
    }
    if (type.getValue().equals("GeometryCollection")) {
      List<Shape> parts = new ArrayList<>();
      for (BsonValue part : atLeast(1, first(object, "geometries"))) {
        parts.add(geometry(part));
      }
      return new Shape(Kind.COLLECTION, List.of(), parts);
    }
    BsonValue coordinates = first(object, "coordinates");
    return switch (type.getValue()) {
      case "Point" -> simple(Kind.POINT, coordinates);
      case "LineString" -> simple(Kind.LINE, coordinates);
      case "Polygon" -> simple(Kind.POLYGON, coordinates);
      case "MultiPoint" -> multiple(Kind.POINT, coordinates);
      case "MultiLineString" -> multiple(Kind.LINE, coordinates);
      case "MultiPolygon" -> multiple(Kind.POLYGON, coordinates);
      default -> throw new Invalid();
    };
  }

  private static Shape multiple(Kind member, BsonValue coordinates) throws Invalid {
    List<Shape> parts = new ArrayList<>();
    for (BsonValue part : atLeast(1, coordinates)) {
      parts.add(simple(member, part));
    }
    return new Shape(member.multiple().orElseThrow(), List.of(), parts);
  }

  private static Shape simple(Kind kind, BsonValue coordinates) throws Invalid {
    List<List<List<Double>>> lines = new ArrayList<>();
    switch (kind) {
      case POINT -> lines.add(List.of(position(coordinates)));
      case LINE -> lines.add(positions(2, coordinates));
      default -> {
        for (BsonValue each : atLeast(1, coordinates)) {
          List<List<Double>> ring = positions(4, each);
          if (!ring.getFirst().equals(ring.getLast())) {
            throw new Invalid();
          }
          lines.add(ring);
        }
      }
    }
    return new Shape(kind, lines, List.of());
  }

  private static List<List<Double>> positions(int fewest, BsonValue value) throws Invalid {
    List<List<Double>> positions = new ArrayList<>();
    for (BsonValue each : atLeast(fewest, value)) {
      positions.add(position(each));
    }
    return positions;
  }

  private static List<Double> position(BsonValue value) throws Invalid {
    BsonArray numbers = atLeast(2, value);
    if (numbers.size() > 3) {
      throw new Invalid();
    }
    List<Double> position = new ArrayList<>();
    for (BsonValue each : numbers) {
      BigDecimal number = CellValues.number(JsonCells.of(each));
      if (number == null || !Double.isFinite(number.doubleValue())) {
        throw new Invalid();
      }
      position.add(number.doubleValue());
    }
    return position;
  }

  private static BsonArray atLeast(int elements, BsonValue value) throws Invalid {
    if (value instanceof BsonArray array && array.size() >= elements) {
      return array;
    }
    throw new Invalid();
  }
}
