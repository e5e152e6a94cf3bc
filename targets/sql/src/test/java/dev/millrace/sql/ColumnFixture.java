package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.lab.PlainValue;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.testing.Changes;
import dev.millrace.testing.SnapshotMarkers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;

/** Tables that have columns for the fields of documents. */
public abstract class ColumnFixture {
  protected static final Namespace ORDERS = new Namespace("shop", "orders");
  protected static final Term TERM = new Term(1);

  protected final Changes source = new Changes();
  protected Sink sink;

  /** One that writes tables of documents alone unless it is told otherwise. */
  protected abstract FreshDatabase place();

  protected final void open(ColumnOptions columns) {
    open(TableOptions.USUAL.with(columns));
  }

  protected final void open(TableOptions options) {
    sink = place().open(options, "orders");
    sink.fence(TERM, Optional.empty());
  }

  protected final void deliver(Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  @AfterEach
  protected final void close() {
    if (sink != null) {
      sink.close();
    }
  }

  protected final Change order(String json) {
    return source.update(ORDERS, BsonDocument.parse(json));
  }

  protected final List<String> lines(String sql) {
    return new Reading(place()).lines(sql);
  }

  protected final void execute(String sql) {
    new Reading(place()).execute(sql);
  }

  protected final List<String> columns(String table) {
    return new Reading(place()).columns(table);
  }

  /** The messages of the warnings about columns that have this code, after the database's name. */
  protected final String warnings(String problem) {
    return ((SqlSink) sink)
        .columnWarnings().stream()
            .filter(it -> it.code().equals(place().dialect().code(problem)))
            .map(Finding::message)
            .collect(Collectors.joining("\n"));
  }

  /** A complete snapshot that finds these orders. */
  protected final void snapshot(String... orders) {
    Generation snapshot = source.generation();
    deliver(SnapshotMarkers.reset(ORDERS, snapshot));
    deliver(Stream.of(orders).map(this::order).toArray(Change[]::new));
    deliver(SnapshotMarkers.swept(ORDERS, snapshot));
  }

  protected final void restart(TableOptions options) {
    close();
    open(options);
  }

  /**
   * @param joined the arguments of {@code --join}
   */
  protected final void upgradeAll(TableOptions options, String... joined) {
    try (TableUpgrade upgrade = place().upgrade(options, "orders")) {
      if (joined.length > 0) {
        assertThat(upgrade.join(List.of(joined))).isTrue();
      }
      complete(upgrade);
    }
  }

  /** As with {@code --overwrite}. */
  protected final void upgradeDespiteLosses(TableOptions options) {
    try (TableUpgrade upgrade = place().upgrade(options, "orders")) {
      upgrade.typeChanges().orElseThrow().acceptLosses();
      complete(upgrade);
    }
  }

  private static void complete(TableUpgrade upgrade) {
    for (TableUpgrade.Part part : upgrade.left()) {
      while (upgrade.step(TERM, part) > 0) {
        // Until there are no more.
      }
    }
    upgrade.complete(TERM);
  }

  /**
   * Creates the table of the orders as a user does, with these columns besides the required ones.
   */
  protected final void declare(String columns) {
    execute(
        "CREATE TABLE orders (id TEXT PRIMARY KEY, document %s, version TEXT, %s)"
            .formatted(place().documentType(), columns));
  }

  /** As {@code verify} finds, the rows equal these orders, whose ids are numbers. */
  protected final void assertAllSame(TableOptions options, String... orders) {
    try (TableView view = place().view(options, "orders")) {
      for (String json : orders) {
        BsonDocument document = BsonDocument.parse(json);
        assertSame(view, Integer.toString(document.getInt32("_id").getValue()), document);
      }
    }
  }

  /** Every value that the table has of a document is that of the document. */
  protected final void assertSame(TableOptions options, String key, BsonDocument document) {
    try (TableView view = place().view(options, "orders")) {
      assertSame(view, key, document);
    }
  }

  /** Returns the row as the view shows it. */
  protected static String assertSame(TableView view, String key, BsonDocument document) {
    List<String> shown = new ArrayList<>();
    List<String> rows = new ArrayList<>();
    view.rows(
        ORDERS,
        Set.of(key),
        (any, row, version) -> {
          shown.add(any);
          rows.add(new String(row, StandardCharsets.UTF_8));
          JsonBuffer expected = new JsonBuffer();
          view.spell(ORDERS, RawValue.of(document), expected);
          assertThat(PlainValue.parse(new String(row, StandardCharsets.UTF_8)))
              .isEqualTo(PlainValue.parse(expected.toString()));
        });
    assertThat(shown).containsExactly(key);
    return rows.getFirst();
  }
}
