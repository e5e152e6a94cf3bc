package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write that a trigger skips without an error becomes a dead letter. */
public abstract class SkippedWriteCases extends ColumnFixture {
  private static final String RELATED = "{history: true, child_tables: ['items']}";

  /**
   * Adds a trigger that skips the operation if the condition holds.
   *
   * @param operation INSERT, UPDATE or DELETE
   */
  protected abstract void skip(String operation, String table, String condition);

  protected final void start(String settings) {
    open(settings(settings));
    deliver(put(1, 1), put(2, 1));
  }

  protected final Change put(int id, int n) {
    return order("{_id: %d, n: %2$d, items: [{n: %2$d}]}".formatted(id, n));
  }

  protected final Change delete(int id) {
    return source.delete(ORDERS, new BsonInt32(id));
  }

  protected final List<String> rows() {
    return lines("SELECT id || ':' || n FROM orders ORDER BY id");
  }

  protected final List<String> deadLetters() {
    assertThat(sink.parts().suspended()).isEmpty();
    return lines("SELECT id FROM millrace_dead_letters ORDER BY id");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noticesADeleteAlsoAfterARestart(boolean restarts) {
    start("{}");
    skip("DELETE", "orders", "OLD.id = '1'");
    if (restarts) {
      restart(settings("{}"));
    }

    deliver(delete(1), delete(2), delete(9), put(3, 1));

    assertThat(rows()).containsExactly("1:1", "3:1");
    assertThat(deadLetters()).containsExactly("1");
    assertThat(lines("SELECT reason FROM millrace_dead_letters").getFirst())
        .contains("trigger", "orders", "skips the DELETE");
  }

  @ParameterizedTest
  @CsvSource({"INSERT, 3, true", "UPDATE, 1, true", "INSERT, 3, false", "UPDATE, 1, false"})
  void noticesAnInsertOrUpdate(String operation, int id, boolean hasVersions) {
    start("{}");
    if (!hasVersions) {
      execute("ALTER TABLE orders DROP COLUMN version");
      restart(settings("{}"));
    }
    skip(operation, "orders", "NEW.n = 7");

    deliver(put(id, 7), put(2, 2), put(4, 2));
    deliver(put(2, 2));

    assertThat(rows()).containsExactly("1:1", "2:2", "4:2");
    assertThat(deadLetters()).containsExactly(String.valueOf(id));
  }

  @Test
  void noticesASoftDelete() {
    start("{soft_deletes: true}");
    skip("UPDATE", "orders", "OLD.id = '1'");

    deliver(delete(1), delete(2));

    assertThat(deadLetters()).containsExactly("1");
  }

  @Test
  void noticesASweep() {
    start("{}");
    skip("DELETE", "orders", "OLD.id = '1'");

    snapshot("{_id: 3, n: 1}");

    assertThat(rows()).containsExactly("1:1", "3:1");
    assertThat(deadLetters()).containsExactly("1");
  }

  @Test
  void noticesADrop() {
    start("{}");
    skip("DELETE", "orders", "OLD.id = '1'");

    deliver(source.drop(ORDERS));

    assertThat(deadLetters()).containsExactly("1");
  }

  @Test
  void noticesTheRowsOfAnOut() {
    start("{}");
    skip("INSERT", "orders", "NEW.n = 7");
    Namespace temporary = new Namespace("shop", "tmp.agg_out.1");

    deliver(
        source.insert(temporary, BsonDocument.parse("{_id: 3, n: 7}")),
        source.insert(temporary, BsonDocument.parse("{_id: 4, n: 2}")),
        source.rename(temporary, ORDERS));

    assertThat(rows()).containsExactly("4:2");
    assertThat(deadLetters()).containsExactly("3");
  }

  @ParameterizedTest
  @CsvSource({
    "INSERT, orders__items, NEW.parent_id, false",
    "DELETE, orders__items, OLD.parent_id, false",
    "DELETE, orders__items, OLD.parent_id, true",
    "INSERT, orders_history, NEW.id, false",
    "UPDATE, orders_history, OLD.id, false",
    "UPDATE, orders_history, OLD.id, true"
  })
  void noticesAWriteToARelatedTable(String operation, String table, String id, boolean deletes) {
    start(RELATED);
    skip(operation, table, id + " = '1'");

    deliver(deletes ? delete(1) : put(1, 2), put(2, 2));

    assertThat(rows()).containsExactly("1:1", "2:2");
    assertThat(deadLetters()).containsExactly("1");
  }

  @Test
  void acceptsAllThatItsTriggersLetThrough() {
    start(RELATED);
    for (String table : List.of("orders", "orders__items", "orders_history")) {
      List.of("INSERT", "UPDATE", "DELETE").forEach(it -> skip(it, table, "1 = 0"));
    }
    Change outdated = put(1, 2);
    Change outdatedDelete = delete(1);

    deliver(put(1, 3), delete(2), put(3, 3), put(4, 4));
    deliver(outdated);
    deliver(outdatedDelete);
    assertThat(rows()).containsExactly("1:3", "3:3", "4:4");

    snapshot("{_id: 3, n: 3}");
    assertThat(rows()).containsExactly("3:3");
    deliver(source.drop(ORDERS));
    assertThat(rows()).isEmpty();
    assertThat(deadLetters()).isEmpty();
  }
}
