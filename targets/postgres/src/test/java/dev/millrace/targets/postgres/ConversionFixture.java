package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.table.TableView;
import dev.millrace.testing.Repeats;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;

/** Tries conversions on a server. Each result must also be what {@code verify} expects. */
abstract class ConversionFixture extends ColumnFixture {
  /**
   * Writes one value to a declared column, in a table with a history.
   *
   * @param shown the SQL that shows the column {@code v}
   * @param expected "misfit" if the value must cost only its field
   */
  final void assertConverts(String type, String value, String shown, String expected) {
    declare("n integer, v " + type);
    open(settings("{history: true}"));
    String order = "{_id: 1, n: 1, v: %s}".formatted(value);
    snapshot(order);

    assertThat(
            lines(
                "SELECT n, coalesce((%s)::text, 'misfit'), _mismatches FROM orders"
                    .formatted(shown)))
        .containsExactly("1|%s|%s".formatted(expected, expected.equals("misfit") ? "{v}" : null));
    assertThat(lines("SELECT count(v) FROM orders_history"))
        .isEqualTo(lines("SELECT count(v) FROM orders"));
    assertAllSame(settings("{history: true}"), order);
  }

  /** Writes generated values to a column of each type. None may cost more than its field. */
  final void assertAnyValueFitsOrIsListed(List<String> types, Function<Random, BsonValue> values) {
    declare(
        IntStream.range(0, types.size())
            .mapToObj(i -> "v%d %s".formatted(i, types.get(i)))
            .collect(Collectors.joining(", ")));
    open(settings("{}"));
    Random random = new Random(1);
    List<BsonDocument> orders = new ArrayList<>();
    for (int id = 0; id < Repeats.of(600, 3_000, 20_000); id++) {
      BsonDocument order = new BsonDocument("_id", new BsonInt32(id));
      BsonValue value = values.apply(random);
      IntStream.range(0, types.size()).forEach(i -> order.put("v" + i, value));
      orders.add(order);
    }
    deliver(orders.stream().map(it -> source.insert(ORDERS, it)).toArray(Change[]::new));

    assertThat(lines("SELECT id, reason FROM millrace_dead_letters")).isEmpty();
    for (int i = 0; i < types.size(); i++) {
      assertThat(lines("SELECT bool_or(v%d IS NOT NULL) FROM orders".formatted(i)))
          .as(types.get(i))
          .containsExactly("t");
    }
    try (TableView view = place().view(settings("{}"), "orders")) {
      orders.forEach(it -> assertSame(view, Integer.toString(it.getInt32("_id").getValue()), it));
    }
  }
}
