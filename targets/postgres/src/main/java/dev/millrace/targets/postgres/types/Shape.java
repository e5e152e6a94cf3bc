package dev.millrace.targets.postgres.types;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * A geometry, without its reference system.
 *
 * @param lines a point as a line of one position, a line, or the rings of a polygon
 * @param parts the members of any other kind
 */
record Shape(Kind kind, List<List<List<Double>>> lines, List<Shape> parts) {
  private static final int HAS_Z = 0x80000000;
  private static final int HAS_SRID = 0x20000000;
  private static final int LITTLE_ENDIAN = 1;

  enum Kind {
    POINT(1),
    LINE(2),
    POLYGON(3),
    POINTS(4),
    LINES(5),
    POLYGONS(6),
    COLLECTION(7);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    /** Its number in WKB, and in a type modifier. */
    int code() {
      return code;
    }

    /** Returns the kind for several shapes of this one. */
    Optional<Kind> multiple() {
      return switch (this) {
        case POINT -> Optional.of(POINTS);
        case LINE -> Optional.of(LINES);
        case POLYGON -> Optional.of(POLYGONS);
        default -> Optional.empty();
      };
    }
  }

  /** Returns a shape of that kind whose only member is this one. */
  Shape inside(Kind outer) {
    return new Shape(outer, List.of(), List.of(this));
  }

  Stream<List<Double>> points() {
    return Stream.concat(
        lines.stream().flatMap(List::stream), parts.stream().flatMap(Shape::points));
  }

  boolean hasZ() {
    return points().anyMatch(it -> it.size() > 2);
  }

  /** Returns the EWKB as a little-endian server prints it. */
  String toHex(int srid) {
    StringBuilder hex = new StringBuilder();
    append(hex, hasZ() ? HAS_Z : 0, OptionalInt.of(srid));
    return hex.toString().toUpperCase(Locale.ROOT);
  }

  /**
   * @param srid only the outermost shape has one
   */
  private void append(StringBuilder hex, int flags, OptionalInt srid) {
    hex.append(HexFormat.of().toHexDigits((byte) LITTLE_ENDIAN));
    append(hex, kind.code() | flags | (srid.isPresent() ? HAS_SRID : 0));
    srid.ifPresent(it -> append(hex, it));
    if (kind != Kind.POINT && kind != Kind.LINE) {
      append(hex, lines.size() + parts.size());
    }
    for (List<List<Double>> line : lines) {
      if (kind != Kind.POINT) {
        append(hex, line.size());
      }
      line.stream()
          .flatMap(List::stream)
          .forEach(it ->
              hex.append(
                  HexFormat.of().toHexDigits(Long.reverseBytes(Double.doubleToLongBits(it)))));
    }
    parts.forEach(part -> part.append(hex, flags, OptionalInt.empty()));
  }

  private static void append(StringBuilder hex, int number) {
    hex.append(HexFormat.of().toHexDigits(Integer.reverseBytes(number)));
  }
}
