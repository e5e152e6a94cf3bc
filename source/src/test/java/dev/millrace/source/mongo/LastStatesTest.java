package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.source.LastStates;
import dev.millrace.source.mongo.lookup.DocumentLookup;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Updates of documents that have left MongoDB, for a target that keeps their rows. */
@NeedsServers
@GuardsData
class LastStatesTest {
  private final Reading r =
      new Reading(Lab.mongo(), Lab.freshName("last"))
          .rules(EventRules.NONE.with(LastStates.OF_DELETED));
  private final MongoCollection<BsonDocument> jobs = r.in("jobs");
  private final Logger logger = (Logger) LoggerFactory.getLogger(DocumentLookup.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Level level = logger.getLevel();

  @BeforeEach
  void prepare() {
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
    jobs.insertMany(List.of(doc("{_id: 1, n: 0}"), doc("{_id: 2, n: 0}"), doc("{_id: 3, n: 0}")));
  }

  @AfterEach
  void drop() {
    logger.detachAppender(log);
    logger.setLevel(level);
    r.db().drop();
  }

  private List<String> changesOf(Runnable writes) {
    try (Replica replica = new Replica(r.options(), r.db())) {
      writes.run();
      return replica.catchUp().stream()
          .map(it ->
              it instanceof Change.Upsert upsert
                  ? upsert.document().toDocument().toJson()
                  : Reading.brief(it))
          .toList();
    }
  }

  private List<String> warnings() {
    return log.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(it -> it.contains(r.database))
        .toList();
  }

  @Test
  void readsOnlyWhatTheFilterAndTheProjectionAllow() {
    r.subset("{n: {$ne: 9}}", "{secret: 0}");
    List<String> changes =
        changesOf(() -> {
          jobs.updateOne(doc("{_id: 1}"), doc("{$set: {n: 1, secret: 's'}}"));
          jobs.updateOne(doc("{_id: 2}"), doc("{$set: {n: 9}}"));
          jobs.updateOne(doc("{_id: 3}"), doc("{$set: {n: 9}}"));
          jobs.deleteOne(doc("{_id: 1}"));
          jobs.deleteOne(doc("{_id: 2}"));
        });

    assertThat(changes)
        .containsExactly(
            doc("{_id: 1, n: 1}").toJson(), "delete jobs 3", "delete jobs 1", "delete jobs 2");
    assertThat(warnings()).isEmpty();
  }

  @Test
  void warnsOnceOfUpdatesThatNoReadCanSee() {
    List<String> changes =
        changesOf(() -> {
          try (ClientSession session = r.client().startSession()) {
            session.withTransaction(() -> {
              jobs.updateMany(session, doc("{_id: {$lt: 3}}"), doc("{$set: {n: 1}}"));
              return jobs.deleteMany(session, doc("{n: 1}"));
            });
          }
        });

    assertThat(changes).containsExactlyInAnyOrder("delete jobs 1", "delete jobs 2");
    assertThat(warnings()).singleElement().asString().contains("MR-SOURCE-LAST-STATE", "collMod");
  }

  @Test
  void anUpdateBeforeADropArrivesOrIsReported() {
    r.rules(EventRules.NONE.with(LastStates.OF_DROPPED));
    List<String> changes =
        changesOf(() -> {
          jobs.updateOne(doc("{_id: 1}"), doc("{$set: {n: 1}}"));
          jobs.drop();
        });

    // Whether a dropped collection can still be read depends on the version of MongoDB.
    assertThat(changes)
        .isEqualTo(
            warnings().isEmpty()
                ? List.of(doc("{_id: 1, n: 1}").toJson(), "drop jobs")
                : List.of("drop jobs"));
  }
}
