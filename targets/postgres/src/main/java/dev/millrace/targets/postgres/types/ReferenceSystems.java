package dev.millrace.targets.postgres.types;

import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Reads the member {@code crs} of GeoJSON. RFC 7946 has removed it, but PostGIS and GDAL write it
 * for coordinates that are not longitudes and latitudes.
 *
 * @param ofColumn the column's SRID, or 0
 * @param mayBeDegrees whether all points are in the range of longitudes and latitudes
 */
record ReferenceSystems(int ofColumn, boolean mayBeDegrees) {
  /** The SRID of GeoJSON without that member. */
  static final int WGS_84 = 4326;

  /**
   * These systems in degrees are within a few metres of WGS 84: its 3D form, NAD83, ETRS89, GDA and
   * their like. They get its SRID, because PostGIS does not compare places with different SRIDs.
   */
  private static final Set<Integer> LIKE_WGS_84 =
      Set.of(
          4979, 4269, 4152, 4617, 6318, 4258, 4937, 4171, 4283, 7844, 4167, 4674, 4490, 4612, 6668);

  /** PostGIS reserves or changes higher numbers. */
  private static final int MAX_SRID = 998_999;

  /** Matches 2056, EPSG:2056, urn:ogc:def:crs:EPSG::2056, and URLs with EPSG/0/2056 or the like. */
  private static final Pattern EPSG =
      Pattern.compile(
          "(?i)(?:.*EPSG(?:\\.xml|\\.io)?[:/# ]++(?:[\\d.]*+[:/])?|SRID[=:])?([1-9]\\d{0,5})(?:/[a-z]\\w*)?/?");

  private static final Pattern WGS_84_NAME = Pattern.compile("(?i)(?:.*[:/])?(?:CRS|WGS)[-:_ ]?84");

  /** Near the origin of a projection, its metres look like degrees. */
  private static final Pattern PROJECTION =
      Pattern.compile("(?i)ESRI:|UTM|MERC|PROJC|units=|met(?:er|re)");

  /** Returns a geometry's SRID; empty if it cannot be known, or its members name another one. */
  OptionalInt sridOf(BsonValue geometry) {
    return sridOf(geometry, WGS_84);
  }

  private OptionalInt sridOf(BsonValue geometry, int inherited) {
    if (!(geometry instanceof BsonDocument object)) {
      return OptionalInt.of(inherited);
    }
    BsonValue crs = object.get("crs", BsonNull.VALUE);
    OptionalInt srid = crs.isNull() ? OptionalInt.of(inherited) : named(nameOf(crs));
    boolean areAllSame =
        srid.isPresent()
            && (!(object.get("geometries") instanceof BsonArray members)
                || members.stream().allMatch(it -> sridOf(it, srid.getAsInt()).equals(srid)));
    return areAllSame ? srid : OptionalInt.empty();
  }

  private OptionalInt named(String name) {
    Matcher code = EPSG.matcher(name);
    if (code.matches()) {
      int srid = Integer.parseInt(code.group(1));
      return srid > MAX_SRID
          ? OptionalInt.empty()
          : OptionalInt.of(srid != ofColumn && LIKE_WGS_84.contains(srid) ? WGS_84 : srid);
    }
    // Any other name leaves GeoJSON's default in place, unless something shows that it is wrong.
    return WGS_84_NAME.matcher(name).matches() || (mayBeDegrees && !PROJECTION.matcher(name).find())
        ? OptionalInt.of(WGS_84)
        : OptionalInt.empty();
  }

  private static String nameOf(BsonValue crs) {
    return switch (crs) {
      case BsonString text -> text.getValue().strip();
      case BsonNumber code -> Long.toString(code.longValue());
      case BsonDocument object ->
          Stream.of("properties", "code", "name", "urn", "href", "wkid")
              .map(object::get)
              .filter(Objects::nonNull)
              .findFirst()
              .map(ReferenceSystems::nameOf)
              .orElse("");
      default -> "";
    };
  }
}
