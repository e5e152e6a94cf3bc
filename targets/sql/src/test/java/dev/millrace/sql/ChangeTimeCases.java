package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A reader that asks for rows above its highest {@code changed_at} gets exactly the changed ones.
 */
public abstract class ChangeTimeCases extends ColumnFixture {
  private static final TableOptions SOFT = settings("{soft_deletes: true}");
  private static final Namespace NEXT = new Namespace("shop", "next");

  private String highest = "2000-01-01";

  /** Returns the ids that an incremental model would load now. */
  private List<String> load() {
    String newRows = " FROM orders WHERE changed_at > '%s'".formatted(highest);
    List<String> ids = lines("SELECT id" + newRows + " ORDER BY id");
    if (!ids.isEmpty()) {
      highest = lines("SELECT CAST(max(changed_at) AS TEXT)" + newRows).getFirst();
    }
    return ids;
  }

  private static Changes at(int second) {
    return new Changes((1_800_000_000L + second) << 32 | 1);
  }

  private static Change put(int second, String json) {
    return at(second).insert(ORDERS, BsonDocument.parse(json));
  }

  private static Change delete(int second, String id) {
    return at(second).delete(ORDERS, new BsonString(id));
  }

  @Test
  void growsWithinOneSecond() {
    open(SOFT);
    for (String id : List.of("a", "b", "a", "c")) {
      deliver(order("{_id: '%s', after: '%s'}".formatted(id, highest)));
      assertThat(load()).containsExactly(id);
    }
  }

  @Test
  void isTheSecondOfTheChangeIfThatIsLateEnough() {
    open(SOFT);
    deliver(put(10, "{_id: 'a'}"), put(20, "{_id: 'b'}"));
    deliver(put(20, "{_id: 'c'}"), put(30, "{_id: 'd'}"));
    assertThat(lines("SELECT substr(CAST(changed_at AS TEXT), 18, 2) FROM orders ORDER BY id"))
        .containsExactly("10", "20", "20", "30");
  }

  @Test
  void growsAfterARestartWithoutTheNewestRowAndWithAnEarlierClock() {
    TableOptions options = settings("{}");
    open(options);
    deliver(put(10, "{_id: 'a'}"), put(50, "{_id: 'b'}"));
    load();
    deliver(delete(51, "b"));
    restart(options);
    deliver(put(20, "{_id: 'c'}"));
    assertThat(load()).containsExactly("c");
  }

  @Test
  void growsAfterThePositionWasSet() {
    open(SOFT);
    deliver(put(50, "{_id: 'a'}"));
    deliver(put(50, "{_id: 'b'}"));
    load();
    execute(
        "UPDATE millrace_state SET checkpoint = '%s'".formatted(at(10).checkpoint(TERM).toJson()));
    restart(SOFT);
    deliver(put(20, "{_id: 'c'}"));
    assertThat(load()).containsExactly("c");
  }

  @Test
  void staysIfAWriteLeavesTheRowAsItIs() {
    String row = "{_id: 'a', n: 1.5, whole: 2.0, ok: true, at: {$date: 5}, list: [1], no: null}";
    open(SOFT);
    deliver(put(10, row), put(10, "{_id: 'b', n: 'text'}"), put(10, "{_id: 'c', n: 1}"));
    load();
    deliver(put(20, row), put(20, "{_id: 'b', n: 'text'}"), put(20, "{_id: 'c', n: 2}"));
    assertThat(load()).containsExactly("c");
  }

  @Test
  void movesWithASnapshotOnlyInChangedRows() {
    open(SOFT);
    deliver(order("{_id: 'a', n: 1}"), order("{_id: 'b', n: 1}"), order("{_id: 'c', n: 1}"));
    load();
    snapshot("{_id: 'a', n: 1}", "{_id: 'b', n: 2}");
    assertThat(load()).containsExactly("b", "c");
    snapshot("{_id: 'a', n: 1}", "{_id: 'b', n: 2}");
    assertThat(load()).isEmpty();
  }

  @Test
  void movesOnceForASoftDeleteAndAgainIfTheDocumentReturns() {
    open(SOFT);
    deliver(put(10, "{_id: 'a'}"));
    load();
    deliver(delete(10, "a"));
    assertThat(load()).containsExactly("a");
    List<String> deletedAt = lines("SELECT deleted_at FROM orders");
    deliver(delete(20, "a"));
    assertThat(load()).isEmpty();
    assertThat(lines("SELECT deleted_at FROM orders")).isEqualTo(deletedAt);
    deliver(put(21, "{_id: 'a'}"));
    assertThat(load()).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soft_deletes: true", "on_drop: 'keep'"})
  void movesInOlderRowsThatReplaceTheTable(String more) {
    open(settings("{%s}".formatted(more)));
    deliver(at(10).insert(NEXT, BsonDocument.parse("{_id: 'a', n: 2}")));
    deliver(put(20, "{_id: 'a', n: 1}"));
    load();
    deliver(at(20).rename(NEXT, ORDERS));
    assertThat(load()).containsExactly("a");
  }

  @Test
  void staysInARenamedTable() {
    open(SOFT);
    deliver(put(10, "{_id: 'a'}"));
    List<String> before = lines("SELECT changed_at FROM orders");
    deliver(at(20).rename(ORDERS, NEXT));
    assertThat(lines("SELECT changed_at FROM next")).isEqualTo(before);
  }
}
