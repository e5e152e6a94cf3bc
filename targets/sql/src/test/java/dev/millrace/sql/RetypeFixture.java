package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.table.TypeChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/** A sink whose source knows the types of the orders that a test has written. */
public abstract class RetypeFixture extends ColumnFixture {
  private final Map<Integer, BsonDocument> documents = new TreeMap<>();

  /** What the collection's validator declares. */
  protected final Map<String, ColumnType> validator = new HashMap<>();

  protected final List<String> privatePaths = new ArrayList<>();

  /** Runs inside each transaction of a check or a retype. */
  protected volatile Runnable inEachStep = () -> {};

  /** How often the sink has asked for a field's types, which can read the whole collection. */
  protected final AtomicInteger searches = new AtomicInteger();

  protected TableOptions options;

  private final DeclaredTypes mongo =
      new DeclaredTypes() {
        @Override
        public Map<String, ColumnType> of(Namespace namespace) {
          return validator;
        }

        @Override
        public List<String> privatePaths(Namespace namespace) {
          return privatePaths;
        }

        @Override
        public boolean replicates(Namespace namespace, CopyState.Edits edits) {
          inEachStep.run();
          return true;
        }

        @Override
        public CompletableFuture<Optional<Set<ColumnType>>> typesOf(
            Namespace namespace, String array, String field) {
          searches.incrementAndGet();
          return CompletableFuture.completedFuture(Optional.of(typesInSource(array, field)));
        }
      };

  private Set<ColumnType> typesInSource(String array, String field) {
    CellReader reader = new CellReader(options.columns().rules());
    return documents.values().stream()
        .map(RawValue::of)
        .map(it -> reader.read(ORDERS, it.bytes(), it.offset()))
        .flatMap(it ->
            array.isEmpty()
                ? it.cells().stream()
                : it.items().stream().flatMap(item -> item.cells().stream()))
        .filter(it -> it.field().equals(field))
        .map(Cell::type)
        .collect(Collectors.toSet());
  }

  protected final void start(String json) {
    close();
    options = settings(json).with(mongo);
    open(options);
  }

  /** Changes the source without a delivery. */
  protected final Change inSource(String json) {
    BsonDocument document = BsonDocument.parse(json);
    documents.put(document.getInt32("_id").getValue(), document);
    return order(json);
  }

  protected final void write(String... orders) {
    send(Stream.of(orders).map(this::inSource).toArray(Change[]::new));
  }

  /** Writes orders with the ids from 0, and these values in field {@code f}. */
  protected final void writeValues(String... values) {
    write(
        IntStream.range(0, values.length)
            .mapToObj(i -> "{_id: %s, f: %s}".formatted(i, values[i]))
            .toArray(String[]::new));
  }

  protected final void delete(int id) {
    documents.remove(id);
    send(source.delete(ORDERS, new BsonInt32(id)));
  }

  /** The checkpoint shows a complete snapshot, because only then rows are evidence. */
  protected final void send(Change... changes) {
    Parcel parcel = sink.newParcel();
    Stream.of(changes).forEach(parcel::add);
    Map<Namespace, CollectionCopy> complete =
        Map.of(ORDERS, CollectionCopy.empty(new UUID(0, 1), Generation.NONE));
    CopyState none = CopyState.NEW;
    CopyState snapshots =
        new CopyState(
            true,
            none.revision(),
            true,
            complete,
            none.barrier(),
            none.committed(),
            false,
            none.edits());
    parcel.send(source.checkpoint(TERM).with(snapshots)).await();
  }

  protected final List<Finding> postponed() {
    return sink.parts().postponing().orElseThrow().postponedChanges();
  }

  protected final List<TypeNotice> notices() {
    return sink.parts().retyping().orElseThrow().typeNotices();
  }

  /** Sends empty batches on request, as the engine does. */
  protected final void workUntil(Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          if (sink.needsParcel()) {
            send();
          }
          return condition.call();
        });
  }

  /** Does what {@code copy} does before it ends. */
  protected final void settle() {
    sink.parts().retyping().orElseThrow().reviewTypes();
    send();
    workUntil(() -> postponed().isEmpty());
  }

  protected final String type() {
    return type("orders");
  }

  protected final String type(String table) {
    return lines(
            "SELECT type FROM millrace_columns WHERE table_name = '%s' AND field_path = 'f'"
                .formatted(table))
        .getFirst();
  }

  /** Opens {@code tables upgrade --retype}. */
  protected final TableUpgrade command(String path, ColumnType type) {
    return place().upgrade(options.withTypes(Map.of(ORDERS, Map.of(path, type))), "orders");
  }

  /** Lets the running sink carry out the command. */
  protected final void carryOut(TypeChanges changes) {
    assertThat(changes.leaveToPipeline()).isTrue();
    changes.keepChosenTypes();
    while (changes.request() != TypeChanges.State.DONE) {
      settle();
    }
  }

  /**
   * Checks that each row is as if it had been written into today's columns, and returns what they
   * lack.
   */
  protected final List<String> missingValuesOfEqualRows() {
    List<String> missing = new ArrayList<>();
    try (TableView view = place().view(options, "orders")) {
      assertThat(view.isBehind(ORDERS)).isFalse();
      documents.forEach((id, document) -> {
        assertSame(view, id.toString(), document);
        view.missingValues(ORDERS, RawValue.of(document)).forEach(it -> missing.add(it.path()));
      });
    }
    assertThat(columns("orders")).noneMatch(it -> it.startsWith("millrace_"));
    return missing;
  }
}
