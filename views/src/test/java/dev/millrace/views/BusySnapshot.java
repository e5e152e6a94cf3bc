package dev.millrace.views;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.engine.supervisor.Supervisors;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Operation;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopySource;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Secondaries;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.EventConsumer;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.IdRange;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import dev.millrace.testing.Hooks;
import dev.millrace.testing.Moment;
import dev.millrace.testing.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;

/**
 * A snapshot of the collection {@code items}, whose documents change between the read of their
 * chunk and its delivery. A test sets the fields, and then calls {@link #run}.
 */
final class BusySnapshot {
  private static final int DOCUMENTS = 40;
  private static final int KILLED_ROUND = 3;
  private static final int ROUNDS = 6;

  final MongoDatabase database;
  final Hooks hooks = new Hooks().rowsPerChunk(5).readingApart();

  Scope scope;
  Subset subset = Subset.ALL;
  Set<Operation> operations = EnumSet.allOf(Operation.class);
  FullDocument fullDocument = FullDocument.DELTA;
  PreImage preImage = PreImage.OFF;
  int batchSize;
  PrivateFields privateFields = PrivateFields.NONE;
  EventRules rules = EventRules.NONE;
  IdRange range = IdRange.ALL;
  Secondaries secondaries = Secondaries.NONE;
  boolean startsEarlier;
  Function<MongoSourceOptions, SourceOpener> opener = MongoSourceOpener::new;

  /** The stages that make the consumer's documents of those in MongoDB. */
  String expected = "";

  /** Comes before the names of the collections at the consumer. */
  String prefix = "";

  boolean hasStream = true;

  /** By how many characters the first updates enlarge their documents. */
  int growth;

  private final String uri;
  private final EventConsumer consumer = new EventConsumer();
  private final Fakes.Store store = new Fakes.Store();
  private final AtomicInteger rounds = new AtomicInteger();
  private StartFrom start = new StartFrom.Now();

  BusySnapshot(MongoDeployment servers) {
    uri = servers.uri();
    database = servers.client().getDatabase(Lab.freshName("busy"));
    scope = new Scope(database.getName(), List.of(), Set.of());
  }

  MongoCollection<BsonDocument> in(String name) {
    return database.getCollection(name, BsonDocument.class);
  }

  void create(String options) {
    database.runCommand(doc("{create: 'items', " + options + "}"));
  }

  private static BsonDocument item(int id) {
    return doc("{_id: %d, rest: %d, secret: 'old', text: '', round: 0}".formatted(id, id % 4));
  }

  /** Kills the pipeline in the middle, and checks the consumer after the next start. */
  void run() {
    BsonTimestamp filled = fill();
    if (startsEarlier) {
      start = new StartFrom.At(filled);
      in("items").updateMany(doc("{}"), Updates.set("round", -1));
    }
    try (Supervisor first = start()) {
      until(first, hooks::isDead);
    }
    hooks.revive();
    finish("items");
    assertThat(rounds).hasValueGreaterThan(KILLED_ROUND);
  }

  /** Returns a time after the last item was inserted. */
  BsonTimestamp fill() {
    in("items").insertMany(IntStream.range(0, DOCUMENTS).mapToObj(BusySnapshot::item).toList());
    in("marks").insertOne(item(100));
    return database.runCommand(doc("{ping: 1}"), BsonDocument.class).getTimestamp("operationTime");
  }

  /** Runs the pipeline until the consumer has this collection as MongoDB does. */
  void finish(String collection) {
    List<BsonDocument> stages =
        BsonArray.parse("[{$sort: {_id: 1}}, " + expected + "]").stream()
            .map(BsonValue::asDocument)
            .toList();
    try (Supervisor supervisor = start()) {
      until(supervisor, () -> supervisor.copy().commit().consistent());
      await()
          .untilAsserted(() ->
              assertThat(consumer.documents(prefix + collection))
                  .isNotEmpty()
                  .isEqualTo(in(collection).aggregate(stages).into(new ArrayList<>())));
    }
    database.drop();
  }

  /** Skips the rounds up to the kill. */
  void withoutKill() {
    rounds.set(KILLED_ROUND);
  }

  private static void until(Supervisor supervisor, BooleanSupplier condition) {
    await().until(() -> supervisor.end().isDone() || condition.getAsBoolean());
    assertThat(condition.getAsBoolean()).as("%s", supervisor.state()).isTrue();
  }

  private Supervisor start() {
    hooks.watch(
        Hooks.Point.AFTER_CHUNK,
        moment -> {
          if (moment instanceof Moment.Reading read
              && read.chunk().namespace().collection().equals(prefix + "items")
              && read.outcome() instanceof CopySource.Outcome.Rows rows
              && rows.count() > 2) {
            change(rows, rounds.incrementAndGet());
          }
        });
    MongoSourceOptions options =
        new MongoSourceOptions(
            uri,
            scope,
            subset,
            operations,
            fullDocument,
            preImage,
            batchSize,
            privateFields,
            rules,
            range,
            secondaries);
    CopyPlan copy =
        new CopyPlan(
            CopyPlan.Snapshot.INITIAL,
            1,
            1,
            true,
            Duration.ofMillis(20),
            CopyPlan.HistoryLost.FAIL);
    PipelinePlan plan =
        new PipelinePlan(
            "busy",
            hooks.source(opener.apply(options)),
            hooks.sink(SinkOpener.of(TargetTraits.USUAL, _ -> consumer)),
            hooks.store(store::open),
            start,
            operations,
            32 << 20,
            16 << 20,
            Duration.ofMillis(20),
            Patience.LIMIT,
            copy);
    Supervisor supervisor = Supervisors.of(plan, Supervisors.PATIENT);
    Supervisors.start(supervisor, hooks);
    return supervisor;
  }

  /** Deletes the chunk's first document, leaves its second, and updates the others. */
  private void change(CopySource.Outcome.Rows chunk, int round) {
    if (round > ROUNDS) {
      return;
    }
    List<BsonValue> ids = new ArrayList<>();
    chunk.rows().forEach(row -> ids.add(ExactBson.value(row.id())));
    in("items").deleteOne(Filters.eq(ids.getFirst()));
    in("items")
        .updateMany(
            Filters.in("_id", ids.subList(2, ids.size())),
            Updates.combine(
                Updates.set("round", round),
                Updates.set("secret", "new"),
                Updates.set("text", "x".repeat(round == 1 ? growth : 0))));
    // When the consumer has this document, the events of the others have overtaken their rows.
    int mark = 100 + 4 * round;
    in("marks").insertOne(item(mark));
    await().until(() -> !hasStream || consumer.has(prefix + "marks", mark));
    if (round == KILLED_ROUND) {
      hooks.crash();
    }
  }
}
