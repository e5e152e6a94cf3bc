package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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
  private final CatalogFixture fixture = CatalogFixture.startingFrom(afterLoss, OLD::equals);
  private final SnapshotContext context = fixture.context();
  private final SnapshotCatalog catalog = fixture.catalog();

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
    Map<Namespace, Entry> entries = isConfigured ? Map.of(OLD, Entry.NotCopyable.ABSENT) : Map.of();
    catalog.listed(new Listing(entries, Fakes.position(1).clusterTime()));
    catalog.listed(new Listing(entries, Fakes.position(2).clusterTime()));
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("MR-SINK-LEFTOVER", "leftover.old");
    assertThat(context.announcements().isEmpty()).isTrue();

    catalog
        .events()
        .afterEvent(
            new Change.Created(CatalogFixture.event(Operation.CREATE, OLD, new UUID(0, 1), 3)));
    assertThat(context.progress().pending())
        .singleElement()
        .matches(it -> it.copy().replaces(), "ends with a sweep");
  }

  @Test
  void withdrawsTheCommitPointBeforeNewRowsJoinTheOldOnes() {
    context.progress().commit(Fakes.position(2).clusterTime());

    catalog
        .events()
        .beforeEvent(
            new Change.Created(CatalogFixture.event(Operation.CREATE, OLD, new UUID(0, 1), 3)));

    assertThat(context.progress().isConsistent()).isFalse();
  }
}
