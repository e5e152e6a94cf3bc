package dev.millrace.targets.crate;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.QueryContractTest;
import org.junit.jupiter.api.AfterEach;

/** Asks with the expressions that the manual gives. */
@NeedsCrate
class CrateQueriesTest extends QueryContractTest {
  final LiveCrate crate = new LiveCrate();

  @AfterEach
  void dropAll() {
    crate.close();
  }

  @Override
  protected Sink openSink() {
    return crate.config().open("orders");
  }

  @Override
  protected String ofNumbers(Namespace collection, String function, String field) {
    return ask(collection, function, "data['%s']".formatted(field));
  }

  @Override
  protected long ofDates(Namespace collection, String function, String field) {
    return Long.parseLong(ask(collection, function, "data['%s']".formatted(field)));
  }

  String ask(Namespace collection, String function, String expression) {
    String table = crate.quoted(collection.collection());
    crate.run("REFRESH TABLE " + table);
    return String.valueOf(
        crate
            .query("SELECT %s(%s) FROM %s".formatted(function, expression, table))
            .getFirst()
            .getFirst());
  }
}
