package dev.millrace.targets.postgres.types;

import dev.millrace.json.JsonBuffer;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import java.util.List;
import java.util.OptionalInt;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Converts GeoJSON, or a pair of longitude and latitude, to a {@code geometry} or {@code geography}
 * of PostGIS. The text is hexadecimal EWKB, which PostGIS also prints. So neither a write nor a
 * comparison needs one of its functions, whose errors do not show that a value caused them.
 *
 * @param schema that of PostGIS, quoted
 * @param modifier the column's type modifier; negative if it accepts any shape
 */
record GeometryOf(String schema, boolean isGeography, int modifier) implements PostgresConversion {
  @Override
  public ColumnType valueType() {
    return ColumnType.JSON;
  }

  @Override
  public @Nullable String stored(Cell cell) {
    BsonValue value = cell.type() == ColumnType.JSON ? JsonCells.parse(cell) : null;
    if (value == null) {
      return null;
    }
    Shape shape = GeoJson.read(value).orElse(null);
    if (shape == null) {
      return null;
    }
    boolean mayBeDegrees = shape.points().allMatch(GeometryOf::isOnEarth);
    OptionalInt srid = new ReferenceSystems(columnSrid(), mayBeDegrees).sridOf(value);
    if (srid.isEmpty() || !accepts(srid.getAsInt()) || (isGeography && !mayBeDegrees)) {
      return null;
    }
    if (modifier < 0) {
      return shape.toHex(srid.getAsInt());
    }
    // The bits, here and in columnSrid, are those of the TYPMOD_GET macros in liblwgeom.h.
    int kind = (modifier & 0xFC) >> 2;
    boolean hasZ = (modifier & 2) != 0;
    boolean hasM = (modifier & 1) != 0;
    Shape fitted =
        shape.kind().multiple().filter(it -> it.code() == kind).map(shape::inside).orElse(shape);
    return (kind == 0 || kind == fitted.kind().code()) && hasZ == shape.hasZ() && !hasM
        ? fitted.toHex(srid.getAsInt())
        : null;
  }

  private int columnSrid() {
    return modifier < 0 ? 0 : (modifier & 0x1FFFFF00) >> 8;
  }

  /** A geography needs a system in degrees, and a number does not show whether it is one. */
  private boolean accepts(int srid) {
    int ofColumn = columnSrid();
    return ofColumn == 0 ? !isGeography || srid == ReferenceSystems.WGS_84 : srid == ofColumn;
  }

  /** PostGIS would move any other point of a geography into this range. */
  private static boolean isOnEarth(List<Double> point) {
    return Math.abs(point.get(0)) <= 180 && Math.abs(point.get(1)) <= 90;
  }

  @Override
  public Object comparable(Object value) {
    return new JsonBuffer().quoted(value.toString()).toByteArray();
  }

  @Override
  public String castType() {
    return schema + (isGeography ? ".geography" : ".geometry");
  }

  /** {@code ST_AsGeoJSON} could write the {@code crs}, but fails for an SRID that it lacks. */
  @Override
  public String asValueType(String value) {
    return """
    (CAST(%1$s.st_asgeojson(CAST(%2$s AS %1$s.geometry), 15, 0) AS JSONB)
      || CASE WHEN %1$s.st_srid(%2$s) IN (0, %3$s) THEN '{}' ELSE jsonb_build_object('crs',
        jsonb_build_object('type', 'name', 'properties',
          jsonb_build_object('name', 'EPSG:' || %1$s.st_srid(%2$s)))) END)\
    """
        .formatted(schema, value, ReferenceSystems.WGS_84);
  }

  /** A geography has no edge between opposite points of the earth, for example. */
  @Override
  public boolean mayBeRejected() {
    return true;
  }
}
