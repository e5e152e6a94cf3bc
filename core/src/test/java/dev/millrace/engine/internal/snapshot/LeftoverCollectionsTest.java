package dev.millrace.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.engine.CopyPlan;
import dev.millrace.engine.Fakes;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The target has rows of a collection that neither the source nor the stored progress has. */
class LeftoverCollectionsTest {
  private static final Namespace OLD = new Namespace("leftover", "old");
  private static final Namespace FOREIGN = new Namespace("leftover", "foreign");

  private final Logger logger = (Logger) LoggerFactory.getLogger(SnapshotCatalog.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final CopyState afterLoss = CopyState.over(Set.of(OLD, FOREIGN)).lost();
  private final Checkpoint start =
      new Checkpoint(Fakes.position(0), new Term(1), "", "", "", afterLoss);
  private final SnapshotContext context =
      SnapshotContext.of(
          CopyPlan.none(),
          MemoryShare.unlimited(),
          start,
          new SinkTraits(new Fakes.Remembering().open(), true),
          new SnapshotRules(),
          () -> 0);
  private final SnapshotCatalog catalog =
      new SnapshotCatalog(
          context,
          new CommitPoints(context, new DurableState(context.sink(), start, () -> null)),
          OLD::equals);

  private Level level;

  @BeforeEach
  void listen() {
    level = logger.getLevel();
    // The simulator turns logging off for its JVM.
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    logger.setLevel(level);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warnsOnceAndReplacesTheRowsWhenTheSourceCreatesTheCollection(boolean isConfigured) {
    Map<Namespace, Entry> entries =
        isConfigured ? Map.of(OLD, new Entry.NotCopyable("does not exist yet")) : Map.of();
    catalog.listed(new Listing(entries, Fakes.position(1).clusterTime()));
    catalog.listed(new Listing(entries, Fakes.position(2).clusterTime()));
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("MR-SINK-LEFTOVER", "leftover.old");
    assertThat(context.announcements().isEmpty()).isTrue();

    RawValue raw = RawValue.of(new BsonDocument("collectionUUID", new BsonBinary(new UUID(0, 1))));
    RawValue token = RawValue.of(Fakes.position(3).token());
    catalog.afterEvent(
        new Change.Created(
            new Event(raw, Operation.CREATE, OLD, token, Fakes.position(3).clusterTime(), false)));
    assertThat(context.progress().pending())
        .singleElement()
        .matches(it -> it.copy().replaces(), "ends with a sweep");
  }
}
