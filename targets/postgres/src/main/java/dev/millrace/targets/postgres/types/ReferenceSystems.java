package dev.millrace.targets.postgres.types;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Reads the member {@code crs} of GeoJSON. RFC 7946 has removed it, but PostGIS and GDAL write it
 * for coordinates that are not longitudes and latitudes.
 */
final class ReferenceSystems {
  /** The SRID of GeoJSON without that member. */
  static final int WGS_84 = 4326;

  /** PostGIS reserves or changes higher numbers. */
  private static final int MAX_SRID = 998_999;

  /** Matches EPSG:2056, urn:ogc:def:crs:EPSG::2056, and a URL that ends with EPSG/0/2056. */
  private static final Pattern EPSG =
      Pattern.compile("(?i)(?:.*[:/])?EPSG[:/](?:[\\d.]*[:/])?([1-9]\\d{0,5})");

  private static final Pattern CRS_84 = Pattern.compile("(?i)(?:.*[:/])?CRS:?84");

  private ReferenceSystems() {}

  /** Returns a geometry's SRID; empty if it names an unknown system, or its members another one. */
  static OptionalInt sridOf(BsonValue geometry) {
    return sridOf(geometry, WGS_84);
  }

  private static OptionalInt sridOf(BsonValue geometry, int inherited) {
    if (!(geometry instanceof BsonDocument object)) {
      return OptionalInt.of(inherited);
    }
    BsonValue crs = object.get("crs", BsonNull.VALUE);
    OptionalInt srid = crs.isNull() ? OptionalInt.of(inherited) : named(crs);
    boolean areAllSame =
        srid.isPresent()
            && (!(object.get("geometries") instanceof BsonArray members)
                || members.stream().allMatch(it -> sridOf(it, srid.getAsInt()).equals(srid)));
    return areAllSame ? srid : OptionalInt.empty();
  }

  private static OptionalInt named(BsonValue crs) {
    if (!(crs instanceof BsonDocument object
        && object.get("properties") instanceof BsonDocument properties
        && properties.get("name") instanceof BsonString name)) {
      return OptionalInt.empty();
    }
    if (CRS_84.matcher(name.getValue()).matches()) {
      return OptionalInt.of(WGS_84);
    }
    Matcher code = EPSG.matcher(name.getValue());
    return code.matches() && Integer.parseInt(code.group(1)) <= MAX_SRID
        ? OptionalInt.of(Integer.parseInt(code.group(1)))
        : OptionalInt.empty();
  }
}
