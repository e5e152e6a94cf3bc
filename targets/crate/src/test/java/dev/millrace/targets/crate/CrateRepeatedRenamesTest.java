package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.crate.client.CrateHttp;
import dev.millrace.testing.Patience;
import java.net.http.HttpClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After an error or a crash, the changes before a rename arrive again. */
class CrateRepeatedRenamesTest extends CrateFixture {
  private Sink filled(Sink sink) {
    deliver(sink, source.insert(ORDERS, doc(1, "order")), source.insert(ITEMS, doc(1, "item")));
    return sink;
  }

  private void deliverTwice(Sink sink, Change... changes) {
    deliver(sink, changes);
    deliver(sink, changes);
  }

  @Test
  void ignoresTheDropOfTheReplacedCollection() {
    deliverTwice(filled(started()), source.drop(ITEMS), source.rename(ORDERS, ITEMS));
    assertHolds(ITEMS, doc(1, "order"));
  }

  @Test
  void keepsNoTableOfAFailedOut() {
    Namespace temporary = new Namespace("shop", "tmp.agg_out.1");
    deliverTwice(
        started(true, true), source.insert(temporary, doc(1, "a")), source.drop(temporary));
    assertThat(crate.tables()).noneMatch(it -> it.contains("agg_out"));
  }

  @Test
  void ignoresTheChangesOfTheReplacedCollection() {
    deliverTwice(
        filled(started()),
        source.delete(ITEMS, id(1)),
        source.insert(ITEMS, doc(2, "item")),
        source.rename(ORDERS, ITEMS));
    assertHolds(ITEMS, doc(1, "order"));
  }

  @Test
  void swapsTwoCollectionsOnce() {
    Namespace spare = new Namespace("shop", "spare");
    deliverTwice(
        filled(started()),
        source.rename(ORDERS, spare),
        source.rename(ITEMS, ORDERS),
        source.rename(spare, ITEMS));
    assertHolds(ITEMS, doc(1, "order"));
    assertHolds(ORDERS, doc(1, "item"));
  }

  /** The first statement moves the kept rows away, and the second renames the arriving table. */
  @ParameterizedTest
  @ValueSource(strings = {"items", "orders"})
  void completesARenameOverKeptRowsWhoseAnswerIsLost(String renamed) {
    filled(started(false, true));
    Change rename = source.rename(ORDERS, ITEMS);
    TableOptions soft = new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, true);
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway =
            new ReplayedCrate(asked -> {
              String reply = LiveCrate.forward(http, asked);
              return asked.statement().contains(crate.quoted(renamed) + " RENAME")
                  ? "504\ntimeout"
                  : reply;
            })) {
      Sink failing = fenced(crate.config(gateway.node(), soft));
      assertFails("MR-CRATE-AWAY", () -> deliver(failing, rename));
    }
    deliver(started(false, true), rename);
    assertHolds(ITEMS, doc(1, "order"));
    assertThat(crate.tables())
        .filteredOn(name -> name.startsWith("items_until_"))
        .singleElement()
        .satisfies(kept ->
            assertThat(
                    crate.query(
                        "SELECT data['value'] FROM %s WHERE oid = '1'"
                            .formatted(crate.quoted(kept))))
                .containsExactly(List.of("item")));
  }
}
