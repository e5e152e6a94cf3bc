package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The conversions for pgvector and PostGIS. */
@NeedsServers
@GuardsData
class ExtensionTypesTest extends ConversionFixture {
  private static final String RING = "[[0, 0], [1, 0], [1, 1], [0, 0]]";
  private static final String SWISS = "crs: {type: 'name', properties: {name: 'EPSG:2056'}}";
  private static final String POINT_IN =
      "{type: 'Point', coordinates: [1, 2], crs: {type: 'name', properties: {name: ";
  private final PostgresSchema place = PostgresSchema.onVersion18();

  @Override
  protected FreshDatabase place() {
    return place;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          vector(2)  | [0.1, -2]                                               | [0.1,-2]
          vector(2)  | {$binary: {base64: 'JwAAAAA/AADAvw==', subType: '09'}}  | [0.5,-1.5]
          vector     | {$binary: {base64: 'AwAB/w==', subType: '09'}}          | [1,-1]
          vector     | []                                                      | misfit
          vector(2)  | [1, 2, 3]                                               | misfit
          vector(2)  | [1, null]                                               | misfit
          vector(2)  | [1, NaN]                                                | misfit
          halfvec(1) | [0.1]                                                   | [0.099975586]
          halfvec(1) | [70000]                                                 | misfit
          """)
  void convertsAnEmbedding(String type, String value, String expected) {
    assertConverts(type, value, "v", expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "geometry(Point, 4326) | {type: 'Point', coordinates: [7.5, 46.25]} | SRID=4326;POINT(7.5 46.25)",
        "geography(Point) | [7.5, 46] | SRID=4326;POINT(7.5 46)",
        "geography | {lat: 46, lng: 7.5} | SRID=4326;POINT(7.5 46)",
        "geometry(PointZ) | {type: 'Point', coordinates: [1, 2, 3]} | SRID=4326;POINT(1 2 3)",
        "geometry(MultiPolygon, 4326) | {type: 'Polygon', coordinates: ["
            + RING
            + "]} | SRID=4326;MULTIPOLYGON(((0 0,1 0,1 1,0 0)))",
        "geometry | {type: 'GeometryCollection', geometries: [{type: 'LineString', coordinates: [[0, 0], [1, 1]]}]} | SRID=4326;GEOMETRYCOLLECTION(LINESTRING(0 0,1 1))",
        "geometry | {type: 'Point', coordinates: [1, 2], " + SWISS + "} | SRID=2056;POINT(1 2)",
        "geometry(MultiPoint, 2056) | {type: 'Point', coordinates: [1, 2], "
            + SWISS
            + "} | SRID=2056;MULTIPOINT(1 2)",
        "geometry(Point, 4326) | {type: 'Point', coordinates: [1, 2], " + SWISS + "} | misfit",
        "geography | {type: 'Point', coordinates: [1, 2], " + SWISS + "} | misfit",
        "geometry | {type: 'GeometryCollection', geometries: [{type: 'Point', coordinates: [1, 2], "
            + SWISS
            + "}]} | misfit",
        "geometry | " + POINT_IN + "'urn:ogc:def:crs:EPSG::7'}}} | SRID=7;POINT(1 2)",
        "geography(Point, 4269) | " + POINT_IN + "'EPSG:4269'}}} | SRID=4269;POINT(1 2)",
        "geography | " + POINT_IN + "'urn:ogc:def:crs:OGC:1.3:CRS84'}}} | SRID=4326;POINT(1 2)",
        "geometry | " + POINT_IN + "'ESRI:102100'}}} | misfit",
        "geography | " + POINT_IN + "'EPSG:4979'}}} | SRID=4326;POINT(1 2)",
        "geometry | " + POINT_IN + "'EPSG:4269'}}} | SRID=4326;POINT(1 2)",
        "geography | " + POINT_IN + "'EPSG:4267'}}} | misfit",
        "geography | " + POINT_IN + "'GPS'}}} | SRID=4326;POINT(1 2)",
        "geometry | " + POINT_IN + "'WGS 84 / UTM zone 32N'}}} | misfit",
        "geometry | "
            + POINT_IN
            + "'http://www.opengis.net/gml/srs/epsg.xml#2056'}}} | SRID=2056;POINT(1 2)",
        "geometry | {type: 'Point', coordinates: [2600000, 1200000], crs: 'LV95'} | misfit",
        "geometry | {type: 'Point', coordinates: [200, 2], crs: 'WGS84'} | SRID=4326;POINT(200 2)",
        "geography | {type: 'Point', coordinates: [1, 2], crs: 'EPSG:4326'} | SRID=4326;POINT(1 2)",
        "geometry | {type: 'Point', coordinates: [1, 2], crs: {type: 'EPSG', properties: {code: 2056}}} | SRID=2056;POINT(1 2)",
        "geometry | {type: 'Point', coordinates: [1, 2], crs: null} | SRID=4326;POINT(1 2)",
        "geometry | {type: 'Point', coordinates: []} | misfit",
        "geometry | {coordinates: []} | misfit",
        "geometry | {type: 'Polygon', coordinates: [[[0, 0], [1, 0], [1, 1], [0, 1]]]} | misfit",
        "geography | {type: 'Point', coordinates: [46, 120]} | misfit",
        "geometry(Point, 3857) | {type: 'Point', coordinates: [1, 2]} | misfit",
        "geometry(Point, 4326) | {type: 'MultiPoint', coordinates: [[1, 2]]} | misfit"
      })
  void convertsAPlace(String type, String value, String expected) {
    assertConverts(type, value, "st_asewkt(v)", expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          geometry  | 'POINT(1 2)'
          geography | 'POINT(1 2)'
          geometry  | '{"type": "Point", "coordinates": [1, 2]}'
          geometry  | {$binary: {base64: 'AQEAAAAAAAAAAADwPwAAAAAAAABA', subType: '00'}}
          geography | {$binary: {base64: 'AQEAAAAAAAAAAADwPwAAAAAAAABA', subType: '00'}}
          """)
  void aColumnOfTextOrBytesThatAUserHasAlteredToAPlaceKeepsItsValues(String type, String value) {
    String order = "{_id: %d, at: " + value + "}";
    TableOptions options = settings("{history: true}");
    open(options);
    snapshot(order.formatted(1));
    close();
    execute("ALTER TABLE orders ALTER at TYPE %1$s USING at::%1$s".formatted(type));
    open(options);
    deliver(source.insert(ORDERS, BsonDocument.parse(order.formatted(2))));

    assertThat(lines("SELECT st_astext(at) FROM orders"))
        .containsExactly("POINT(1 2)", "POINT(1 2)");
    assertAllSame(options, order.formatted(1), order.formatted(2));
  }

  @Test
  void convertsAnArrayOfPlaces() {
    assertConverts(
        "geography(Point, 4326)[]", "[[7, 46], null, [8, 47]]", "st_astext(v[3])", "POINT(8 47)");
  }

  @Test
  void aHistoryKeepsTheReferenceSystem() {
    assertConverts("geometry", POINT_IN + "'EPSG:2056'}}}", "st_srid(v)", "2056");

    assertThat(lines("SELECT st_srid(st_geomfromgeojson(v)) FROM orders_history"))
        .containsExactly("2056");
  }

  @Test
  void anEdgeBetweenThePolesCostsOnlyItsDocument() {
    declare("v geography");
    open(settings("{}"));

    deliver(order("{_id: 1, v: {type: 'LineString', coordinates: [[0, -90], [0, 90], [1, 1]]}}"));

    assertThat(lines("SELECT id FROM millrace_dead_letters")).containsExactly("1");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void noValueCostsMoreThanItsField() {
    assertAnyValueFitsOrIsListed(
        List.of(
            "vector",
            "vector(2)",
            "halfvec(3)",
            "vector(2)[]",
            "geometry",
            "geography",
            "geometry(Point, 4326)",
            "geography(MultiLineString)",
            "geometry(GeometryZ)"),
        ExtensionTypesTest::anyValue);
  }

  private static BsonValue anyValue(Random random) {
    List<String> kinds =
        List.of("Point", "MultiPoint", "LineString", "MultiLineString", "Polygon", "MultiPolygon");
    int kind = random.nextInt(kinds.size());
    BsonValue coordinates = numbers(random, kind / 2 + 1 + kind % 2, random.nextInt(2, 4));
    BsonDocument shape =
        new BsonDocument("type", new BsonString(kinds.get(kind)))
            .append("coordinates", coordinates);
    return switch (random.nextInt(4)) {
      case 0 -> coordinates;
      case 1 ->
          new BsonDocument("type", new BsonString("GeometryCollection"))
              .append("geometries", new BsonArray(List.of(shape, shape)));
      default -> shape;
    };
  }

  /** Mostly valid coordinates, nested to this depth. */
  private static BsonValue numbers(Random random, int depth, int dimensions) {
    if (depth == 0) {
      return random.nextInt(60) == 0
          ? List.of(
                  BsonNull.VALUE,
                  new BsonDouble(1e39),
                  new BsonDouble(1e-50),
                  new BsonDouble(-0.0),
                  new BsonString("1"))
              .get(random.nextInt(5))
          : new BsonDouble(random.nextGaussian() * 35);
    }
    int length =
        depth == 1 && random.nextInt(30) > 0 ? dimensions : random.nextInt(depth == 2 ? 6 : 3);
    BsonArray array =
        new BsonArray(
            Stream.generate(() -> numbers(random, depth - 1, dimensions)).limit(length).toList());
    if (depth == 2 && !array.isEmpty() && random.nextInt(5) > 0) {
      array.add(array.getFirst());
    }
    return array;
  }

  @Test
  void createsTheTypesOfTheSettingsAndKeepsThemThroughARefill() {
    TableOptions options =
        settings("{flatten: 1, types: {e: 'vector(2)', at: 'geography(point)'}}");
    String order =
        "{_id: %d, e: {$binary: {base64: 'JwAAAAA/AADAvw==', subType: '09'}}, at: {type: 'Point', coordinates: [1, 2]}}";
    open(options);
    snapshot(order.formatted(1));
    Namespace temporary = new Namespace("shop", "tmp.agg_out.1");
    deliver(
        source.insert(temporary, BsonDocument.parse(order.formatted(2))),
        source.rename(temporary, ORDERS));
    restart(options);
    snapshot(order.formatted(2));

    assertThat(lines("SELECT id, e, st_astext(at) FROM orders"))
        .containsExactly("2|[0.5,-1.5]|POINT(1 2)");
    assertThat(warnings("COLUMN-STALE")).isEmpty();
    assertAllSame(options, order.formatted(2));
  }
}
