package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Prices and times as text, on a server with the default settings. */
@NeedsServers
@GuardsData
class StyledTextTest extends ConversionFixture {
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
          money     | $12.50                      | $12.50
          money     | -$1,200                     | -$1,200.00
          money     | ($ 1,200.5)                 | -$1,200.50
          money     | 1,200                       | misfit
          money     | 1,20,0                      | misfit
          money     | €12.50                      | misfit
          daterange | [12/25/2026,12/26/26)       | [2026-12-25,2026-12-26)
          daterange | [01-Feb-99,02/02/2026)      | [1999-02-01,2026-02-02)
          daterange | [12/25/2026,01/02/2027)     | misfit
          timetz    | 10:00 EST                   | 10:00:00-05
          timetz    | 10:00 IST                   | misfit
          person    | (1990-01-02,06 12 34 56 78,) | (1990-01-02,"06 12 34 56 78",)
          person    | (,"a,""b 1.2.3",$12.50)     | (,"a,""b 1.2.3",$12.50)
          person    | ("01/02/1990",a,1)          | misfit
          person    | (,a,"12,50")                | misfit
          """)
  void aTextFitsUnlessItsReadingCanBeWrong(String type, String text, String expected) {
    execute("CREATE TYPE person AS (born date, phone text, fee money)");
    assertConverts(type, "'" + text + "'", "v", expected);
  }

  @Test
  void aHistoryThatHasPricesAsTextContinuesInItsColumn() {
    TableOptions options = settings("{history: true}");
    declare("price text");
    open(options);
    snapshot("{_id: 1, price: '$12.50'}");
    close();
    // This leaves the history and its records as 1.3.0 created them for a column of the type money.
    execute("ALTER TABLE orders ALTER price TYPE money USING price::money");

    open(options);
    deliver(order("{_id: 1, price: 13}"));

    assertThat(lines("SELECT price FROM orders_history ORDER BY valid_to"))
        .containsExactly("$12.50", "$13.00");
    assertThat(columns("orders_history")).noneMatch(it -> it.contains("price_2"));
  }
}
