package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.lab.PostgresServer;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server whose locale and styles differ from the defaults in all that can change a value. */
@NeedsServers
@SystemTest
class ServerStylesTest extends ConversionFixture {
  private static PostgresServer server;

  private final PostgresSchema place = new PostgresSchema(server);

  @BeforeAll
  static void start(@TempDir Path locales) throws IOException, InterruptedException {
    assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/de_DE")), "no German locale");
    for (String name : List.of("de_DE", "ja_JP")) {
      String built = locales.resolve(name + ".UTF-8").toString();
      Process localedef =
          new ProcessBuilder("localedef", "-i", name, "-f", "UTF-8", built).inheritIO().start();
      assertThat(localedef.waitFor()).isZero();
    }
    server =
        PostgresServer.builder()
            .through(List.of("env", "LOCPATH=" + locales))
            .fsync(false)
            .setting("lc_monetary", "de_DE.UTF-8")
            .setting("DateStyle", "ISO, DMY")
            .setting("IntervalStyle", "sql_standard")
            .setting("timezone_abbreviations", "India")
            .setting("extra_float_digits", "-3")
            .setting("bytea_output", "escape")
            .setting("array_nulls", "off")
            .setting("xmloption", "document")
            .start();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  protected FreshDatabase place() {
    return place;
  }

  @BeforeEach
  void createTypes() {
    execute(
        """
        CREATE DOMAIN price AS money;
        CREATE DOMAIN blob AS bytea;
        CREATE DOMAIN stay AS daterange;
        CREATE TYPE offer AS (name text, prices price[]);
        CREATE TYPE event AS (name text, day date)
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          money          | 12.5                        | v::numeric   | 12.50
          money          | '-12.505'                   | v::numeric   | -12.51
          money          | '12,50'                     | v::numeric   | 12.50
          money          | '1.200 €'                   | v::numeric   | 1200.00
          money          | '1,200.00'                  | v::numeric   | 1200.00
          money          | '$12.50'                    | v            | misfit
          offer          | '(no. 1.5,{12})'            | (v).prices::numeric[] | {12.00}
          timetz         | '10:00 EST'                 | v            | misfit
          timetz         | '10:00 CET'                 | v            | 10:00:00+01
          money          | NaN                         | v            | misfit
          money          | '92233720368547758.07'      | v::numeric   | 92233720368547758.07
          money          | '92233720368547758.075'     | v            | misfit
          price          | {$numberDecimal: '19.99'}   | v::numeric   | 19.99
          price[]        | [12.5, null, 7]             | v::numeric[] | {12.50,NULL,7.00}
          offer          | '(tea,{12.5})'              | v            | misfit
          text[]         | ['a', null]                 | v[2] IS NULL | true
          float8         | 0.30000000000000004         | v > 0.3      | true
          real[]         | [1.234567]                  | v[1] > 1.2345 | true
          blob           | {$binary: {base64: 'AGE=', subType: '00'}} | encode(v, 'hex') | 0061
          xml            | 'a <b/>'                    | v            | a <b/>
          interval       | '-1 2:00:00'                | extract(epoch FROM v)::int | -79200
          daterange      | '[2026-02-01,2026-02-03)'   | v            | [2026-02-01,2026-02-03)
          daterange      | '[1 Feb 2026,)'             | v            | [2026-02-01,)
          daterange      | '[01/02/2026,)'             | v            | misfit
          daterange      | '[01-Feb-03,)'              | v            | misfit
          stay[]         | ['[1.2.2026,)']             | v            | misfit
          datemultirange | '{[01-02-2026,)}'           | v            | misfit
          event          | '(fair,2026-02-01)'         | v            | (fair,2026-02-01)
          event          | '(fair,01/02/2026)'         | v            | misfit
          tstzrange      | '[2026-02-01 10:00:00.5+02,)' | lower(v)   | 2026-02-01 08:00:00.5+00
          tstzrange      | '[2026-02-01T10:00:00Z,)'   | lower(v)     | 2026-02-01 10:00:00+00
          tstzrange      | '[2026-02-01 10:00 IST,)'   | v            | misfit
          timetz         | '10:00 PM UTC'              | v            | 22:00:00+00
          timetz         | '10:00 PM IST'              | v            | misfit
          """)
  void convertsAValueAsAnyServerWould(String type, String value, String shown, String expected) {
    assertConverts(type, value, shown, expected);
  }

  @Test
  void verifyFindsAWrongPrice() {
    declare("price money, prices money[]");
    open(settings("{}"));
    String first = "{_id: 1, price: 12.5}";
    String second = "{_id: 2, prices: [12.5]}";
    snapshot(first, second);
    assertAllSame(settings("{}"), first, second);

    execute("UPDATE orders SET prices = '{125}' WHERE id = '2'");
    execute("UPDATE orders SET price = price * 10");

    assertThatThrownBy(() -> assertAllSame(settings("{}"), first)).hasMessageContaining("125");
    assertThatThrownBy(() -> assertAllSame(settings("{}"), second)).hasMessageContaining("125");
  }

  @Test
  void writesTheDefaultOfAPriceAndLeavesAnUnchangedOneAlone() {
    declare("price money DEFAULT 1.5");
    open(settings("{}"));
    snapshot("{_id: 1}", "{_id: 2, price: 12.5}");
    List<String> times = lines("SELECT changed_at FROM orders ORDER BY id");

    snapshot("{_id: 1}", "{_id: 2, price: 12.5}");

    assertThat(lines("SELECT price::numeric FROM orders ORDER BY id"))
        .containsExactly("1.50", "12.50");
    assertThat(lines("SELECT changed_at FROM orders ORDER BY id")).isEqualTo(times);
    assertAllSame(settings("{}"), "{_id: 1}", "{_id: 2, price: 12.5}");
  }

  /** Older releases recorded a declared column of the type money as text. */
  @ParameterizedTest
  @ValueSource(strings = {"price text", "other text"})
  void convertsForAColumnThatAUserHasAlteredToMoney(String declared) {
    TableOptions options = settings("{history: true}");
    declare(declared);
    open(options);
    snapshot("{_id: 1, price: 12.5}");
    close();
    execute("ALTER TABLE orders ALTER price TYPE money USING price::numeric");

    open(options);
    deliver(order("{_id: 2, price: 19.99}"));

    assertThat(lines("SELECT price::numeric FROM orders ORDER BY id"))
        .containsExactly("12.50", "19.99");
    assertAllSame(options, "{_id: 1, price: 12.5}", "{_id: 2, price: 19.99}");
  }

  @Test
  void roundsToTheDigitsOfTheCurrency() {
    execute("ALTER DATABASE postgres SET lc_monetary = 'ja_JP.UTF-8'");
    try {
      declare("price money");
      open(settings("{}"));
      snapshot("{_id: 1, price: 12.5}");

      // The type's binary form is its number of the smallest units.
      assertThat(lines("SELECT encode(cash_send(price), 'hex') FROM orders"))
          .containsExactly("000000000000000d");
      assertAllSame(settings("{}"), "{_id: 1, price: 12.5}");
    } finally {
      execute("ALTER DATABASE postgres RESET lc_monetary");
    }
  }
}
