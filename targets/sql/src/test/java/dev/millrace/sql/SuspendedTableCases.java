package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.SuspendedCollectionContractTest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that reject every write, beside others that do not. */
public abstract class SuspendedTableCases extends SuspendedCollectionContractTest {
  protected abstract FreshDatabase place();

  @Override
  protected Sink open() {
    return place().open(TableOptions.USUAL, "orders");
  }

  @Override
  protected void breakOrders() {
    reading().execute("ALTER TABLE orders RENAME COLUMN document TO hidden");
  }

  @Override
  protected boolean breakingLosesValues() {
    return true;
  }

  @Override
  protected void repairOrders() {
    reading().execute("ALTER TABLE orders RENAME COLUMN hidden TO document");
  }

  @Override
  protected String reason() {
    return "orders";
  }

  @Override
  protected String takeNameOfSales() {
    reading().execute("CREATE TABLE sales (mine TEXT)");
    return "sales";
  }

  @Override
  protected void freeNameOfSales() {
    reading().execute("DROP TABLE sales");
  }

  @Override
  protected String code() {
    return place().dialect().code("TABLE-SUSPENDED");
  }

  @Override
  protected List<String> documents(Namespace namespace) {
    return reading().values(namespace);
  }

  private Reading reading() {
    return new Reading(place());
  }

  @Test
  void publishesNoCommitPointWhileATableIsSuspended() {
    long first = source.time();
    deliver(new Change.Committed(new CommitPoint(first, true, "", List.of())));
    deliver(
        source.update(ORDERS, doc(1, "b")),
        new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(reading().committed("orders"))
        .hasValueSatisfying(point -> {
          assertThat(point.consistent()).isFalse();
          assertThat(point.time()).isEqualTo(first);
        });
  }

  /** The next commit may be far: a rename could bring the outdated rows to another name first. */
  @Test
  void withdrawsTheCommitPointWithTheFirstChangeThatIsLeftOut() {
    long published = publish();
    deliver(source.insert(ITEMS, doc(2, "b")));
    assertThat(committed().consistent()).isTrue();
    deliver(source.update(ORDERS, doc(1, "b")));
    assertThat(committed())
        .isEqualTo(new CommitPoint(published, false, "a collection was suspended", List.of()));
  }

  @Test
  void withdrawsTheCommitPointWithTheChangeThatMakesASnapshotNecessary() {
    long published = publish();
    CopyState pending = COPIED.again(Set.of(ITEMS));
    deliver(sink, pending, source.rename(SALES, ITEMS));
    assertThat(committed())
        .isEqualTo(new CommitPoint(published, false, "a snapshot is not complete", List.of()));
    deliver(new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(committed().consistent()).isTrue();
    deliver(sink, pending, source.insert(ITEMS, doc(2, "b")));
    assertThat(committed().consistent()).isFalse();
  }

  /** A commit point that holds; its time. */
  private long publish() {
    long time = source.time();
    deliver(new Change.Committed(new CommitPoint(time, true, "", List.of())));
    assertThat(committed().consistent()).isTrue();
    return time;
  }

  private CommitPoint committed() {
    return reading().committed("orders").orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dropsTheTableOfAnOutThatCannotReplaceItsCollection(boolean rollsBackAll) {
    repairOrders();
    rejectEachWriteToOrders(rollsBackAll);
    Namespace temporary = new Namespace("shop", "tmp.agg_out.1");
    deliver(source.insert(temporary, doc(2, "b")));

    deliver(source.rename(temporary, ORDERS), source.insert(ITEMS, doc(2, "b")));

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(place().tables()).noneMatch(it -> it.contains("agg_out"));
    assertThat(documents(ORDERS)).containsExactly("1 a");
    assertThat(documents(ITEMS)).hasSize(2);
  }

  /**
   * @param rollsBackAll whether SQLite's trigger ends the whole transaction
   */
  private void rejectEachWriteToOrders(boolean rollsBackAll) {
    if (place().dialect().code("").contains("SQLITE")) {
      reading()
          .execute(
              "CREATE TRIGGER block BEFORE INSERT ON orders BEGIN %s; END"
                  .formatted(
                      rollsBackAll
                          ? "SELECT RAISE(ROLLBACK, 'no')"
                          : "INSERT INTO missing VALUES (1)"));
    } else {
      reading()
          .execute(
              """
              CREATE FUNCTION block() RETURNS trigger LANGUAGE plpgsql
                AS 'BEGIN RAISE insufficient_privilege; END';
              CREATE TRIGGER block BEFORE INSERT ON orders EXECUTE FUNCTION block()
              """);
    }
  }
}
