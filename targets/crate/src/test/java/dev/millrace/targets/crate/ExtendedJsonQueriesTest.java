package dev.millrace.targets.crate;

import dev.millrace.model.Namespace;

/** As {@link CrateQueriesTest}, with {@code native: false} and its casts. */
@NeedsCrate
class ExtendedJsonQueriesTest extends CrateQueriesTest {
  ExtendedJsonQueriesTest() {
    crate.withExtendedJson();
  }

  @Override
  protected String ofNumbers(Namespace collection, String function, String field) {
    String column = "data['%s']".formatted(field);
    String decimals = column + "['$numberDecimal']";
    boolean isBare =
        crate
            .query(
                "SELECT 1 FROM information_schema.columns WHERE table_schema = ? AND column_name = ?",
                crate.schema(),
                decimals)
            .isEmpty();
    String cast = function.equals("sum") ? "::NUMERIC(38, 2)" : "::DOUBLE";
    return ask(collection, function, isBare ? column : decimals + cast);
  }

  @Override
  protected long ofDates(Namespace collection, String function, String field) {
    return Long.parseLong(
        ask(collection, function, "data['%s']['$date']::TIMESTAMP".formatted(field)));
  }
}
