package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.postgres.types.NamedTypes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The conversions that need no extension. */
@NeedsServers
@GuardsData
class ConversionsTest extends ConversionFixture {
  private static final Namespace TEMPORARY = new Namespace("shop", "tmp.agg_out.1");
  private final PostgresSchema place = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return place;
  }

  @BeforeEach
  void createTypes() {
    execute(
        """
        CREATE TYPE "Progress" AS ENUM ('open', 'a "b"');
        CREATE DOMAIN code AS varchar(3);
        CREATE DOMAIN codes AS code[];
        CREATE DOMAIN positive AS integer CHECK (VALUE > 0)
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          smallint       | 32768                                   | misfit
          bigint         | '42'                                    | 42
          numeric(5, 2)  | 0.30000000000000004                     | 0.30
          numeric(5, 2)  | 999.995                                 | misfit
          numeric        | '1,5'                                   | misfit
          varchar(3)     | 'é😀x'                                  | é😀x
          varchar(3)     | 'abc '                                  | misfit
          code           | 'abcd'                                  | misfit
          codes          | ['ab', 'abcd']                          | misfit
          "Progress"     | 'open'                                  | open
          "Progress"     | 'Open'                                  | misfit
          "Progress"[]   | ['a "b"', null]                         | {"a \\"b\\"",NULL}
          text[]         | ['NULL', '', 'a,b']                     | {"NULL","","a,b"}
          text[]         | 'tea'                                   | misfit
          integer[]      | [[1, 2], [3, 4]]                        | {{1,2},{3,4}}
          integer[]      | [[1, 2], [3]]                           | misfit
          jsonb[]        | [{a: 1}, [2]]                           | {"{\\"a\\": 1}",[2]}
          real[]         | {$binary: {base64: 'JwAAAAA/AADAvw==', subType: '09'}} | {0.5,-1.5}
          uuid           | '0B9F6C523F0E4C589D6B7A1E2C3D4E5F'      | 0b9f6c52-3f0e-4c58-9d6b-7a1e2c3d4e5f
          timestamptz    | '2026-05-01T10:30:00.123456+02:00'      | 2026-05-01 08:30:00.123456+00
          timestamptz    | 'now'                                   | misfit
          timestamptz    | '01/02/2026'                            | misfit
          timestamptz    | '2026-02-30'                            | misfit
          timestamptz    | 1777624200000                           | misfit
          timestamp(0)   | {$date: '2026-05-01T08:30:00.600Z'}     | 2026-05-01 08:30:01
          date           | '2026-05-01T23:30:00-05:00'             | 2026-05-02
          time           | '08:30'                                 | 08:30:00
          box[]          | ['(1,1),(0,0)', '(2,2),(0,0)']          | {(1,1),(0,0);(2,2),(0,0)}
          inet           | '10.0.0.1'                              | 10.0.0.1/32
          """)
  void convertsAValue(String type, String value, String expected) {
    assertConverts(type, value, "v", expected);
  }

  @Test
  void noValueCostsMoreThanItsField() {
    List<String> scalars =
        List.of(
            "smallint",
            "bigint",
            "numeric",
            "numeric(6, 2)",
            "real",
            "float8",
            "money",
            "text",
            "char(4)",
            "code",
            "\"Progress\"",
            "boolean",
            "uuid",
            "timestamptz",
            "timestamp(1)",
            "date",
            "time(0)",
            "json");
    List<String> types = new ArrayList<>(scalars);
    scalars.forEach(it -> types.add(it + "[]"));
    types.add("bytea DEFAULT 'x'");
    assertAnyValueFitsOrIsListed(types, random -> anyValue(random, 2));
  }

  private static BsonValue anyValue(Random random, int depth) {
    List<String> texts =
        List.of(
            "",
            " ",
            "open",
            "NULL",
            "a\\b\"{,}",
            "é😀",
            "NaN",
            "-Infinity",
            "1e400",
            "1e-50",
            "-0",
            "+.5",
            "true",
            "0000-01-01",
            "1999-12-31T23:59:59.95Z",
            "2026-05-01",
            "23:59:59.7",
            "2026-05-01T24:00",
            "0b9f6c52-3f0e-4c58-9d6b-7a1e2c3d4e5f");
    return switch (random.nextInt(depth > 0 ? 12 : 9)) {
      case 0 -> new BsonInt64(random.nextLong() >> random.nextInt(64));
      case 1 -> new BsonDouble(random.nextGaussian() * Math.pow(10, random.nextInt(-50, 50)));
      case 2 ->
          new BsonDecimal128(
              new Decimal128(
                  BigDecimal.valueOf(random.nextInt(-2_000_000, 2_000_000), random.nextInt(5))));
      case 3 -> new BsonDateTime(random.nextLong() >> random.nextInt(8, 40));
      case 4 -> random.nextBoolean() ? BsonBoolean.valueOf(random.nextBoolean()) : BsonNull.VALUE;
      case 5 -> new BsonBinary(new byte[] {3, 0, (byte) random.nextInt()});
      case 6, 7, 8 -> new BsonString(texts.get(random.nextInt(texts.size())));
      case 9 -> new BsonDocument("a", anyValue(random, depth - 1));
      default ->
          new BsonArray(
              Stream.generate(() -> anyValue(random, depth - 1)).limit(random.nextInt(3)).toList());
    };
  }

  @Test
  void copiesASnapshotIntoDeclaredColumns() {
    declare(
        "amount numeric(9, 2) DEFAULT 0, at timestamptz, paid boolean DEFAULT false, data jsonb");
    open(settings("{}"));
    Generation snapshot = source.generation();
    deliver(SnapshotMarkers.reset(ORDERS, snapshot));
    deliver(
        IntStream.range(0, 600)
            .mapToObj(id ->
                BsonDocument.parse(
                    "{_id: %d, amount: '1.005', at: '2026-05-01', data: [1], paid: 1}"
                        .formatted(id)))
            .map(it -> source.read(ORDERS, it, snapshot))
            .toArray(Change[]::new));

    assertThat(lines("SELECT DISTINCT amount, at, paid, data FROM orders"))
        .containsExactly("1.01|2026-05-01 00:00:00+00|t|[1]");
  }

  @Test
  void usesTheDefaultsThatMigrationToolsWrite() {
    declare(
        "tags text[] DEFAULT ARRAY[]::text[], s \"Progress\" NOT NULL DEFAULT 'open', n numeric(5, 2) DEFAULT -1, j jsonb DEFAULT '{}', at timestamptz DEFAULT now()");
    open(settings("{}"));
    snapshot("{_id: 1}");
    String full = "{_id: 2, tags: ['a'], s: 'a \"b\"', n: 1, j: [], at: '2026-05-01'}";
    deliver(order(full), order("{_id: 3}"));

    assertThat(lines("SELECT DISTINCT tags, s, n, j FROM orders WHERE id <> '2'"))
        .containsExactly("{}|open|-1.00|{}");
    assertThat(columns("orders")).contains("at_").doesNotContain("tags_", "s_", "n_", "j_");
    assertAllSame(settings("{}"), "{_id: 1}", full, "{_id: 3}");
  }

  @Test
  void verifyAcceptsAFormerDefault() {
    declare("state text DEFAULT 'draft'");
    open(settings("{}"));
    snapshot("{_id: 1}", "{_id: 2, state: 'paid'}");
    execute("ALTER TABLE orders ALTER state SET DEFAULT 'new'");

    assertAllSame(settings("{}"), "{_id: 1}", "{_id: 2, state: 'paid'}");
  }

  @Test
  void verifyReadsATimeThatAUserHasAlteredToText() {
    String order = "{_id: 1, at: {$date: '2026-05-01T08:30:00Z'}}";
    open(settings("{}"));
    snapshot(order);
    execute("ALTER TABLE orders ALTER at TYPE text");

    assertAllSame(settings("{}"), order);
  }

  @Test
  void aRefillKeepsBsonVectorsAmongArrays() {
    declare("e real[]");
    open(settings("{}"));
    String vector = "{_id: 3, e: {$binary: {base64: 'JwAAAAA/AADAvw==', subType: '09'}}}";
    deliver(
        Stream.of("{_id: 1, e: []}", "{_id: 2, e: []}", vector)
            .map(it -> source.insert(TEMPORARY, BsonDocument.parse(it)))
            .toArray(Change[]::new));
    deliver(source.rename(TEMPORARY, ORDERS));

    assertThat(lines("SELECT e FROM orders WHERE id = '3'")).containsExactly("{0.5,-1.5}");
    assertAllSame(settings("{}"), vector);
  }

  @ParameterizedTest
  @ValueSource(strings = {"whole", "rest"})
  void findsConvertedColumnsOfItsOwnTableAfterItsRecordsWereLost(String document) {
    TableOptions options =
        settings(
            "{document: '%s', child_tables: ['items'], types: {n: 'int4', 'items.n': 'int4'}}"
                .formatted(document));
    String order = "{_id: 1, n: '%1$d', s: 'open', items: [{n: %1$d}]}";
    open(options);
    snapshot(order.formatted(1));
    close();
    execute(
        "ALTER TABLE orders ALTER s TYPE \"Progress\" USING 'open'; DELETE FROM millrace_columns");
    open(options);
    snapshot(order.formatted(2));

    assertThat(lines("SELECT o.n, s, i.n FROM orders o, orders__items i"))
        .containsExactly("2|open|2");
    assertThat(warnings("COLUMN-STALE")).isEmpty();
  }

  @Test
  void leavesTheCheckOfADomainToTheServer() {
    declare("v positive");
    open(settings("{}"));
    snapshot("{_id: 1, v: -1}", "{_id: 2, v: 2}");

    assertThat(lines("SELECT id FROM millrace_dead_letters")).containsExactly("1");
  }

  @Test
  void followsAMigrationWhileItRuns() {
    declare("s \"Progress\", c varchar(1)");
    open(settings("{}"));
    snapshot("{_id: 1, s: 'open', c: 'a'}");
    execute("ALTER TYPE \"Progress\" ADD VALUE 'done'");
    execute("ALTER TABLE orders ALTER c TYPE varchar(5)");
    deliver(order("{_id: 1, s: 'done', c: 'abc'}"));

    assertThat(lines("SELECT s, c FROM orders")).containsExactly("done|abc");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          state[]       | ALTER TYPE "Progress" ADD VALUE 'done'              | v: ['done'] | {done}
          "Progress"    | ALTER TYPE "Progress" RENAME VALUE 'open' TO 'new'  | v: 'new'    | new
          state         | ALTER DOMAIN state SET DEFAULT 'open'               | n: 1        | open
          int DEFAULT 1 | ALTER TABLE orders ALTER v SET DEFAULT 2            | n: 1        | 2
          int           | ALTER TABLE orders ALTER v TYPE numeric             | v: 1.5      | 1.5
          """)
  @SystemTest
  void noticesEachKindOfMigrationInTheNextBatch(
      String type, String migration, String field, String expected) {
    execute("CREATE DOMAIN state AS \"Progress\"");
    declare("n integer, v " + type);
    open(settings("{}"));
    snapshot("{_id: 1, n: 0, v: null}");
    deliver(order("{_id: 1, n: 0, v: null}"));

    execute(migration);
    deliver(order("{_id: 1, %s}".formatted(field)));

    assertThat(lines("SELECT v::text FROM orders")).containsExactly(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{history: true}"})
  void convertsForColumnsThatAUserAltersWhileItRuns(String settings) {
    String order = "{_id: %d, s: 'open', tags: ['a'], at: '2026-05-01T08:30:00Z', n: 2.5}";
    open(settings(settings));
    snapshot(order.formatted(1));
    execute(
        """
        ALTER TABLE orders ALTER s TYPE "Progress" USING s::"Progress", ALTER tags TYPE text[] USING '{a}',
          ALTER at TYPE timestamptz USING at::timestamptz, ALTER n TYPE bigint
        """);
    deliver(order(order.formatted(2)));
    deliver(
        source.insert(TEMPORARY, BsonDocument.parse(order.formatted(3))),
        source.rename(TEMPORARY, ORDERS));

    assertThat(lines("SELECT id, s, tags, at, n FROM orders"))
        .containsExactly("3|open|{a}|2026-05-01 08:30:00+00|3");
    assertThat(warnings("COLUMN-STALE")).contains("(n)", "round");
    assertThat(sink.parts().suspended()).isEmpty();
    assertAllSame(settings(settings), order.formatted(3));
  }

  @Test
  void createsTheTypesOfTheSettingsInTablesAndChildTables() {
    TableOptions options =
        settings(
            "{child_tables: ['items'], types: {s: '\"Progress\"', late: 'int4[]', 'items.price': 'decimal(5,2)'}}");
    open(options);
    snapshot("{_id: 1, s: 'open', items: [{price: '1.5'}]}");
    restart(options);
    String order = "{_id: 1, s: 'shut', late: [1], items: [{price: 2}]}";
    deliver(order(order));

    assertThat(lines("SELECT s, late, price FROM orders, orders__items"))
        .containsExactly("null|{1}|2.00");
    assertThat(warnings("COLUMN-STALE")).isEmpty();
    assertAllSame(options, order);
  }

  @Test
  void changesAnExistingColumnToATypeOfTheSettings() {
    open(settings("{}"));
    snapshot("{_id: 1, tags: ['a']}");
    TableOptions options = settings("{types: {tags: 'varchar(5)[]'}}");
    restart(options);
    assertThat(warnings("COLUMN-STALE")).contains("(tags)", "tables upgrade");
    close();
    upgradeAll(options);
    open(options);
    snapshot("{_id: 1, tags: ['a']}");

    assertThat(lines("SELECT tags FROM orders")).containsExactly("{a}");
    assertThat(warnings("COLUMN-STALE")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "txet|one of number, text",
        "varchar(0)|must be at least 1",
        "geography(Point)|CREATE EXTENSION postgis",
        "halfvec(3)|CREATE EXTENSION vector"
      })
  void saysWhatToDoAboutATypeThatTheDatabaseLacks(String type, String advice) {
    assertThatThrownBy(() -> open(settings("{types: {v: '%s'}}".formatted(type))))
        .hasMessageContainingAll("MR-POSTGRES-TYPE", type, advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"text); DROP TABLE t; --", "int default 1", "vector(3", "\"a\"; --\"", ""})
  void acceptsNothingButTheNameOfAType(String text) {
    assertThat(NamedTypes.ACCEPTED.isSqlType(text)).isFalse();
  }

  @Test
  void saysThatTheKeyMustBeText() {
    execute("CREATE TABLE orders (id uuid PRIMARY KEY, document jsonb, version text, n integer)");
    open(settings("{}"));

    assertThatThrownBy(() -> deliver(order("{_id: 1, n: 1}")))
        .hasMessageContainingAll("type uuid", "ALTER id TYPE text");
  }

  @Test
  void keepsOneRowOfADocumentIfTheKeyIncludesItsTime() {
    execute(
        "CREATE TABLE orders (id text, document jsonb, version text, at timestamptz, PRIMARY KEY (id, at))");
    open(settings("{}"));
    snapshot("{_id: 1, at: '2026-05-01'}", "{_id: 2, at: '2026-05-02'}");
    deliver(order("{_id: 1, at: '2026-05-09'}"), source.delete(ORDERS, new BsonInt32(2)));

    assertThat(lines("SELECT id, at::date FROM orders")).containsExactly("1|2026-05-09");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "NEW.updated_at := now()",
        "new.\"updated_at\" = CURRENT_TIMESTAMP",
        "NEW.updated_at := (now() at time zone 'utc')",
        "NEW.updated_at = timezone('utc', now())"
      })
  void leavesAColumnThatATriggerSetsToTheTime(String assignment) {
    declare("state text, updated_at timestamptz NOT NULL DEFAULT now()");
    execute(
        """
        CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN IF NEW.state = 'paid' THEN %s; END IF; RETURN NEW; END $$;
        CREATE TRIGGER touch BEFORE UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION touch()
        """
            .formatted(assignment));
    open(settings("{}"));
    String order = "{_id: 1, state: 'paid', updated_at: {$date: '2020-05-01T00:00:00Z'}}";
    snapshot(order);
    deliver(order(order));

    assertThat(columns("orders")).contains("updated_at_").doesNotContain("state_");
    assertAllSame(settings("{}"), order);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "IF NEW.at IS NULL THEN NEW.at := now(); END IF;",
        "NEW.at := timezone('UTC', NEW.at);",
        "-- NEW.at := now();"
      })
  void fillsAColumnThatATriggerDoesNotAlwaysSet(String code) {
    declare("at timestamptz");
    execute(
        """
        CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s
        RETURN NEW; END $$;
        CREATE TRIGGER touch BEFORE INSERT OR UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION touch()
        """
            .formatted(code));
    open(settings("{}"));
    snapshot("{_id: 1, at: {$date: '2020-05-01T00:00:00Z'}}");

    assertThat(lines("SELECT at::date FROM orders")).containsExactly("2020-05-01");
  }
}
