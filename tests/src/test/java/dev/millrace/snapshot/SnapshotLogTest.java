package dev.millrace.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.snapshot.SnapshotLog;
import dev.millrace.harness.OnTableAndLog;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.Subset;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a user who watches the log learns about snapshots. */
@GuardsData
class SnapshotLogTest extends Scenario {
  private final Logger logger = (Logger) LoggerFactory.getLogger(SnapshotLog.class);
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    logger.setLevel(Level.INFO);
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  private String log() {
    return String.join("\n", lines);
  }

  private String logOfOneRun(Pipe pipe) throws Exception {
    lines.clear();
    pipe.snapshot(CopyPlan.Snapshot.ONLY).start();
    assertThat(pipe.supervisor().end().get(Patience.SECONDS, TimeUnit.SECONDS))
        .isInstanceOf(PipelineState.Ended.class);
    return log();
  }

  @OnTableAndLog
  void firstRunHasATotalAndAnEndAndTheSecondWarns(Pipe.Target target) throws Exception {
    origin().fill("a", 0, 50).fill("b", 0, 20).create("empty");
    Pipe pipe = pipe(target);

    assertThat(logOfOneRun(pipe))
        .containsSubsequence(
            "3 collections begins: about 70 documents", "3 collections is complete: 70 documents")
        .hasLineCount(2);
    assertThat(logOfOneRun(pipe)).startsWith("MR-SNAPSHOT-SKIPPED").hasLineCount(1);
  }

  @OnTableAndLog
  void namesViewsAndMissingCollections(Pipe.Target target) throws Exception {
    origin().fill("a", 0, 1).database().createView("view", "a", List.of());
    Pipe pipe = pipe(target).following("a", "view", "typo");

    assertThat(logOfOneRun(pipe))
        .containsPattern("MR-SOURCE-NO-STREAM.*" + pipe.named("view"))
        .containsPattern("MR-SOURCE-ABSENT.*" + pipe.named("typo"));
  }

  @OnTableAndLog
  void namesADatabaseWithoutCollections(Pipe.Target target) throws Exception {
    assertThat(logOfOneRun(pipe(target)))
        .contains("MR-SOURCE-ABSENT", "nothing to deliver", origin().database().getName());
  }

  @OnTableAndLog
  void laterSnapshotHasItsOwnTotalAndEnd(Pipe.Target target) {
    origin().fill("a", 0, 5).fill("other", 0, 7);
    Pipe pipe = pipe(target).following("a").start();
    pipe.until("the first end", () -> log().contains(".a is complete: 5 documents"));

    origin().collection("other").aggregate(List.of(new Document("$out", "a"))).toCollection();

    pipe.until("the second end", () -> log().contains(".a is complete: 7 documents"));
    assertThat(log()).contains(".a begins: about 7 documents");
  }

  @Test
  void warnsOfAFilledCollectionThatTheFilterLeavesEmpty() throws Exception {
    origin().fill("matching", 0, 50).fill("other", 0, 20).create("empty");
    Subset late = new Subset(BsonDocument.parse("{_id: {$gte: 49}}"), new BsonDocument());

    assertThat(logOfOneRun(pipe(Pipe.Target.SQLITE).subset(late)).lines())
        .filteredOn(it -> it.startsWith("MR-FILTER-EMPTY"))
        .singleElement()
        .asString()
        .contains(".other,", "20 documents");
  }
}
