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
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Term;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import dev.millrace.source.CopySource;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.Scope;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.targets.sqlite.SqliteTarget;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A document that changes all the time, and a sink that is behind by very many of its states. */
@NeedsServers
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

  @Test
  void acceptsOnlyVersionsOfADocumentSinceThePosition() throws SQLException {
    SqliteTarget table = new SqliteTarget(folder.resolve("rows.db"), TableOptions.USUAL);
    source.createCollection("orders");
    try (CheckpointStore store =
            new MongoCheckpointStore(
                Lab.mongo().uri(database), new Namespace(database, "positions"), "rows");
        Source stream = opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
        Sink sink = table.open("rows");
        TableView tables = table.tables("rows").orElseThrow();
        CopySource copying = opener.copying(CopyState.Edits.NONE)) {
      Term term = store.begin(new Owner("test", "")).term();
      Checkpoint stored =
          new Checkpoint(stream.opened(), term, stream.deployment(), stream.scope(), "");
      store.save(stored);
      sink.fence(term, Optional.empty());
      write(0, STATES);
      deliver(stream, STATES - 50, sink, stored);
      VerificationParts parts =
          new VerificationParts(store, opener, edits -> "", tables, any -> true);

      RecheckResult behind = settle(parts, copying, Patience.LIMIT);
      assertThat(behind.unsettled()).isEmpty();
      assertThat(behind.differing()).isEmpty();

      changeByHand(table.file());
      assertThat(settle(parts, copying, Duration.ofSeconds(1)).unsettled()).containsExactly(row);
    }
  }

  private static void changeByHand(Path file) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE orders SET document = '{\"_id\": 1, \"n\": -1}'");
    }
  }

  private RecheckResult settle(VerificationParts parts, CopySource copying, Duration wait) {
    Progress progress =
        new Progress() {
          @Override
          public void at(Namespace namespace, Part part, long done, long estimated) {}

          @Override
          public void say(String sentence) {}
        };
    return new Recheck(parts, copying, true, progress, wait).settle(Map.of(row, new BsonInt32(1)));
  }
}
