package dev.millrace.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopySource;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.targets.sqlite.SqliteTarget;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A document that changes all the time, and a sink that is behind by very many of its states. */
@NeedsServers
@GuardsData
class RecheckTest {
  private static final int STATES = 400;

  private final String database = Lab.freshName("settling");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final Namespace orders = new Namespace(database, "orders");
  private final RowId row = new RowId(orders, "1");
  private final MongoSourceOpener opener =
      new MongoSourceOpener(
          new MongoSourceOptions(
              Lab.mongo().uri(database),
              new Scope(database, List.of("orders"), Set.of()),
              Subset.ALL,
              EnumSet.allOf(Operation.class),
              FullDocument.LOOKUP,
              PreImage.OFF,
              0));

  @TempDir Path folder;

  @AfterEach
  void drop() {
    source.drop();
  }

  private void write(int from, int to) {
    MongoCollection<Document> collection = source.getCollection("orders");
    for (int i = from; i < to; i++) {
      collection.replaceOne(
          new Document("_id", 1),
          new Document("_id", 1).append("n", i),
          new ReplaceOptions().upsert(true));
    }
  }

  private static void deliver(Source stream, int changes, Sink sink, Checkpoint through) {
    Parcel parcel = sink.newParcel();
    for (int taken = 0; taken < changes; ) {
      Iterator<Change.Streamed> some = stream.poll(1_000).changes();
      for (; some.hasNext() && taken < changes; taken++) {
        parcel.add(some.next());
      }
    }
    parcel.send(through).await();
  }

  /** A pipeline whose position is stored, and which delivers only when the test does so. */
  private final class ByHand implements AutoCloseable {
    private final SqliteTarget table =
        new SqliteTarget(folder.resolve("rows.db"), TableOptions.USUAL);
    private final CheckpointStore store =
        new MongoCheckpointStore(
            Lab.mongo().uri(database), new Namespace(database, "positions"), "rows");
    private final Source stream =
        opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
    private final Sink sink = table.open("rows");
    private final TableView tables = table.parts().tables().orElseThrow().open("rows");
    private final CopySource copying = opener.copying(CopyState.Edits.NONE);
    private final Checkpoint stored;

    ByHand() {
      Term term = store.begin(new Owner("test", "")).term();
      stored = Checkpoint.initial(stream.opened(), term, stream.deployment(), stream.scope());
      store.save(stored);
      sink.fence(term, Optional.empty());
    }

    RecheckResult settle(TableView view, Duration wait) {
      VerificationParts parts =
          new VerificationParts(
              store,
              opener,
              edits -> "",
              view,
              Optional::empty,
              new KeptRows(EnumSet.allOf(Operation.class), false),
              Duration.ZERO,
              any -> true);
      return new Recheck(parts, copying, true, Progress.NONE, wait)
          .settle(Map.of(row, new BsonInt32(1)), ClusterTime.NONE);
    }

    /** The view of a target in which something happens just after rows were read. */
    TableView afterRows(Runnable event, Supplier<Set<String>> deadLetters) {
      return (TableView)
          Proxy.newProxyInstance(
              TableView.class.getClassLoader(),
              new Class<?>[] {TableView.class},
              (proxy, method, arguments) -> {
                Object result = method.invoke(tables, arguments);
                if (method.getName().equals("rows")) {
                  event.run();
                }
                return method.getName().equals("deadLetters") ? deadLetters.get() : result;
              });
    }

    @Override
    public void close() {
      copying.close();
      tables.close();
      sink.close();
      stream.close();
      store.close();
    }
  }

  @Test
  void acceptsOnlyVersionsOfADocumentSinceThePosition() throws SQLException {
    source.createCollection("orders");
    try (ByHand pipeline = new ByHand()) {
      write(0, STATES);
      deliver(pipeline.stream, STATES - 50, pipeline.sink, pipeline.stored);

      RecheckResult behind = pipeline.settle(pipeline.tables, Patience.LIMIT);
      assertThat(behind.unsettled()).isEmpty();
      assertThat(behind.differing()).isEmpty();

      changeByHand(pipeline.table.file());
      assertThat(pipeline.settle(pipeline.tables, Duration.ofSeconds(1)).unsettled())
          .containsExactly(row);
    }
  }

  @Test
  void aDeadLetterExplainsARowAlthoughItIsDeletedAfterTheRowWasRead() {
    write(0, 1);
    try (ByHand pipeline = new ByHand()) {
      assertThat(pipeline.settle(pipeline.tables, Patience.LIMIT).differing()).containsKey(row);
      Set<String> deadLetters = new HashSet<>(Set.of(row.key()));
      TableView accepting = pipeline.afterRows(deadLetters::clear, () -> Set.copyOf(deadLetters));

      RecheckResult result = pipeline.settle(accepting, Patience.LIMIT);

      assertThat(result.differing()).isEmpty();
      assertThat(result.deadLetters()).containsExactly(row);
    }
  }

  @Test
  void aSnapshotThatBeginsWhileTheRowIsReadExplainsIt() {
    write(0, 1);
    try (ByHand pipeline = new ByHand()) {
      CopyState pending =
          new CopyState(
              true,
              1,
              true,
              Map.of(orders, CollectionCopy.pending(null, new Generation("next", 1), true)),
              0,
              0,
              false,
              CopyState.Edits.NONE);
      TableView emptied =
          pipeline.afterRows(() -> pipeline.store.save(pipeline.stored.with(pending)), Set::of);

      RecheckResult result = pipeline.settle(emptied, Duration.ofSeconds(2));

      assertThat(result.differing()).isEmpty();
      assertThat(result.unsettled()).containsExactly(row);
    }
  }

  private static void changeByHand(Path file) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE orders SET document = '{\"_id\": 1, \"n\": -1}'");
    }
  }
}
